/** Drives the clients that have Deno's API. */
import { Buffer } from 'node:buffer';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Kv, KvTransaction } from '../../../client/index.ts';
import { blobKey, partsOf, ranking, registerKey } from './protocol.ts';
import type { Driver } from './workload.ts';

export function denoDriver(kv: Kv): Driver {
  return {
    async sum(key) {
      await kv.atomic().sum(key, 1n).commit();
    },
    async getMany(keys) {
      return (await kv.getMany(keys)).map(({ value }) => value);
    },
    async setMany(keys, values) {
      await keys.reduce((commit, key, at) => commit.set(key, values[at]), kv.atomic()).commit();
    },
    async *watch(keys) {
      for await (const entries of kv.watch(keys)) yield entries.map(({ value }) => value);
    },
  };
}

const agrees = async (tx: KvTransaction) => {
  const { value } = await tx.get(registerKey);
  await sleep(500);
  const top = await tx.list({ prefix: [ranking.index] }, { reverse: true, limit: 1 }).next();
  return top.value?.value === value;
};

/** For the main and the web client. */
export function kvorumDriver(kv: Kv): Driver {
  return {
    ...denoDriver(kv),
    indexOf: (error) => (error as { index?: string }).index,
    async saveEach(key, values) {
      const calls = [...values.map((value) => kv.set(key, value)), kv.get(key)];
      return (await Promise.all(calls)).map(({ versionstamp }) => versionstamp);
    },
    async postEach(prefix, values) {
      const post = (value) =>
        kv
          .atomic()
          .set([...prefix, kv.commitVersionstamp()], value)
          .set(prefix, value)
          .commit();
      await Promise.all(values.map(post));
      const log = [];
      for await (const { value } of kv.list({ prefix }, { reverse: true, limit: values.length }))
        log.unshift(value);
      return log;
    },
    async drawTicket(prefix, call) {
      return await kv.transaction(async (tx) => {
        let number = 1;
        if (call % 2 === 1) number += await tx.count({ prefix });
        else
          for await (const { key } of tx.list({ prefix }, { reverse: true, limit: 1 }))
            number += Number(key.at(-2));
        tx.set([...prefix, number, call], true);
        return number;
      });
    },
    async report() {
      return await kv.transaction(agrees, { readOnly: true });
    },
    async addOne(key, midway) {
      await kv.transaction(async (tx) => {
        const { value } = await tx.get<number>(key);
        await midway?.();
        tx.set(key, (value ?? 0) + 1);
      });
    },
    isConnected: () => kv.connection.state === 'connected',
    async *watchList(prefix, limit) {
      for await (const entries of kv.watchList({ prefix }, { reverse: true, limit }))
        yield entries.map(({ value }) => value);
    },
    async *feed(prefix) {
      for await (const event of kv.changes({ prefix })) {
        if (event.kind === 'resync') yield 'resync';
        if (event.kind === 'commit') yield* event.changes.map(({ value }) => Number(value));
      }
    },
    async enqueue(value, options) {
      await kv.enqueue(value, options);
    },
    async receive(topic) {
      const message = await kv.queue({ topic, concurrency: 1 }).receive();
      const acknowledge = async () => (await message.atomic().set([topic], true).commit()).ok;
      const peekState = async () => (await kv.queue(topic).peek())[0]?.state;
      return { attempt: message.attempt, peekState, acknowledge };
    },
    async uploadBlob(owner, size, midway) {
      async function* source() {
        yield Buffer.from(partsOf(size).join(''));
        await midway;
      }
      await kv.setBlob(blobKey(owner, size), source());
    },
    async downloadBlob(owner, size, midway) {
      const chunks: string[] = [];
      for await (const chunk of (await kv.getBlobStream(blobKey(owner, size))).value ?? []) {
        chunks.push(Buffer.from(chunk).toString());
        await midway;
      }
      return chunks;
    },
  };
}
