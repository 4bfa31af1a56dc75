/** For whom the log may grow so long that writes are slowed (S-35). */
import { expect, it } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { defaultCompactionConfig } from '../../../raft/snapshot/compaction.ts';
import { LogCompactor } from '../../../raft/snapshot/log-compactor.ts';

/** An entry has one byte. Writes are slowed from 250 bytes on. */
function startLeader() {
  const stateMachine = { lastApplied: 0, durableIndex: 0 };
  const log = {
    base: { index: 0 },
    get sizeBytes() {
      return stateMachine.lastApplied - log.base.index;
    },
    compact: async ({ index }) => void (log.base = await Promise.resolve({ index })),
  };
  const peer = { peer: 'p', state: 'replicate', matchIndex: 0, silentMs: 0, snapshotIndex: 0 };
  const compactor = new LogCompactor({
    log,
    stateMachine,
    config: { ...defaultCompactionConfig, compactAfterBytes: 100, pinBytesMax: 400 },
    electionTimeoutMs: 500,
    logger: silentLogger,
    peers: () => [peer],
    sendingIndex: (except) =>
      peer.state === 'snapshot' && !except.has('p') ? peer.snapshotIndex : undefined,
    keptIndex: () => undefined,
    membershipAt: () => undefined,
    onCompacted: () => undefined,
  });
  /** Returns the largest size after a compaction. */
  const write = async (count: number) => {
    let largest = 0;
    for (let left = count; left > 0; left -= 10) {
      stateMachine.durableIndex = stateMachine.lastApplied += 10;
      compactor.check();
      await compactor.whenIdle();
      largest = Math.max(largest, log.sizeBytes);
    }
    return largest;
  };
  const sendSnapshot = () =>
    Object.assign(peer, { state: 'snapshot', snapshotIndex: stateMachine.lastApplied });
  return { peer, log, write, sendSnapshot };
}

it('a slow follower slows no writes, not even with its snapshot, until it has caught up', async () => {
  const { peer, write, sendSnapshot } = startLeader();
  expect(await write(300)).toBe(190);
  sendSnapshot();
  expect(await write(300)).toBe(190);
  Object.assign(peer, { state: 'replicate', matchIndex: 610 });
  await write(10);
  sendSnapshot();
  expect(await write(300)).toBe(300);
});

it('a peer that finds the log long after its snapshot still catches up from the log', async () => {
  const { peer, log, write, sendSnapshot } = startLeader();
  sendSnapshot();
  await write(300);
  peer.state = 'replicate';
  await write(50);
  expect(log.base.index).toBe(0);
});
