/**
 * Compares the state machine's queues with a naive model after every random step: enqueues, settlements (including
 * duplicate and late ones), passing time, restarts and snapshots.
 */
import { expect, test } from 'vitest';
import { asLogIndex, asTerm, asWallMs } from '../../../../base/brand.ts';
import { encodeCommand } from '../../../../storage/kv/command-codec.ts';
import type { Command, CommandResult } from '../../../../storage/kv/model/command.ts';
import { encodeKey, versionstampAt, type Enqueue } from '../../../../api/model/index.ts';
import { encodeDelivery, queueKey } from '../../../../storage/kv/queue/queue-keys.ts';
import {
  readDeadLetters,
  readMessages,
  readSummaries,
} from '../../../../storage/kv/queue/queue-reader.ts';
import { decodeQueuedMessage } from '../../../../storage/kv/queue/queued-message.ts';
import type { KvStateMachine } from '../../../../storage/kv/state-machine.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { atomic, openMachine, setOf, u64 } from '../../../support/storage/kv-fixture.ts';
import { metaOf, readAll, receive } from '../../../support/storage/machine-snapshots.ts';
import { MemoryDirectory } from '../../../support/storage/memory-directory.ts';
import { pick, seededRandom } from '../../../support/seeded-random.ts';

const topics = ['', 'mail', 'mail.later'];
const deadLetterMs = 14 * 86_400_000;

type Waiting = {
  readonly topic: string;
  readonly due: number;
  readonly index: number;
  readonly position: number;
  readonly attempts: number;
  readonly enqueue: Enqueue;
};
type Dead = { readonly number: number; readonly diedAt: number; readonly message: Waiting };

/** The model. */
class Model {
  messages: Waiting[] = [];
  readonly dead = new Map<string, Dead[]>(topics.map((topic) => [topic, []]));
  readonly newest = new Map<string, number>();
  readonly taken = new Map<string, { until: number; message: Waiting | undefined }>();
  undelivered: string | undefined;

  add(message: Waiting, now: number): void {
    const { deduplication } = message.enqueue;
    if (deduplication !== undefined) {
      const name = `${message.topic} ${Buffer.from(deduplication.key).toString()}`;
      const holder = this.taken.get(name);
      if (holder !== undefined && (holder.message !== undefined || holder.until > now)) return;
      this.taken.set(name, { until: now + deduplication.windowMs, message });
    }
    this.messages.push(message);
  }

  remove(message: Waiting, now: number): void {
    this.messages = this.messages.filter((one) => one !== message);
    for (const [name, holder] of this.taken) {
      if (holder.message !== message) continue;
      if (holder.until <= now) this.taken.delete(name);
      else holder.message = undefined;
    }
  }

  reject(message: Waiting, now: number): void {
    const waitMs = message.enqueue.backoffMs[message.attempts];
    const next = { ...message, attempts: message.attempts + 1 };
    if (waitMs !== undefined) {
      const again = { ...next, due: now + waitMs };
      this.messages = this.messages.map((one) => (one === message ? again : one));
      for (const holder of this.taken.values()) {
        if (holder.message === message) holder.message = again;
      }
      return;
    }
    this.remove(message, now);
    if (next.enqueue.keysIfUndelivered.length > 0) {
      this.undelivered = Buffer.from(next.enqueue.payload).toString();
    }
    const dead = this.dead.get(message.topic) ?? [];
    const number = (this.newest.get(message.topic) ?? 0) + 1;
    this.newest.set(message.topic, number);
    dead.push({ number, diedAt: now, message: next });
  }

  sweep(now: number): void {
    for (const [topic, dead] of this.dead) {
      this.dead.set(
        topic,
        dead.filter(({ diedAt }) => diedAt + deadLetterMs > now),
      );
    }
    for (const [name, { until, message }] of this.taken) {
      if (until <= now && message === undefined) this.taken.delete(name);
    }
  }
}

class Subject {
  machine: KvStateMachine;
  now = 1_000_000;

  constructor(machine: KvStateMachine) {
    this.machine = machine;
  }

  apply(command: Command, term = 1): CommandResult | undefined {
    const index = asLogIndex(this.machine.lastApplied + 1);
    const entry = { index, term: asTerm(term), kind: 'normal', crc: 0 } as const;
    const stampedAt = asWallMs(this.now);
    return this.machine.apply([{ ...entry, stampedAt, command: encodeCommand(command) }])[0]
      ?.result;
  }

