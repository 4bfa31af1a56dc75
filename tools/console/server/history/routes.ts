/** The history of an entry and of a prefix. types.ts lists the routes. */
import { Hono } from 'hono';
import * as v from 'valibot';
import { hexOf } from '../../../../base/byte-arrays.ts';
import { blobBytesOf, readKeyHistory, readPrefixHistory } from '../../../browse/index.ts';
import type { ChildCounts, KeyChange } from '../../../browse/index.ts';
import type { Backend } from '../backend.ts';
import { describePart, partsOf, readKey, readPrefix } from '../data/keys.ts';
import { sourceOf } from '../data/value-source.ts';
import { describeValue, wholeBounds } from '../data/value-tree.ts';
import { integerParameter, readQuery } from '../input.ts';
import type { EntryChange, KeyChanges, PartCounts, PrefixChanges } from './types.ts';
import { undoRoutes } from './undo-routes.ts';

/** Each comes with its whole value. */
const changesMax = 50;
const yearMs = 366 * 86_400_000;

const keyQuery = v.object({ db: v.optional(v.string()), key: v.string() });
const prefixQuery = v.object({
  db: v.optional(v.string()),
  prefix: v.optional(v.string(), ''),
  lastMs: v.optional(integerParameter(1, yearMs)),
});

/** `closing` interrupts an undo. */
export function historyRoutes(backend: Backend, closing: AbortSignal): Hono {
  const { clock } = backend;
  return new Hono()
    .get('/key', async (c) => {
      const { db, key } = readQuery(c, keyQuery);
      const options = { clock, signal: c.req.raw.signal, limit: changesMax };
      const history = await readKeyHistory(backend.database(db).kv, readKey(key), options);
      const changes = history.changes.map(describeChange).toReversed();
      return c.json<KeyChanges>({ ...history, changes });
    })
    .get('/prefix', async (c) => {
      const { db, prefix: text, lastMs } = readQuery(c, prefixQuery);
      const prefix = readPrefix(text);
      const since =
        lastMs === undefined ? undefined : ({ kind: 'time', time: clock.wall() - lastMs } as const);
      const options = { clock, signal: c.req.raw.signal, since };
      const history = await readPrefixHistory(backend.database(db).kv, prefix, options);
      return c.json<PrefixChanges>({
        ...history,
        prefix: partsOf(prefix).map(describePart),
        minutes: history.minutes.map(({ atMs, children }) => ({
          atMs,
          parts: children.map(describeChild),
        })),
      });
    })
    .route('/undo', undoRoutes(backend, closing));
}

function describeChange({ kind, versionstamp, timeMs, value, expireAtMs }: KeyChange): EntryChange {
  const change = {
    kind,
    versionstamp: hexOf(versionstamp),
    timeMs: timeMs ?? null,
    ...(expireAtMs !== undefined && { expireAtMs }),
  };
  if (value === undefined) return change;
  const blobBytes = blobBytesOf(value);
  if (blobBytes !== undefined) return { ...change, blobBytes };
  const tree = describeValue(value, wholeBounds);
  const source = sourceOf(value, tree);
  return { ...change, value: tree.root, ...('text' in source && source) };
}

function describeChild({ key, ...counts }: ChildCounts): PartCounts {
  const last = key === null ? undefined : partsOf(key).at(-1);
  return { part: last === undefined ? null : describePart(last), ...counts };
}
