import { expect, test } from 'vitest';
import { RateLimitedError } from '../../../api/errors.ts';
import { asMonotonicMs } from '../../../base/brand.ts';
import { LocalReads } from '../../../service/index.ts';
import { encodeCommand } from '../../../storage/index.ts';
import { startKvNode } from '../../support/rpc/kv-node.ts';
import { atomic, bytesValue, setOf } from '../../support/storage/kv-fixture.ts';

const times = { deadline: asMonotonicMs(60_000) };

function sets(count: number) {
  return atomic({
    mutations: Array.from({ length: count }, (_, key) => setOf([key], bytesValue())),
  });
}

async function startLimited() {
  const node = await startKvNode();
  const quota = { readsPerSecond: 10, writesPerSecond: 10 };
  await node.run(node.gateway.write({ kind: 'setQuota', database: 0, quota }, times));
  return node;
}

test('local and forwarded writes share one rate, and administration goes on', async () => {
  const { gateway, raft, run } = await startLimited();
  const forward = () => gateway.proposeForwarded(raft.status().term, encodeCommand(sets(100)));
  expect(await run(forward())).toMatchObject({ kind: 'result' });
  const local = gateway.write(sets(2), times).catch((error: unknown) => error);
  const forwarded = forward();
  expect(await local).toBeInstanceOf(RateLimitedError);
  expect(await forwarded).toMatchObject({ kind: 'refused', code: 'RATE_LIMITED' });
  expect(gateway.refusedCount(0)).toBe(2);
  await run(gateway.write({ kind: 'setQuota', database: 0, quota: { writesPerSecond: 0 } }, times));
  expect(await run(gateway.write(sets(2), times))).toMatchObject({ kind: 'committed' });
});

test("a forwarded write that waits for the rate is in the log before the log's end is reported", async () => {
  const { gateway, raft, run, machine } = await startLimited();
  await run(gateway.write(sets(15), times));
  const before = machine.lastApplied;
  void gateway.proposeForwarded(raft.status().term, encodeCommand(sets(1)));
  expect(await run(gateway.logEnd())).toMatchObject({ index: before + 1 });
});

test("a client's read is counted once it is served, and an internal one never", async () => {
  const { gateway, clock, run } = await startLimited();
  const reads = new LocalReads({ gateway, clock });
  const read = async (client?: { database: number; count: number }) =>
    await reads.run({ kind: 'strong' }, times.deadline, { read: () => 1, ...client });
  await run(read({ database: 0, count: 0 }));
  await run(read({ database: 0, count: 100 }));
  await run(read());
  const refused = read({ database: 0, count: 1 }).catch((error: unknown) => error);
  expect(await refused).toBeInstanceOf(RateLimitedError);
  expect([...gateway.reads.unreported]).toEqual([[0, 101]]);
});

test('commits without mutations use up the rate too', async () => {
  const { gateway, run } = await startLimited();
  await run(gateway.write(sets(100), times));
  const checks = [{ key: Uint8Array.of(2, 97, 0), versionstamp: undefined }];
  for (const command of [atomic({ checks }), atomic({})])
    await expect(gateway.write(command, times)).rejects.toBeInstanceOf(RateLimitedError);
});

test("a user's debt holds up only that user's writes, local or forwarded", async () => {
  const { gateway, raft, run } = await startLimited();
  const forward = (count: number, user: string) =>
    gateway.proposeForwarded(raft.status().term, encodeCommand(sets(count)), user);
  expect(await run(forward(100, 'ada'))).toMatchObject({ kind: 'result' });
  await expect(gateway.write(sets(2), { ...times, user: 'ada' })).rejects.toThrow('this user');
  expect(await run(forward(1, 'bob'))).toMatchObject({ kind: 'result' });
  expect(await run(gateway.write(sets(2), times))).toMatchObject({ kind: 'committed' });
});

const deletion = (...prefix: number[]) =>
  atomic({
    mutations: Array.from({ length: 100 }, (_, at) => ({
      kind: 'deleteRange',
      key: Uint8Array.of(...prefix, at, 0),
      end: Uint8Array.of(...prefix, at, 1),
    })),
  });

test("a user's flood of range deletions leaves room for the backend's", async () => {
  const { gateway, run, clock } = await startLimited();
  await run(gateway.write({ kind: 'setQuota', database: 0, quota: { writesPerSecond: 0 } }, times));
  for (let second = 0; second < 5; second += 1) {
    const flood = Array.from({ length: 30 }, (_, at) =>
      gateway.write(deletion(second, at), { ...times, user: 'ada' }),
    );
    await run(Promise.allSettled(flood));
    await clock.advance(1000);
  }
  expect(gateway.state.mustAwaitReclaim(0, true)).toBe(true);
  expect(await run(gateway.write(deletion(9), times))).toMatchObject({ kind: 'committed' });
});