  async look(): Promise<unknown> {
    const view = this.machine.openView();
    const page = { countMax: 10_000, bytesMax: Infinity };
    const queues = [];
    for (const topic of topics) {
      const queue = { slot: 0, topic };
      const messages = await readMessages(view, queue, page);
      const dead = await readDeadLetters(view, { queue, after: 0 }, page);
      queues.push({
        messages: messages.items.map(
          ({ key, record }) => `${hex(key)} ${decodeQueuedMessage(record).attempts}`,
        ),
        dead: dead.items.map(({ number, diedAt, message }) => [number, diedAt, message.attempts]),
      });
    }
    const summaries = await readSummaries(view, { slot: 0 }, page);
    view.close();
    return {
      queues,
      summaries: summaries.items.map(({ topic, summary }) => ({ topic, ...summary })),
    };
  }
}

const hex = (text: string): string => Buffer.from(text, 'latin1').toString('hex');

function keyOf({ topic, due, index, position }: Waiting): string {
  const versionstamp = versionstampAt(asLogIndex(index));
  return queueKey({ slot: 0, topic, deadlineMs: due, versionstamp, position });
}

function deliveryOf(message: Waiting): Uint8Array {
  return encodeDelivery({ key: keyOf(message), attempts: message.attempts });
}

function lookAtModel(model: Model): unknown {
  const ofTopic = (topic: string): readonly Waiting[] =>
    model.messages.filter((one) => one.topic === topic);
  return {
    queues: topics.map((topic) => ({
      messages: ofTopic(topic)
        .map((one) => `${hex(keyOf(one))} ${one.attempts}`)
        .toSorted(),
      dead: (model.dead.get(topic) ?? []).map(({ number, diedAt, message }) => [
        number,
        diedAt,
        message.attempts,
      ]),
    })),
    summaries: topics
      .map((topic) => ({
        topic,
        messages: ofTopic(topic).length,
        deadLetters: (model.dead.get(topic) ?? []).length,
        newestDeadLetter: model.newest.get(topic) ?? 0,
        takenKeys: [...model.taken.keys()].filter((name) => name.startsWith(`${topic} `)).length,
      }))
      .filter((one) => one.messages + one.newestDeadLetter + one.takenKeys > 0),
  };
}

