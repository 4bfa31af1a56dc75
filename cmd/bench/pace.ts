/**
 * Open-loop load: calls start at a fixed rate, however long earlier ones take. So fast and slow operations get the same
 * number of samples, and a stall shows in every call that it delays.
 */
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';

/** Beyond this, calls are skipped. */
const inFlightMax = 1000;

export type Pace = {
  readonly intervalMs: number;
  readonly durationMs: number;
  readonly signal?: AbortSignal;
};

/** Starts `call` every `intervalMs`, at least once, and resolves when all calls have ended. `call` must not reject. */
export async function pace(
  call: () => Promise<void>,
  { intervalMs, durationMs, signal }: Pace,
  clock: Clock,
): Promise<void> {
  const inFlight = new Set<Promise<void>>();
  const startedMs = clock.monotonic();
  for (let dueMs = 0; dueMs < durationMs; dueMs += intervalMs) {
    await pause(clock, Math.max(0, startedMs + dueMs - clock.monotonic()));
    if (signal?.aborted === true) break;
    if (inFlight.size >= inFlightMax) continue;
    const started: Promise<void> = call().finally(() => inFlight.delete(started));
    inFlight.add(started);
  }
  await Promise.all(inFlight);
}
