/**
 * Load through `openKv` as a program makes it, with exactly-once writes: so many callers, each of which waits for its answer before it asks again.
 * The client runs in this process and its time counts, unlike that of the lean generator, which is close to nothing.
 */
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { OutcomeUnknownError, type Kv } from '../../client/index.ts';
import {
  measure,
  Tally,
  type LoadResult,
  type LoadShape,
  type MeasuredTime,
} from '../../cmd/bench/index.ts';
import { KvorumCallError } from '../../rpc/index.ts';

export type ClientLoad = MeasuredTime & {
  readonly workload: 'put' | 'get';
  readonly concurrency: number;
  readonly shape: LoadShape;
};

export async function runClientLoad(
  load: ClientLoad,
  { kv, clock, random }: { kv: Kv; clock: Clock; random: Random },
): Promise<LoadResult> {
  const { shape, workload } = load;
  const value = new Uint8Array(shape.valueBytes).fill(0xa5);
  const tally = new Tally(clock);
  const time = { isOver: false };
  const callInTurn = async (): Promise<void> => {
    while (!time.isOver) {
      const key = ['bench', Math.floor(random.next() * shape.keys)];
      const sentMs = clock.monotonic();
      try {
        await (workload === 'get' ? kv.get(key) : kv.set(key, value));
        tally.succeed(sentMs);
      } catch (error) {
        if (!(error instanceof KvorumCallError || error instanceof OutcomeUnknownError))
          throw error;
        tally.fail(error.code);
      }
    }
  };
  const callers = Promise.all(Array.from({ length: load.concurrency }, callInTurn));
  const result = await measure(tally, load, { clock });
  time.isOver = true;
  await callers;
  return result;
}
