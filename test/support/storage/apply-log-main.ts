/**
 * Applies the commands on stdin, one line of base64 each, and prints a `Step` for each. With `--count` it counts the
 * blocks of code that run, which unlike time does not depend on the machine.
 */
import { Session } from 'node:inspector/promises';
import { text } from 'node:stream/consumers';

export type Step = {
  readonly hash: string | undefined;
  readonly result: string;
  readonly blocks: number;
};

const session = process.argv.includes('--count') ? new Session() : undefined;
session?.connect();
await session?.post('Profiler.enable');
await session?.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });

/** Since the last call. */
async function countBlocks(): Promise<number> {
  const coverage = await session?.post('Profiler.takePreciseCoverage');
  return (coverage?.result ?? [])
    .flatMap(({ functions }) => functions.flatMap(({ ranges }) => ranges))
    .reduce((total, { count }) => total + count, 0);
}

// Only code that is compiled from here on has counters.
const { immediateClock } = await import('../immediate-clock.ts');
const { atomic, entryOf, openMachine } = await import('./kv-fixture.ts');
const { MemoryDirectory } = await import('./memory-directory.ts');

const machine = await openMachine(new MemoryDirectory(), immediateClock);
const entries = (await text(process.stdin))
  .split('\n')
  .map((line, at) => ({ ...entryOf(at + 1, atomic({})), command: Buffer.from(line, 'base64') }));
const steps: Step[] = [];
for (const entry of entries) {
  const result = machine.apply([entry])[0]?.result;
  steps.push({
    hash: machine.hashAt(entry.index),
    result: result?.kind === 'rejected' ? result.message : (result?.kind ?? ''),
    blocks: await countBlocks(),
  });
}
process.stdout.write(JSON.stringify(steps));
await machine.close();
