/** Runs one fault from injection to healing and records it. */
import { WaitTimeoutError } from './cluster/cluster.ts';
import type { Fault, FaultContext } from './faults/fault.ts';
import type { FaultSpan } from './record.ts';

type InjectionOptions = Omit<FaultContext, 'note'> & {
  /** Milliseconds since the run started. */
  readonly now: () => number;
};

/**
 * A wait for the cluster that times out ends the fault early. Any other error is a bug in the fault and is rethrown.
 */
export async function injectFault(
  kind: string,
  fault: Fault,
  { now, ...context }: InjectionOptions,
): Promise<FaultSpan> {
  let span = { from: now(), text: kind, nodes: [] as readonly string[] };
  try {
    await fault({
      ...context,
      note: (text, nodes, isPause) => {
        span = { from: now(), text, nodes, ...(isPause && { isPause }) };
      },
    });
  } catch (error) {
    if (!(error instanceof WaitTimeoutError)) throw error;
    const text = `${span.text} (ended early: ${error.message})`;
    return { ...span, text, kind, to: now(), endedEarly: true };
  }
  return { ...span, kind, to: now() };
}
