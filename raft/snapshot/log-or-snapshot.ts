/** Decides whether a returning peer gets a snapshot although the log has the entries that it lacks (S-17). */
import type { LogIndex } from '../../base/brand.ts';
import type { LogStore, StateMachine } from '../ports.ts';

export type LogSkipLimits = {
  readonly missedBytesMin: number;
  /** For the simulator, whose engine has no files: a snapshot of records stands in for files of this size. */
  readonly recordsSizeBytes?: number;
};

/** Less is replayed in seconds, and the peer keeps its change log. */
const defaultLimits: LogSkipLimits = { missedBytesMin: 32 * 1024 * 1024 };
/** Files are copied faster still, but a slow link pays for every byte. */
const filesPerMissedByteMax = 3;

type Deps = {
  readonly log: Pick<LogStore, 'bytesBetween'>;
  readonly stateMachine: Pick<StateMachine<unknown>, 'findFiles' | 'lastApplied'>;
  readonly keptIndex?: (() => LogIndex | undefined) | undefined;
};

export function prefersSnapshot(
  matchIndex: LogIndex,
  deps: Deps,
  { missedBytesMin, recordsSizeBytes }: LogSkipLimits = defaultLimits,
): boolean {
  const { stateMachine } = deps;
  const files =
    recordsSizeBytes === undefined
      ? stateMachine.findFiles?.()
      : { index: stateMachine.lastApplied, sizeBytes: recordsSizeBytes, lacksHistory: false };
  // Otherwise a rolling restart under load would leave no node from which a change feed can resume.
  if (files === undefined || files.lacksHistory) return false;
  const bytesAfter = (index: LogIndex): number => deps.log.bytesBetween?.(index, files.index) ?? 0;
  // If the backup is that far behind too, the peer needs the entries to continue it as a leader.
  if (bytesAfter(deps.keptIndex?.() ?? files.index) >= missedBytesMin) return false;
  return (
    bytesAfter(matchIndex) >= Math.max(missedBytesMin, files.sizeBytes / filesPerMissedByteMax)
  );
}
