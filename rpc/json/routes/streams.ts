/** Watches, live lists and change feeds as server-sent events. An event's id has the versionstamp to resume from. */
import { kvMethods, limits } from '../../../api/index.ts';
import { selectorOfRange } from '../../../api/model/index.ts';
import { hexOf } from '../../../base/byte-arrays.ts';
import { formatTime } from '../../../base/format.ts';
import type { Clock } from '../../../base/clock.ts';
import * as wire from '../../../protos/gen/kv.ts';
import type { HttpHead } from '../../http/http-port.ts';
import { staleWatchMsMax } from '../../kvconnect/limits.ts';
import { positionOf } from '../event-source.ts';
import { Failure } from '../failure.ts';
import * as input from '../inputs.ts';
import * as output from '../outputs.ts';
import { route } from '../route.ts';
import { entries, paging, prefixOf, selector, withPrimaryKey } from './reads.ts';

const noId = new Uint8Array();
const cutOff = new Failure(503, 'TOO_STALE', 'This node may be missing changes; try another.');
const behind = new Failure(
  503,
  'TOO_STALE',
  'This node has not reached the Last-Event-ID; try another, or leave it out.',
);

const olderOwner = new Failure(
  409,
  'UPGRADE_REQUIRED',
  'sinceMs needs a newer release than 0.6.0 in the group that owns the database; finish the upgrade.',
);

/** A browser's EventSource cannot send headers (RFC 6750 §2.3). */
const tokenQuery = { access_token: input.optional(input.text) };

const changeTypes: Readonly<Record<number, string>> = {
  [wire.ChangeKind.CHANGE_KIND_SET]: 'set',
  [wire.ChangeKind.CHANGE_KIND_DELETED]: 'delete',
  [wire.ChangeKind.CHANGE_KIND_EXPIRED]: 'expire',
};
const resyncReasons: Readonly<Record<number, string>> = {
  [wire.ResyncReason.RESYNC_REASON_NEVER_REACHED]: 'The versionstamp is not from this cluster',
  [wire.ResyncReason.RESYNC_REASON_REPLACED]: 'The data of the database was replaced',
};

const change = output.mapped(
  output.object({
    type: { ...output.text, schema: { type: 'string', enum: Object.values(changeTypes) } },
    key: output.key,
    value: output.optional(output.value),
    expireAt: output.optional(output.time),
  }),
  ({ kind, key, value, expireAtMs }: wire.Change) => ({
    type: changeTypes[kind] ?? '',
    key,
    value,
    expireAt: expireAtMs || undefined,
  }),
);

const bound = output.optional(output.key);
const deletedRange = output.mapped(
  output.object({
    prefix: bound,
    start: bound,
    end: bound,
    // Only gRPC can delete a range that no selector describes.
    encoded: output.optional(output.object({ start: output.hex, end: output.hex })),
  }),
  (range: wire.DeletedRange) => {
    const found = selectorOfRange(range);
    return {
      prefix: found?.prefix,
      start: found?.start,
      end: found?.end,
      encoded: found ? undefined : range,
    };
  },
);

/** The id of a page is its versionstamp and the start of its digest, so that a reconnection repeats no page. */
const pageId = /^([\da-f]{20})([\da-f]{12})$/;
const idDigestDigits = 12;

/** Equal lists get their pages in a row. */
const page = output.shared(
  output.object({ entries, readVersionstamp: output.hex }),
  ({ digest, readVersionstamp, entries: [first] }: wire.WatchedPage) =>
    `${digest} ${hexOf(readVersionstamp)} ${first?.primaryKey.length}`,
);

