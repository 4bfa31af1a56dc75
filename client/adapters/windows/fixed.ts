/** One counter of all requests, which expires a window after the first. */
import { commitWithin, commitWithTime, unused, type Window } from './window.ts';

export const fixed: Window = {
  async take(subject) {
    const { kv, key, windowMs } = subject;
    const count = kv.atomic().increment(key, 1n, { expireIn: windowMs });
    const { now, counters } = await commitWithTime(subject, count);
    return { used: Number(counters[0]?.value), resetIn: Number(counters[0]?.expireAt) - now };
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
