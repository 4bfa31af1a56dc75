/**
 * An exact sliding window, whose cost does not grow with the limit.
 *
 *     key, "total"    grows by one with each allowed request, and expires with the last mark
 *     key, n          a mark: a request that had read the total n was allowed. It expires a window later
 *
 * So the requests up to the lowest mark have left the window, and the total may grow to that mark plus the limit. An
 * outdated read only lowers this bound, so concurrent callers need not exclude each other.
 */
import type { KvEntry, KvKey } from '../../types.ts';
import { commitWithin, commitWithTime, unused } from './window.ts';
import type { BoundedChange, Subject, Window } from './window.ts';

type State = {
  /** The total when the window began. */
  readonly base: bigint;
  readonly used: number;
  readonly firstLeavesAt: number;
  readonly lastLeavesAt: number;
};

/** An attempt fails if others have just begun the window or filled it. A caller that keeps losing is refused. */
const attemptsMax = 5;

export const sliding: Window = {
  async take(subject) {
    const { limit, windowMs } = subject;
    if (limit === 0) return { used: 1, resetIn: windowMs };
    for (let attempts = 0; attempts < attemptsMax; attempts += 1) {
      const state = await read(subject);
      if (state === undefined || state.used < limit) {
        const used = await (state ? add(subject, state) : begin(subject));
        if (used !== undefined) return { used, resetIn: windowMs };
      } else {
        let resetIn = state.firstLeavesAt - (subject.memory.estimateTime(subject.kv) ?? Infinity);
        // A read may still show a mark that is due. After this commit it does not.
        if (resetIn <= 0) resetIn = state.firstLeavesAt - (await commitWithTime(subject)).now;
        if (resetIn > 0) return { used: limit + 1, resetIn };
      }
    }
    return { used: limit + 1, resetIn: Math.ceil(windowMs / limit) };
  },

  async peek(subject) {
    const { now } = await commitWithTime(subject);
    const state = await read(subject);
    if (state === undefined || state.used === 0) return unused;
    const resetAt = state.used < subject.limit ? state.lastLeavesAt : state.firstLeavesAt;
    return { used: state.used, resetIn: resetAt - now };
  },

  async refund(subject) {
    const state = await read(subject);
    if (state) await commitWithin(subject, changeOf(subject, state, -1n));
  },

  reset: ({ kv, key, call }) => kv.deleteRange({ prefix: key }, call),
};

function totalKey({ key }: Subject): KvKey {
  return [...key, 'total'];
}

async function read({ kv, key, call }: Subject): Promise<State | undefined> {
  const entries: KvEntry<bigint>[] = [];
  // Strings sort before bigints, so these are the total and the lowest mark, from one snapshot.
  for await (const entry of kv.list<bigint>(
    { prefix: key },
    { ...call, limit: 2, withExpiry: true },
  ))
    entries.push(entry);
  const [total, mark = total] = entries;
  if (total === undefined || mark === undefined) return undefined;
  // A refund leaves its mark, which may then be above the total.
  const base = mark.value < total.value ? mark.value : total.value;
  return {
    base,
    used: Number(total.value - base),
    firstLeavesAt: Number(mark.expireAt),
    lastLeavesAt: Number(total.expireAt),
  };
}

/** Like `add`, for the first request. */
async function begin(subject: Subject): Promise<number | undefined> {
  const { kv, key, windowMs: expireIn, call } = subject;
  // A random start puts this total outside the bounds of a caller that read an earlier one, before a reset or an expiry.
  const [start = 0n] = crypto.getRandomValues(new BigUint64Array(1));
  const { ok } = await kv
    .atomic()
    .check({ key: totalKey(subject), versionstamp: null })
    .set(totalKey(subject), start + 1n, { expireIn })
    .set([...key, start], start, { expireIn })
    .commit(call);
  return ok ? 1 : undefined;
}

/** Returns the number of requests in the window, or undefined if this one was not added. */
async function add(subject: Subject, state: State): Promise<number | undefined> {
  const { kv, key, windowMs: expireIn } = subject;
  const mark = state.base + BigInt(state.used);
  const renewal = kv
    .atomic()
    .setExpiry(totalKey(subject), { expireIn })
    .set([...key, mark], mark, { expireIn });
  const total = await commitWithin(subject, changeOf(subject, state, 1n), renewal);
  return total === undefined ? undefined : Math.max(1, Number(total - state.base));
}

function changeOf(subject: Subject, { base }: State, delta: bigint): BoundedChange {
  return { key: totalKey(subject), delta, min: base, max: base + BigInt(subject.limit) };
}