export const streamRoutes = {
  watch: route({
    verb: 'GET',
    path: 'watch',
    summary:
      'Streams the entries of the keys: first the current ones, then the latest after any change.',
    method: kvMethods.Watch,
    query: { key: input.list(input.key), withPrimaryKey, ...tokenQuery },
    rest: 'key',
    request: (query) => ({ keys: query.key, ...query }),
    output: output.object({ entries }),
    events: (head, clock) => {
      const seen = lastEventId(head) ?? noId;
      const isStale = trackStaleness(clock);
      return ({ state, keepAlive }) => {
        if (state === undefined) return isStale(keepAlive?.stalenessMs) ? cutOff : [{ id: noId }];
        if (Buffer.compare(state.readVersionstamp, seen) < 0) return behind;
        return [
          {
            id: state.readVersionstamp,
            data: { entries: state.entries.flatMap(({ entry }) => entry ?? []) },
          },
        ];
      };
    },
  }),
  watchList: route({
    verb: 'GET',
    path: 'watch-list',
    summary:
      'Streams the first page of a range or an index: the current page, then the latest after any change.',
    method: kvMethods.WatchList,
    query: {
      ...selector,
      limit: input.optional(input.integer(1, limits.livePageEntriesMax)),
      reverse: paging.reverse,
      withPrimaryKey,
      ...tokenQuery,
    },
    rest: 'prefix',
    request: (query) => ({ ...query, prefix: prefixOf(query), withExpiry: true }),
    output: page,
    events: (head, clock) => {
      const [, position, digest] = pageId.exec(positionOf(head)) ?? [];
      const seen = lastEventId(head, position) ?? noId;
      const isStale = trackStaleness(clock);
      let known = digest;
      return ({ page: data, keepAlive }) => {
        if (data === undefined) return isStale(keepAlive?.stalenessMs) ? cutOff : [{ id: noId }];
        if (Buffer.compare(data.readVersionstamp, seen) < 0) return behind;
        const digits = data.digest.slice(0, idDigestDigits);
        const id = Buffer.from(hexOf(data.readVersionstamp).padStart(20, '0') + digits, 'hex');
        const isRepeated = digits === known;
        known = undefined;
        return [isRepeated ? { id } : { id, data }];
      };
    },
  }),
  changes: route({
    verb: 'GET',
    path: 'changes',
    summary:
      'Streams every commit that changes the range, in order, from a versionstamp, from a time or from now.',
    method: kvMethods.Changes,
    query: {
      ...selector,
      since: input.optional(input.versionstamp),
      sinceMs: input.optional(input.milliseconds(0)),
      ...tokenQuery,
    },
    rest: 'prefix',
    request: (query, _, head) => ({
      ...query,
      prefix: prefixOf(query),
      since: lastEventId(head) ?? query.since,
      sinceMs: lastEventId(head) ? undefined : query.sinceMs,
      rangeDeletes: true,
    }),
    output: output.object({
      versionstamp: output.hex,
      time: output.optional(output.time),
      deletedRanges: output.list(deletedRange),
      changes: output.list(change),
    }),
    events: (head, clock, { sinceMs }) => {
      const isStale = trackStaleness(clock);
      let awaitsTime = sinceMs !== undefined && lastEventId(head) === undefined;
      return ({ commits, progress, resync }) => {
        if (awaitsTime && resync?.oldestMs !== undefined) return tooEarly(resync.oldestMs);
        // Behind a relay, a node of release 0.6.0 ignores the time and starts now.
        if (awaitsTime && !progress?.retained) return olderOwner;
        awaitsTime = false;
        if (commits) {
          return commits.commits.map(({ versionstamp, timeMs: time, deletedRanges, changes }) => ({
            id: versionstamp,
            data: { versionstamp, time, deletedRanges, changes },
          }));
        }
        if (progress)
          return isStale(progress.stalenessMs) ? cutOff : [{ id: progress.readVersionstamp }];
        const reason =
          resyncReasons[resync?.reason ?? 0] ?? 'This node no longer has these changes';
        return new Failure(
          410,
          'RESYNC',
          `${reason}. List the range again, and continue since the readVersionstamp of its first page.`,
        );
      };
    },
  }),
};

function tooEarly(oldestMs: number): Failure {
  const message = `This node's changes begin at ${formatTime(oldestMs)}. Pass sinceMs=${oldestMs} or later, or try another node.`;
  return new Failure(410, 'RESYNC', message, { oldestMs });
}

function lastEventId(head: HttpHead, id = positionOf(head)): Uint8Array | undefined {
  return id ? input.versionstamp.fromQuery?.([id], 'Last-Event-ID') : undefined;
}

/** A client of events does not move by itself, so keep-alives would hold it on a node that is cut off. */
function trackStaleness(clock: Clock): (stalenessMs: number | undefined) => boolean {
  let confirmedAtMs: number = clock.monotonic();
  return (stalenessMs = Infinity) => {
    const nowMs = clock.monotonic();
    confirmedAtMs = Math.max(confirmedAtMs, nowMs - stalenessMs);
    return nowMs - confirmedAtMs >= staleWatchMsMax;
  };
}
