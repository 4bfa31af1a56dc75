/** The search for a run that catches a mutant. */
import type { EventEmitter } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { noChoice, secondsDefault } from '../../../verify/sim/options.ts';
import type { RunChoice } from '../../../verify/sim/options.ts';
import type { Finding } from '../../../verify/sim/world/findings.ts';
import type { SimMutant, Simulate } from './apply-mutant.ts';

/** Returns the first run that catches the mutant. Rejects, naming the seed, if a run crashes or leaves a rejection unhandled. */
export async function findSeed(
  { regions, foundAs }: Pick<SimMutant, 'regions' | 'foundAs'>,
  seeds: readonly number[],
  simulate: Simulate,
  events: EventEmitter = process,
): Promise<{ readonly choice: RunChoice; readonly finding: Finding } | undefined> {
  for (const seed of seeds) {
    const rejections: unknown[] = [];
    const onRejection = (error: unknown): void => void rejections.push(error);
    events.on('unhandledRejection', onRejection);
    const choice = { seed, seconds: secondsDefault, faults: noChoice, regions };
    const [run] = await Promise.allSettled([simulate(choice)]);
    // Node.js reports unhandled rejections from the event loop, to which a run never yields.
    await nextTurn();
    events.off('unhandledRejection', onRejection);
    if (run.status === 'rejected') throw new Error(`seed ${seed}: ${String(run.reason)}`);
    const { finding } = run.value;
    if (finding === undefined && rejections.length > 0)
      throw new Error(`seed ${seed}: unhandled rejection: ${String(rejections[0])}`);
    if (finding !== undefined && finding.rule === (foundAs ?? finding.rule))
      return { choice, finding };
  }
  return undefined;
}
