/** The words in which readiness, `status` and `doctor` report a snapshot's progress. */
import { formatBytes, formatTimeLeft } from '../base/format.ts';
import type { SnapshotProgress } from './status.ts';

/** `is receiving a snapshot (1.0 GiB of 4.0 GiB, about 2 min left)` */
export function describeSnapshot(progress: SnapshotProgress): string {
  const { phase, receivedBytes, totalBytes, remainingMs } = progress;
  const received = formatBytes(receivedBytes);
  if (phase === 'installing') return `is installing a snapshot (${received})`;
  const facts = [
    totalBytes === undefined ? `${received} so far` : `${received} of ${formatBytes(totalBytes)}`,
    ...(remainingMs === undefined ? [] : [formatTimeLeft(remainingMs)]),
    ...(phase === 'waiting' ? ['paused'] : []),
  ];
  return `is receiving a snapshot (${facts.join(', ')})`;
}
