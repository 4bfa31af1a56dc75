/** Watches and change feeds as server-sent events. The id of an event is the versionstamp to resume from. */
import { kvMethods } from '../../../api/index.ts';
import { selectorOfRange } from '../../../api/model/index.ts';
import type { Clock } from '../../../base/clock.ts';
import * as wire from '../../../protos/gen/kv.ts';
import type { HttpHead } from '../../http/http-port.ts';
import { staleWatchMsMax } from '../../kvconnect/limits.ts';
import { positionOf } from '../event-source.ts';
import { Failure } from '../failure.ts';
import * as input from '../inputs.ts';
import * as output from '../outputs.ts';
import { route } from '../route.ts';
import { entries, prefixOf, selector, withPrimaryKey } from './reads.ts';

const noId = new Uint8Array();
const cutOff = new Failure(503, 'TOO_STALE', 'This node may be missing changes; try another.');
const behind = new Failure(
  503,
  'TOO_STALE',
  'This node has not reached the Last-Event-ID; try another, or leave it out.',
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
  changes: route({
    verb: 'GET',
    path: 'changes',
    summary:
      'Streams every commit that changes the range, in order, from a versionstamp or from now.',
    method: kvMethods.Changes,
    query: { ...selector, since: input.optional(input.versionstamp), ...tokenQuery },
    rest: 'prefix',
    request: (query, _, head) => ({
      ...query,
      prefix: prefixOf(query),
      since: lastEventId(head) ?? query.since,
      rangeDeletes: true,
    }),
    output: output.object({
      versionstamp: output.hex,
      deletedRanges: output.list(deletedRange),
      changes: output.list(change),
    }),
    events: (_, clock) => {
      const isStale = trackStaleness(clock);
      return ({ commits, progress, resync }) => {
        if (commits) return commits.commits.map((data) => ({ id: data.versionstamp, data }));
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

function lastEventId(head: HttpHead): Uint8Array | undefined {
  const id = positionOf(head);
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