async function runSeed(seed: number, steps: number): Promise<{ readonly dead: number }> {
  const random = seededRandom(seed);
  const chance = (share: number): boolean => random.next() < share;
  const upTo = (max: number): number => Math.floor(random.next() * (max + 1));
  const subject = new Subject(await openMachine(new MemoryDirectory(), immediateClock));
  const model = new Model();
  /** Includes stale deliveries. */
  const known: Waiting[] = [];
  let died = 0;
  for (let step = 0; step < steps; step += 1) {
    const index = subject.machine.lastApplied + 1;
    const { now } = subject;
    const seen: unknown[] = [];
    const wanted: unknown[] = [];
    const choose = (count: number): readonly Waiting[] =>
      known.length === 0 ? [] : Array.from({ length: count }, () => pick(random, known));
    const isThere = (message: Waiting): boolean => model.messages.includes(message);
    switch (upTo(8)) {
      case 0:
      case 1:
      case 2: {
        const enqueues = Array.from({ length: 1 + upTo(3) }, (_, position): Enqueue => ({
          payload: Buffer.from(`${index}.${position}`),
          deadlineMs: chance(0.2) ? now - 500 + upTo(1000) : 0,
          delayMs: chance(0.5) ? 0 : upTo(5000),
          keysIfUndelivered: chance(0.3) ? [encodeKey(['undelivered'])] : [],
          backoffMs: Array.from({ length: upTo(2) }, () => upTo(300)),
          topic: pick(random, topics),
          ...(chance(0.4) && {
            deduplication: { key: Buffer.from(`k${upTo(3)}`), windowMs: upTo(4000) },
          }),
        }));
        subject.apply({ ...atomic({}), enqueues });
        for (const [position, enqueue] of enqueues.entries()) {
          const due = Math.max(enqueue.deadlineMs, now + (enqueue.delayMs ?? 0));
          const message = {
            topic: enqueue.topic ?? '',
            due,
            index,
            position,
            attempts: 0,
            enqueue,
          };
          model.add(message, now);
          if (isThere(message)) known.push(message);
        }
        break;
      }
      case 3: {
        const chosen = [...new Set(choose(3))];
        const acknowledgements = chosen.map(deliveryOf);
        const failed = chosen.flatMap((one, position) => (isThere(one) ? [] : [position]));
        const mutations = [setOf(['effect', index], u64(1n))];
        const result = subject.apply({ ...atomic({ mutations }), acknowledgements });
        const hasEffect = subject.machine.get(0, encodeKey(['effect', index])) !== undefined;
        seen.push(hasEffect, result?.kind === 'conflict' ? result.failedAcknowledgements : []);
        wanted.push(failed.length === 0, failed);
        if (failed.length === 0) for (const one of chosen) model.remove(one, now);
        break;
      }
      case 4:
      case 5: {
        const chosen = [...new Set(choose(4))];
        const acknowledged = chosen.slice(0, 1);
        const rejected = chosen.slice(1);
        const isByLeader = chance(0.3);
        const isStale = chance(0.2);
        const failing = (of: readonly Waiting[]): readonly number[] =>
          of.flatMap((one, position) => (isThere(one) ? [] : [position]));
        const expected = { acknowledged: failing(acknowledged), rejected: failing(rejected) };
        if (isByLeader) {
          const term = asTerm(isStale ? 1 : 2);
          const deliveries = rejected.map(deliveryOf);
          subject.apply({ kind: 'rejectMessages', term, slot: 0, deliveries }, 2);
          if (isStale) break;
        } else {
          const acknowledge = acknowledged.map(deliveryOf);
          const reject = rejected.map(deliveryOf);
          seen.push(subject.apply({ kind: 'settleMessages', database: 0, acknowledge, reject }));
          wanted.push({
            kind: 'messagesSettled',
            failedAcknowledge: expected.acknowledged,
            failedReject: expected.rejected,
          });
          for (const one of acknowledged.filter(isThere)) model.remove(one, now);
        }
        for (const one of rejected.filter(isThere)) {
          const before = new Set(model.messages);
          model.reject(one, now);
          const again = model.messages.find((each) => !before.has(each));
          if (again === undefined) died += 1;
          else known.push(again);
        }
        break;
      }
      case 6: {
        const topic = pick(random, topics);
        const dead = model.dead.get(topic) ?? [];
        const chosen = dead.filter(() => chance(0.5));
        const isRetry = chance(0.5);
        const numbers = [...chosen.map(({ number }) => number), 999];
        const command = {
          kind: 'changeDeadLetters',
          database: 0,
          topic,
          numbers,
          isRetry,
        } as const;
        seen.push(subject.apply(command));
        wanted.push({
          kind: 'deadLettersChanged',
          count: chosen.length,
        });
        model.dead.set(
          topic,
          dead.filter((one) => !chosen.includes(one)),
        );
        if (!isRetry) break;
        for (const [position, { message }] of chosen.entries()) {
          const { payload, deadlineMs, keysIfUndelivered, backoffMs } = message.enqueue;
          const enqueue = { payload, deadlineMs, keysIfUndelivered, backoffMs };
          const again = { ...message, due: now, index, position, attempts: 0, enqueue };
          model.add(again, now);
          known.push(again);
        }
        break;
      }
      case 7: {
        subject.now += chance(0.05) ? deadLetterMs : upTo(2000);
        for (;;) {
          const command = (
            await subject.machine.sweeps.findQueueTimers(asWallMs(subject.now), asTerm(1))
          )?.commands[0];
          if (command === undefined) break;
          subject.apply(command);
        }
        model.sweep(subject.now);
        break;
      }
      default: {
        if (subject.machine.lastApplied === 0) break;
        const source = subject.machine.openSnapshot(metaOf(subject.machine));
        const chunks = await readAll(source);
        source.close();
        const next = await openMachine(new MemoryDirectory(), immediateClock);
        const sink = await next.receiveSnapshot(metaOf(subject.machine));
        await receive(sink, chunks);
        await sink.install();
        const { lastApplied } = subject.machine;
        seen.push(next.hashAt(lastApplied));
        wanted.push(subject.machine.hashAt(lastApplied));
        await subject.machine.close();
        subject.machine = next;
      }
    }
    expect(seen, `seed ${seed}, step ${step}`).toEqual(wanted);
    expect(await subject.look(), `seed ${seed}, step ${step}`).toEqual(lookAtModel(model));
    const undelivered = subject.machine.get(0, encodeKey(['undelivered']));
    expect(undelivered && Buffer.from(undelivered.value.bytes).toString()).toBe(model.undelivered);
  }
  await subject.machine.close();
  return { dead: died };
}

test('queues match a naive model', async () => {
  let dead = 0;
  for (let seed = 1; seed <= 8; seed += 1) dead += (await runSeed(seed, 150)).dead;
  // Ensures that the seeds exercise dead letters.
  expect(dead).toBeGreaterThan(50);
});
