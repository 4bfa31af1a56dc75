/** One counter of all requests, which expires a window after the first. */
import { commitWithin, commitWithTime, unused } from './window.ts';
import type { Subject, Usage, Window } from './window.ts';

export const fixed: Window = {
  async take(subject) {
    const { kv, key, limit, windowMs, memory } = subject;
    const refusal = memory.findFull(idOf(subject)) && (await refuseIfFull(subject));
    if (refusal) return refusal;
    const count = kv.atomic().increment(key, 1n, { expireIn: windowMs });
    const { now, counters } = await commitWithTime(subject, count);
    const [used, expireAt] = [Number(counters[0]?.value), Number(counters[0]?.expireAt)];
    // With a limit of 0, as express-slow-down sets it, the count is all that matters.
    const full = used >= limit && limit > 0 ? memory.noteFull(idOf(subject), expireAt) : undefined;
    return { used: used + (full?.refusals ?? 0), resetIn: expireAt - now };
  },

  async peek(subject) {
    const { now } = await commitWithTime(subject);
    const entry = await subject.kv.get(subject.key, { ...subject.call, withExpiry: true });
    if (entry.versionstamp === null) return unused;
    return { used: Number(entry.value), resetIn: Number(entry.expireAt) - now };
  },

  async refund(subject) {
    await commitWithin(subject, { key: subject.key, delta: -1n, min: 0n });
  },

  reset: ({ kv, key, call }) => kv.delete(key, call),
};

/** Reads the counter, because another server may have reset it or taken a request back. */
async function refuseIfFull(subject: Subject): Promise<Usage | undefined> {
  const { kv, key, limit, call, memory } = subject;
  const full = memory.findFull(idOf(subject));
  const leftMs = (): number => (full?.expireAt ?? 0) - (memory.estimateTime(kv) ?? Infinity);
  if (full === undefined || leftMs() <= 0) return undefined;
  const { value, expireAt } = await kv.get(key, { ...call, withExpiry: true });
  const resetIn = leftMs();
  if (expireAt !== full.expireAt || Number(value) < limit || resetIn <= 0) {
    full.expireAt = 0;
    return undefined;
  }
  full.refusals += 1;
  return { used: Number(value) + full.refusals, resetIn };
}

function idOf({ key }: Subject): string {
  const id = key.at(-1);
  return `${typeof id} ${String(id)}`;
}
