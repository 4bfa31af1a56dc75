/** Bounds the nodes' log files while they run, and prints their new lines in verbose mode. */
import type { Clock } from '../../base/clock.ts';
import { reasonOf } from '../../base/errors.ts';
import type { NodePlan } from '../../tools/launcher/index.ts';
import { boundLog, readLogSince } from './node-logs.ts';
import type { Printer } from './printer.ts';

const pollMs = 500;

/** Warns once about a log that cannot be read or copied. Returns a function that stops the following. */
export function followLogs(
  plans: readonly NodePlan[],
  deps: { readonly clock: Clock; readonly printer: Printer; readonly verbose: boolean },
): () => void {
  const { clock, printer, verbose } = deps;
  const offsets = new Map<string, number>();
  /** The nodes whose logs could not be read at the last poll. */
  const lost = new Set<string>();
  const show = ({ name, logPath }: NodePlan): void => {
    const { text, offset } = readLogSince(logPath, offsets.get(name) ?? 0);
    offsets.set(name, offset);
    const lines = text.trimEnd();
    if (lines !== '') printer.print(lines.replace(/^/gm, `${name}  `));
  };
  const follow = (plan: NodePlan): void => {
    const { name, logPath } = plan;
    try {
      if (verbose) show(plan);
      boundLog(logPath);
      lost.delete(name);
    } catch (error) {
      if (!lost.has(name)) printer.warn(`the log of ${name} can't be followed: ${reasonOf(error)}`);
      lost.add(name);
    }
  };
  const poll = (): void => {
    for (const plan of plans) follow(plan);
    timer = clock.after(pollMs, poll);
  };
  let timer = clock.after(pollMs, poll);
  return () => timer.cancel();
}
