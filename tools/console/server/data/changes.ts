/** Tells a page when to read its folder again. */
import { pause } from '../../../../base/clock.ts';
import type { Clock } from '../../../../base/clock.ts';
import type { KvorumClient } from '../../../../client/core/index.ts';
import type { ServerEvent } from '../events.ts';
import { hasCode } from './entries.ts';
import { append } from './keys.ts';

/** The least time between two events. */
export const changeGapMs = 500;
/** The time between events if the node has no change log. */
const pollMs = 2000;

const changed: ServerEvent = { event: 'changed', data: null };

/**
 * Yields an event at once, and after each change of `prefix` or a key under it. The feed is closed at its first commit
 * and opened anew, so heavy writes never flow through the console. Each event follows an opening, so the read that it
 * causes sees whatever happened while the feed was closed.
 */
export async function* noticeChanges(
  kv: KvorumClient,
  prefix: Uint8Array,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): AsyncGenerator<ServerEvent> {
  const range = prefix.length === 0 ? { prefix } : { start: prefix, end: append(prefix, 0xff) };
  while (!signal.aborted) {
    let nextAt: number | undefined;
    try {
      for await (const { kind } of kv.changes(range, { signal })) {
        if (nextAt === undefined) {
          nextAt = clock.monotonic() + changeGapMs;
          yield changed;
        }
        if (kind !== 'progress') break;
      }
    } catch (error) {
      if (!hasCode(error, 'CHANGES_OFF')) throw error;
      nextAt = clock.monotonic() + pollMs;
      yield changed;
    }
    await pause(clock, Math.max(0, (nextAt ?? 0) - clock.monotonic()));
  }
}
