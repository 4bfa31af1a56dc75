/** Distinguishes node exits that injected faults explain from those that reveal a bug. */
import type { Conditions } from './conditions.ts';
import { logLines } from '../../../base/pinned-messages.ts';

export type NodeEnd = {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** The signal that the run had sent. */
  readonly sentSignal: 'SIGKILL' | 'SIGTERM' | undefined;
  /** Every disk error that was injected into this process. */
  readonly diskErrors: ReadonlySet<Conditions['diskError']>;
};

/** The fatal log messages of cmd/serve/serve.ts. */
const fatalMessages = [
  logLines.fatalError,
  logLines.cannotStart,
  logLines.stopFailed,
  logLines.stopTimedOut,
];

/**
 * Describes the bug, or returns undefined for a clean exit or one that faults explain. `log` is the output of this
 * process.
 */
export function findBug(log: string, end: NodeEnd): string | undefined {
  const { code, signal, sentSignal, diskErrors } = end;
  if (signal === 'SIGKILL') {
    const isOurs = sentSignal === 'SIGKILL' || diskErrors.has('torn');
    return isOurs ? undefined : 'it was killed from outside the run, perhaps for lack of memory';
  }
  // Before its first log line a process has no signal handlers yet.
  if (signal !== null && signal === sentSignal && log === '') return undefined;
  if (signal !== null) return 'it died from an unexpected signal';
  if (code === 0) return sentSignal === 'SIGTERM' ? undefined : 'it exited without being asked to';
  const lines = log.split('\n');
  const reasons = lines.filter((line) =>
    fatalMessages.some((words) => line.includes(`"${words}"`)),
  );
  if (reasons.length === 0) {
    const thrown = lines.find((line) => /^\S*Error\b/.test(line));
    return thrown ?? 'its log does not say why';
  }
  // An outgoing connection may have taken the node's port while the node was down.
  const expectedErrors = [
    'EADDRINUSE',
    ...(['ENOSPC', 'EIO'] as const).filter((error) => diskErrors.has(error)),
  ];
  // No fault excuses a failed graceful stop: only faults that slow a node are active during one.
  const reason = reasons.find(
    (line) =>
      sentSignal === 'SIGTERM' || !expectedErrors.some((expected) => line.includes(expected)),
  );
  return reason === undefined ? undefined : describe(reason);
}

function describe(line: string): string {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by our own node
  const { err, msg } = JSON.parse(line) as {
    readonly err?: { readonly message: string };
    readonly msg: string;
  };
  return err?.message ?? msg;
}
