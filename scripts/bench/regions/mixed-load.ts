/** The load of the regions benchmark: strong reads and writes of random keys, at a fixed rate. It also runs in Deno. */
import type { Clock } from '../../../base/clock.ts';
import { pace } from '../../../cmd/bench/pace.ts';

/** Every tenth operation is a write. */
const operationsPerWrite = 10;

export type MixedLoad = {
  readonly keys: number;
  readonly perSecond: number;
  readonly warmupMs: number;
  readonly durationMs: number;
};

/** The latency of each successful operation after the warm-up, and the errors of the others. */
export type Samples = {
  readonly readMs: readonly number[];
  readonly writeMs: readonly number[];
  readonly errors: readonly string[];
};

/** Both reject if they fail, or if the key is absent. */
type Store = Readonly<Record<'read' | 'write', (key: number) => Promise<void>>>;

export async function runMixedLoad(load: MixedLoad, store: Store, clock: Clock): Promise<Samples> {
  const readMs: number[] = [];
  const writeMs: number[] = [];
  const errors: string[] = [];
  const measuredFrom = clock.monotonic() + load.warmupMs;
  let count = 0;
  const call = async (): Promise<void> => {
    count += 1;
    const isWrite = count % operationsPerWrite === 0;
    const sentMs = clock.monotonic();
    try {
      await store[isWrite ? 'write' : 'read'](Math.floor(Math.random() * load.keys));
      if (sentMs >= measuredFrom) (isWrite ? writeMs : readMs).push(clock.monotonic() - sentMs);
    } catch (error) {
      if (sentMs >= measuredFrom) errors.push(String(error));
    }
  };
  const durationMs = load.warmupMs + load.durationMs;
  await pace(call, { intervalMs: 1000 / load.perSecond, durationMs }, clock);
  return { readMs, writeMs, errors };
}
