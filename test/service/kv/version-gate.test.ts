/** The gateway of a real node. */
import { expect, test } from 'vitest';
import { NoLeaderError, UpgradeRequiredError, upgradeWaitMs } from '../../../api/index.ts';
import { asLogIndex, asMonotonicMs } from '../../../base/brand.ts';
import { awaitClusterVersion } from '../../../service/kv/version-gate.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { encodeCommand, type ClientCommand } from '../../../storage/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { raiseVersion, startKvNode } from '../../support/rpc/kv-node.ts';
import { atomic } from '../../support/storage/kv-fixture.ts';

const deletion = atomic({ mutations: [{ kind: 'delete', key: encodeKey(['a']) }] });
const release: ClientCommand = { kind: 'releaseQueues', database: 0 };

test.each<[number, number, ClientCommand, unknown]>([
  [1, 10_000, deletion, NoLeaderError],
  [5, 10_000, deletion, NoLeaderError],
  [6, upgradeWaitMs, release, UpgradeRequiredError],
])(
  'at cluster version %i, a command is refused after %i ms, and never reaches the log',
  async (version, waitMs, command, expected) => {
    const { clock, gateway, raft } = await startKvNode({ version });
    const { lastIndex } = raft.status();
    const deadline = asMonotonicMs(clock.monotonic() + 10_000);
    const refusal = gateway.write(command, { deadline }).catch((error: unknown) => error);
    await clock.advance(waitMs + 100);
    expect(await refusal).toBeInstanceOf(expected);
    expect(raft.status().lastIndex).toBe(lastIndex);
  },
);

test('a write waits for a version that is about to be raised', async () => {
  const node = await startKvNode({ version: 1 });
  const deadline = asMonotonicMs(node.clock.monotonic() + 10_000);
  const writing = node.gateway.write(deletion, { deadline });
  await node.clock.advance(2 * upgradeWaitMs);
  await raiseVersion(node);
  expect(await node.run(writing)).toMatchObject({ kind: 'committed' });
});

test.each([
  ['a follower that only lags passes', 7, undefined],
  ['a leader that is elected at the deadline is no reason to blame the version', 6, NoLeaderError],
])('%s', async (_, version, expected) => {
  const clock = new ManualClock();
  const state = { appliedIndex: asLogIndex(1), clusterVersion: 6 };
  const deadline = asMonotonicMs(clock.monotonic() + 1900);
  const readBarrier = async () => {
    await clock.advance(1900);
    state.clusterVersion = version;
    return { kind: 'lease', confirm: () => true } as const;
  };
  const gateway = { state, readBarrier, whenApplied: async () => false };
  const waiting = awaitClusterVersion(7, { deadline }, { gateway, clock });
  expect(await waiting.catch((error: Error) => error.constructor)).toBe(expected);
});

test('a leader below version 6 refuses a forwarded write, which the peer then repeats', async () => {
  const { gateway, raft } = await startKvNode({ version: 1 });
  expect(
    await gateway.proposeForwarded(raft.status().term, encodeCommand(deletion), undefined),
  ).toMatchObject({ kind: 'refused', code: 'UPGRADE_REQUIRED' });
});
