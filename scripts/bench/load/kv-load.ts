/** Fills and closed-loop callers, for scenarios that bring their own calls. */
import type { Kv } from '../../../client/index.ts';

type IsOver = () => boolean;
/** `caller` numbers the caller, and `count` the calls of all of them. */
type Call = (count: number, caller: number) => Promise<unknown>;

/** Reads the clock instead of setting a timer, which calls that never leave the process would starve. */
export function elapsed(ms: number): IsOver {
  const endsAt = performance.now() + ms;
  return () => performance.now() >= endsAt;
}

/** Runs callers that each make one call at a time, until a condition holds or a promise settles. Returns the calls per second. */
export async function keepCalling(
  callers: number,
  until: IsOver | Promise<unknown>,
  call: Call,
): Promise<number> {
  const startedAt = performance.now();
  let count = 0;
  let isOver = typeof until === 'function' ? until : () => false;
  const loops: Promise<unknown>[] = Array.from({ length: callers }, async (_, caller) => {
    while (!isOver()) await call(count++, caller);
  });
  if (until instanceof Promise) loops.push(until.finally(() => (isOver = () => true)));
  await Promise.all(loops);
  return (1000 * count) / (performance.now() - startedAt);
}

export async function timeOf(call: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await call();
  return performance.now() - startedAt;
}

type Fill = { from?: number; to: number; perCommit?: number; callers?: number };

/** Calls `add` for each number in [from, to), and commits in batches. */
export async function commitAll(
  kv: Kv,
  { from = 0, to, perCommit = 1000, callers = 4 }: Fill,
  add: (commit: ReturnType<Kv['atomic']>, number: number) => unknown,
): Promise<void> {
  let next = from;
  const commitNext = async (): Promise<void> => {
    const commit = kv.atomic();
    for (const end = Math.min(next + perCommit, to); next < end; next += 1) add(commit, next);
    await commit.commit();
  };
  await keepCalling(callers, () => next >= to, commitNext);
}
