/**
 * Logs slow requests: who sent them, what they did and how long it took. Never a value or a token, and of a key only the
 * first part, because the later parts may be personal data.
 */
import { decodeKey, lengthOfKeyParts } from '../../api/model/index.ts';
import { formatKey } from '../../api/tagged-json/index.ts';
import type { DatabaseNumber } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { LogFields, Logger } from '../../base/logger.ts';
import { databaseOf, touchesOf, type MeteredCall } from '../../rpc/index.ts';
import { bearerOf, type CallGuard } from '../../service/index.ts';
import type { CatalogReads } from '../../storage/index.ts';
import { hashToken } from '../access-token.ts';
import { shorten } from '../common/terminal-text.ts';

/** A stall makes thousands of requests slow at once, and the log is written synchronously. */
const linesMax = 10;
const periodMs = 10_000;
const partCharactersMax = 64;

type Deps = {
  readonly guard: CallGuard;
  readonly catalog: () => Pick<CatalogReads, 'findToken'>;
  readonly nameOfDatabase: (database: DatabaseNumber) => string | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
};

export function logSlowRequests(deps: Deps): (request: MeteredCall) => void {
  const { clock, logger } = deps;
  let periodEndsAt = -Infinity;
  let lines = 0;
  let skipped = 0;
  return (request) => {
    const now = clock.monotonic();
    if (now >= periodEndsAt) {
      periodEndsAt = now + periodMs;
      lines = 0;
    }
    if (lines >= linesMax) {
      skipped += 1;
      return;
    }
    const { operation, durationMs, code } = request;
    const fields = {
      operation,
      durationMs: Math.round(durationMs),
      code,
      ...describe(request, deps),
      skipped: skipped || undefined,
    };
    logger.warn(fields, 'slow request');
    lines += 1;
    skipped = 0;
  };
}

/** Takes the caller's fields from the catalog, because a header may hold anything, even a misplaced secret. */
function describe(request: MeteredCall, { catalog, guard, nameOfDatabase }: Deps): LogFields {
  const { head, kind } = request;
  const bearer = bearerOf(
    ('header' in head ? head.header('authorization') : head.authorization) ?? '',
  );
  const tokenId = bearer === undefined ? undefined : catalog().findToken(hashToken(bearer))?.id;
  const database = kind === 'other' ? undefined : databaseOf(request, guard);
  if (database === undefined) return { tokenId };
  return { tokenId, database: nameOfDatabase(database), ...describeKeys(request) };
}

/** Names the first part that has the most entries. */
function describeKeys(request: MeteredCall): LogFields {
  const byPrefix = new Map<string, number>();
  for (const { key, entries } of touchesOf(request)) {
    const first = decodeKey(key.subarray(0, lengthOfKeyParts(key, 1) ?? 0));
    const part = formatKey(first.kind === 'key' ? first.parts : []);
    byPrefix.set(part, (byPrefix.get(part) ?? 0) + entries);
  }
  const [largest] = [...byPrefix].toSorted(([, a], [, b]) => b - a);
  if (largest === undefined) return {};
  return {
    prefix: `${shorten(largest[0], partCharactersMax)}/`,
    entries: byPrefix.values().reduce((sum, entries) => sum + entries, 0),
  };
}
