/** Logs slow requests: who sent them, the operation and how long it took. Never a key, a value or a token. */
import { createHash } from 'node:crypto';
import type { ClusterId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { LogFields, Logger } from '../../base/logger.ts';
import type { SlowRequest } from '../../rpc/index.ts';
import { bearerOf } from '../../service/index.ts';
import { defaultDatabaseId } from '../../api/model/index.ts';
import { defaultDatabaseName, type CatalogReads } from '../../storage/index.ts';
import { hashToken } from '../access-token.ts';

/** A stall makes thousands of requests slow at once, and the log is written synchronously. */
const linesMax = 10;
const periodMs = 10_000;

type Deps = {
  readonly clusterId: ClusterId;
  readonly catalog: () => Pick<CatalogReads, 'findToken' | 'find' | 'findByName' | 'findById'>;
  readonly clock: Clock;
  readonly logger: Logger;
};

export function logSlowRequests(deps: Deps): (request: SlowRequest) => void {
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
      ...describeCaller(request, deps),
      skipped: skipped || undefined,
    };
    logger.warn(fields, 'slow request');
    lines += 1;
    skipped = 0;
  };
}

/** Takes every field from the catalog, because a header may hold anything, even a misplaced secret. */
function describeCaller({ head, kind }: SlowRequest, deps: Deps): LogFields {
  const catalog = deps.catalog();
  const isHttp = 'header' in head;
  const bearer = bearerOf((isHttp ? head.header('authorization') : head.authorization) ?? '');
  const token = bearer === undefined ? undefined : catalog.findToken(hashToken(bearer));
  if (bearer !== undefined && token === undefined) return {};
  const findName = (): string | undefined => {
    if (isHttp) {
      const id = head.header('x-denokv-database-id')?.toLowerCase() ?? '';
      const isDefault = id === defaultDatabaseId(deps.clusterId, createHash);
      return isDefault ? defaultDatabaseName : catalog.findById(id)?.name;
    }
    const name = head.database ?? catalog.find(token?.database ?? 0)?.name ?? defaultDatabaseName;
    return name === defaultDatabaseName ? name : catalog.findByName(name)?.name;
  };
  return { tokenId: token?.id, database: kind === 'other' ? undefined : findName() };
}
