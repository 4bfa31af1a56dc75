import { expect, it } from 'vitest';
import { prefersSnapshot } from '../../../raft/snapshot/log-or-snapshot.ts';

it.each([
  ['files', { lacksHistory: false, keptIndex: 99 }, true],
  ['the log if the files lack the change history', { lacksHistory: true, keptIndex: 99 }, false],
  ['the log if the backup is far behind too', { lacksHistory: false, keptIndex: 1 }, false],
])('a peer that is far behind gets %s (S-17)', (_, { lacksHistory, keptIndex }, isSnapshot) => {
  const deps = {
    log: { bytesBetween: (after: number, last: number) => (last - after) * 2 ** 20 },
    stateMachine: { findFiles: () => ({ index: 100, sizeBytes: 1, lacksHistory }) },
    keptIndex: () => keptIndex,
  };
  expect(prefersSnapshot(1, deps)).toBe(isSnapshot);
});
