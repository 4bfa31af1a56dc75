/** Parses and formats an entry's expiry: a duration from now, or a time. */
import type { Command } from 'commander';
import { formatTime } from '../../base/format.ts';
import type { Expiry } from '../../api/model/index.ts';
import { parseDuration } from '../input/duration.ts';
import { valueOf } from '../input/parsed.ts';
import { parseTime } from '../input/time.ts';
import { UsageError } from '../common/errors.ts';

/** A later time is a mistake, most likely Unix time in microseconds. */
const expireAtMsMax = Date.UTC(10_000, 0);

export type RawExpiry = {
  readonly expireIn?: string | undefined;
  readonly expireAt?: string | undefined;
};

export function withExpiryOptions(command: Command): Command {
  return command
    .option('--expire-in <duration>', 'expire after this duration, such as 30s, 1h30m or 7d')
    .option(
      '--expire-at <time>',
      'expire at this time: 2030-01-31T18:00:00Z, 2030-01-31 (00:00 UTC), or Unix time in s or ms',
    );
}

/** Returns undefined if neither is set. Throws `UsageError`. `where` is `--` for flags, or a path in a document. */
export function parseExpiry(
  { expireIn, expireAt }: RawExpiry,
  where: string,
  nowMs: number,
): Expiry | undefined {
  const [inName, atName] =
    where === '--' ? ['--expire-in', '--expire-at'] : [`${where}expireIn`, `${where}expireAt`];
  if (expireIn !== undefined && expireAt !== undefined) {
    throw new UsageError(`${inName} and ${atName} cannot be used together`);
  }
  if (expireIn !== undefined) return { kind: 'in', ms: valueOf(inName, parseDuration(expireIn)) };
  if (expireAt === undefined) return undefined;
  const ms = valueOf(atName, parseTime(expireAt));
  if (ms <= nowMs) {
    throw new UsageError(
      `${atName}: "${expireAt}" is in the past (${formatTime(ms)}), so it would expire at once`,
    );
  }
  if (ms >= expireAtMsMax) {
    throw new UsageError(
      `${atName}: "${expireAt}" is after the year 9999; write Unix time in seconds or milliseconds`,
    );
  }
  return { kind: 'at', ms };
}
