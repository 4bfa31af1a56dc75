/** The gateway of a real node, whose cluster version is 1 until a test raises it. */
import { expect, test } from 'vitest';
import { NoLeaderError, UpgradeRequiredError, upgradeWaitMs } from '../../../api/index.ts';
import { asLogIndex, asMonotonicMs } from '../../../base/brand.ts';
import { awaitClusterVersion } from '../../../service/kv/version-gate.ts';
import { encodeKey, type Mutation } from '../../../api/model/index.ts';
import type { ClientCommand } from '../../../storage/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { raiseVersion, startKvNode } from '../../support/rpc/kv-node.ts';
import { u64 } from '../../support/storage/kv-fixture.ts';

const key = encodeKey(['a']);
const atomic = (mutation: Mutation): ClientCommand => ({
  kind: 'atomic',
  database: 0,
  checks: [],
  mutations: [{ kind: 'delete', key }, mutation],
});
const deletion = atomic({ kind: 'deleteRange', key, end: encodeKey(['b']) });

test.each<ClientCommand>([
  deletion,
  atomic({ kind: 'setExpiry', key }),
  atomic({ kind: 'setBlob', key, blob: 1, bytes: 0 }),
  { kind: 'beginBlob', database: 0 },
  { kind: 'writeBlob', database: 0, blob: 1, chunk: 0, data: key },
  { kind: 'abortBlob', database: 0, blob: 1 },
  { kind: 'settleMessages', database: 0, acknowledge: [key], reject: [], cancels: true },
])('new command %# is refused at cluster version 1, and never reaches the log', async (command) => {
  const { clock, gateway, raft } = await startKvNode();
  const { lastIndex } = raft.status();
  const deadline = asMonotonicMs(clock.monotonic() + 10_000);
  const refusal = gateway.write(command, { deadline }).catch((error: unknown) => error);
  await clock.advance(upgradeWaitMs + 100);
  expect(await refusal).toBeInstanceOf(UpgradeRequiredError);
  expect(raft.status().lastIndex).toBe(lastIndex);
});

test('a write waits for a version that is about to be raised', async () => {
  const node = await startKvNode();
  const deadline = asMonotonicMs(node.clock.monotonic() + 10_000);
  const writing = node.gateway.write(deletion, { deadline });
  await node.clock.advance(1000);
  await raiseVersion(node);
  expect(await node.run(writing)).toMatchObject({ kind: 'committed' });
});

test.each([
  ['a follower that only lags passes', 2, undefined],
  ['a leader that is elected at the deadline is no reason to blame the version', 1, NoLeaderError],
])('%s', async (_, version, expected) => {
  const clock = new ManualClock();
  const state = { appliedIndex: asLogIndex(1), clusterVersion: 1 };
  const deadline = asMonotonicMs(clock.monotonic() + 1900);
  const readBarrier = async () => {
    await clock.advance(1900);
    state.clusterVersion = version;
    return { kind: 'lease', confirm: () => true } as const;
  };
  const gateway = { state, readBarrier, whenApplied: async () => false };
  const waiting = awaitClusterVersion(2, { deadline }, { gateway, clock });
  expect(await waiting.catch((error: Error) => error.constructor)).toBe(expected);
});

test('bounds wait for their version only on a node that has just started', async () => {
  const node = await startKvNode();
  const { clock, gateway } = node;
  await raiseVersion(node);
  const none = new Uint8Array();
  const command = atomic({ kind: 'boundedIncrement', key, value: u64(1n), min: none, max: none });
  const errors = [];
  const write = async () => {
    const deadline = asMonotonicMs(clock.monotonic() + 10_000);
    gateway.write(command, { deadline }).catch((error) => errors.push(error.code));
    await clock.advance(50);
  };
  // The node's uptime counts from here.
  gateway.attach(node.raft);
  await write();
  expect(errors).toEqual([]);
  await clock.advance(upgradeWaitMs);
  await write();
  expect(errors).toEqual(['UPGRADE_REQUIRED', 'UPGRADE_REQUIRED']);
});
