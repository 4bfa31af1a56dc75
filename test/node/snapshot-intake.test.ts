/** A node finishes the snapshot that it has begun, whatever the leader offers (S-5). */
import { expect, test } from 'vitest';
import { describeSnapshot } from '../../api/index.ts';
import { asLogIndex, asTerm } from '../../base/brand.ts';
import { silentLogger } from '../../base/logger.ts';
import { SnapshotIntake } from '../../node/snapshot-intake.ts';
import type { FetchOutcome, FetchRequest } from '../../rpc/index.ts';
import type { StagedSnapshot } from '../../storage/index.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { KeepingReceiver, snapshotMeta } from '../support/raft/snapshot-fixtures.ts';
import { nodeId } from '../support/rpc/peer-nodes.ts';

const mib = 2 ** 20;
const { id } = snapshotMeta(70);

/** Node 1 has sent a part of its snapshot at entry 70, and node 2 leads now. */
function start(overrides: Partial<StagedSnapshot> = {}, outcome?: FetchOutcome) {
  const clock = new ManualClock();
  const staged = {
    id,
    index: 70,
    chunkCount: 480,
    receivedBytes: 240 * mib,
    totalBytes: 1024 * mib,
    isComplete: false,
    ...overrides,
  };
  const fetches: FetchRequest[] = [];
  const intake = new SnapshotIntake({
    node: {
      offerSnapshot: async (_, defers) =>
        await Promise.resolve(
          defers?.() === true
            ? { kind: 'deferred' }
            : { kind: 'wanted', snapshot: new KeepingReceiver() },
        ),
    },
    staged: () => ({ ...staged }),
    fetch: async (request) => {
      fetches.push(request);
      return outcome ?? (await new Promise(() => undefined));
    },
    clock,
    logger: silentLogger,
    onFatal: (error) => expect.unreachable(String(error)),
  });
  const offer = async (fields: object = {}): Promise<string> => {
    const usual = {
      from: nodeId(2),
      term: asTerm(4),
      meta: snapshotMeta(90),
      minIndex: asLogIndex(70),
    };
    const { kind } = await intake.offerSnapshot({ ...usual, ...fields });
    await clock.run();
    return kind;
  };
  return { clock, staged, fetches, intake, offer };
}

test("fetches the rest from the first sender, for as long as the leader's log can follow", async () => {
  const { fetches, offer } = start();
  expect([await offer(), await offer()]).toEqual(['deferred', 'deferred']);
  expect(fetches).toMatchObject([{ from: nodeId(1), id, minIndex: 70 }]);
  expect(await offer({ minIndex: 71 })).toBe('wanted');
  expect(fetches[0]?.signal.aborted).toBe(true);
});

test.each([
  ['it is the same snapshot', {}, { meta: snapshotMeta(70) }],
  ['little has arrived', { chunkCount: 2 }, {}],
  ['the first sender was removed', { id: `${nodeId(7)}-1-1` }, {}],
  ['the leader is of an earlier release', {}, { minIndex: undefined }],
])("accepts the leader's offer if %s", async (_, staged, fields) => {
  const { fetches, offer } = start(staged);
  expect([await offer(fields), fetches]).toEqual(['wanted', []]);
});

test('needs no sender while it verifies', async () => {
  const { offer } = start({ isComplete: true, isVerifying: true }, { kind: 'unable' });
  expect([await offer(), await offer()]).toEqual(['deferred', 'deferred']);
});

test('starts over if the first sender has dropped the snapshot', async () => {
  const { offer } = start({}, { kind: 'unable' });
  expect([await offer(), await offer()]).toEqual(['deferred', 'wanted']);
});

test.each([
  [240 * mib, 11, {}],
  [mib * mib, 600, {}],
  [mib, 600, { isStalled: true }],
] as const)(
  'with %d bytes staged, it waits %d s for a sender: %j',
  async (receivedBytes, seconds, failure) => {
    const { clock, offer } = start(
      { receivedBytes },
      { kind: 'failed', reason: 'down', ...failure },
    );
    await offer();
    await clock.advance(1000 * (seconds - 1));
    expect([await offer(), await offer()]).toEqual(['deferred', 'deferred']);
    await clock.advance(1000);
    expect([await offer(), await offer()]).toEqual(['deferred', 'wanted']);
  },
);

test('reports the time left only while chunks arrive', async () => {
  const { clock, staged, intake } = start();
  const text = () => intake.progress && describeSnapshot(intake.progress);
  expect(text()).toBe('is receiving a snapshot (240.0 MiB of 1.0 GiB)');
  for (let second = 0; second < 4; second += 1) {
    staged.receivedBytes += 16 * mib;
    await clock.advance(1000);
  }
  expect(intake.progress).toMatchObject({ from: nodeId(1), remainingMs: 45_000 });
  await clock.advance(6000);
  expect(text()).toBe('is receiving a snapshot (304.0 MiB of 1.0 GiB, paused)');
  staged.isComplete = true;
  expect(text()).toBe('is installing a snapshot (304.0 MiB)');
});
