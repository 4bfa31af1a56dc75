/** The routes of the Data page. types.ts lists them. */
import { Hono } from 'hono';
import type { Context } from 'hono';
import * as v from 'valibot';
import { checksMax } from '../../../../api/index.ts';
import { askIsReadOnly, type KvorumClient } from '../../../../client/core/index.ts';
import type { Backend } from '../backend.ts';
import { ApiError, invalidRequest } from '../errors.ts';
import { streamEvents } from '../events.ts';
import { readBody, readQuery } from '../input.ts';
import { readSearch } from '../search/request.ts';
import { countStep, searchStep } from '../search/step.ts';
import { noticeChanges } from './changes.ts';
import { download } from './download.ts';
import type { FileName } from './download.ts';
import { findBlob, hasCode, readEntries, viewEntry } from './entries.ts';
import { countKeys, locate, readFolder } from './folders.ts';
import type { Position } from './folders.ts';
import { partsOf, pathOf, readKey, readPrefix } from './keys.ts';
import { selectionRoutes } from './selection-routes.ts';
import { transferRoutes } from './transfer-routes.ts';
import type { Access, Databases, SaveRequest } from './types.ts';
import { deleteEntries, deleteFolder, saveEntry } from './writes.ts';
import { pageRows, searchText } from '../paging.ts';

/** The year 10000. A later time is a mistake. */
const expiryMsMax = Date.UTC(10_000, 0);

const optionalText = v.optional(v.string());
const versionstamp = v.pipe(v.string(), v.regex(/^[0-9a-f]{20}$/, 'must be 20 hex digits'));
const keyQuery = v.object({ key: v.string() });
const folderQuery = v.object({ from: optionalText, before: optionalText, last: optionalText });
const saveBody: v.GenericSchema<SaveRequest> = v.object({
  key: v.string(),
  versionstamp: v.nullable(versionstamp),
  text: optionalText,
  expiry: v.variant('kind', [
    v.object({ kind: v.picklist(['keep', 'never']) }),
    v.object({
      kind: v.picklist(['in', 'at']),
      ms: v.pipe(
        v.number(),
        v.integer(),
        v.minValue(1, 'must be in the future'),
        v.maxValue(expiryMsMax, 'must be before the year 10000'),
      ),
    }),
  ]),
});
const deleteBody = v.object({ key: v.string(), versionstamp });
const deleteManyBody = v.object({
  entries: v.pipe(
    v.array(deleteBody),
    v.maxLength(checksMax, `must have at most ${checksMax} entries`),
  ),
});
const deleteFolderBody = v.object({ prefix: v.string(), all: v.optional(v.boolean()) });

export function dataRoutes(backend: Backend): Hono {
  const { clock } = backend;
  const kvOf = (c: Context): KvorumClient => backend.database(c.req.query('db')).kv;
  /** Asked once, because the rights of a token never change. */
  const accesses = new WeakMap<KvorumClient, Access>();
  return new Hono()
    .get('/databases', async (c) =>
      c.json(
        await listDatabases(
          backend,
          readQuery(c, v.object({ search: v.optional(searchText) })).search,
        ),
      ),
    )
    .get('/access', async (c) => {
      const { kv } = backend.database(c.req.query('db'));
      const access = accesses.get(kv) ?? { isReadOnly: await askIsReadOnly(kv) };
      accesses.set(kv, access);
      return c.json(access);
    })
    .get('/folder', async (c) => {
      const prefix = prefixOf(c);
      return c.json(await readFolder(kvOf(c), prefix, positionOf(c, prefix)));
    })
    .get('/locate', async (c) => c.json(await locate(kvOf(c), c.req.query('text') ?? '')))
    .get('/count', async (c) =>
      c.json(await countKeys(kvOf(c), prefixOf(c), c.req.query('cursor') ?? '')),
    )
    .get('/changes', (c) => {
      const [kv, prefix] = [kvOf(c), prefixOf(c)];
      return streamEvents(c, clock, (signal) => noticeChanges(kv, prefix, { clock, signal }));
    })
    .delete('/folder', async (c) => {
      const { prefix: text, all } = await readBody(c, deleteFolderBody);
      const prefix = readPrefix(text);
      if (prefix.length === 0 && all !== true) {
        throw invalidRequest('the prefix is empty; to delete every entry, set "all" to true');
      }
      await deleteFolder(kvOf(c), prefix);
      return c.json({});
    })
    .get('/entry', async (c) => c.json(await viewEntry(kvOf(c), keyOf(c))))
    .get('/entry/content', async (c) => {
      const key = keyOf(c);
      return await download(c, fileNameOf(key), contentOf(kvOf(c), key));
    })
    .put('/entry', async (c) =>
      c.json(await saveEntry(kvOf(c), await readBody(c, saveBody), clock.wall())),
    )
    .delete('/entry', async (c) => {
      await deleteEntries(kvOf(c), [await readBody(c, deleteBody)]);
      return c.json({});
    })
    .delete('/entries', async (c) => {
      await deleteEntries(kvOf(c), (await readBody(c, deleteManyBody)).entries);
      return c.json({});
    })
    .route('/entries', selectionRoutes(kvOf))
    .get('/search', async (c) => c.json(await searchStep(kvOf(c), readSearch(c))))
    .get('/search/count', async (c) => c.json(await countStep(kvOf(c), readSearch(c))))
    .route('/transfers', transferRoutes(backend));
}

function keyOf(c: Context): Uint8Array {
  return readKey(readQuery(c, keyQuery).key);
}

/** A key that ends in a file's name keeps it. */
function fileNameOf(key: Uint8Array): FileName {
  const last = partsOf(key).at(-1);
  const name = typeof last === 'string' ? (last.split(/[/\\]/).at(-1) ?? '') : '';
  const [, stem = pathOf(key), extension = 'bin'] = /^(.+)\.([a-z0-9]{1,16})$/is.exec(name) ?? [];
  return { stem, extension };
}

function prefixOf(c: Context): Uint8Array {
  return readPrefix(c.req.query('prefix') ?? '');
}

function positionOf(c: Context, prefix: Uint8Array): Position {
  const { from, before, last } = readQuery(c, folderQuery);
  const kind = from === undefined && (before ?? last) !== undefined ? 'before' : 'from';
  const segment = from ?? before;
  if (segment === undefined) return { kind, key: undefined };
  const part = readKey(segment);
  if (partsOf(part).length > 1) throw invalidRequest(`${kind}: must be a single key part`);
  return { kind, key: Buffer.concat([prefix, part]) };
}

async function listDatabases(backend: Backend, search: string | undefined): Promise<Databases> {
  if (backend.target.kind === 'embedded') return { names: [] };
  try {
    const { catalog } = backend.cluster();
    if (search === undefined) return { names: (await catalog.databases()).map(({ name }) => name) };
    const found = await catalog.databases({ search, limit: pageRows + 1 });
    const hasMore = found.length > pageRows;
    const shown = found.slice(0, pageRows);
    // No longer search would find a name that many others contain.
    const exact = search.toLowerCase() || 'default';
    if (hasMore && shown.every(({ name }) => name !== exact))
      shown.unshift(...(await catalog.databasesFrom(exact)).filter(({ name }) => name === exact));
    return {
      names: shown.map(({ name }) => name),
      groups: shown.map(({ group }) => group ?? null),
      hasMore,
    };
  } catch (error) {
    if (hasCode(error, 'PERMISSION_DENIED')) return { names: [] };
    throw error;
  }
}

async function* contentOf(kv: KvorumClient, key: Uint8Array): AsyncGenerator<Uint8Array> {
  const missing = new ApiError(404, 'NOT_FOUND', 'the key has no entry');
  const [stored] = await readEntries(kv, [key]);
  if (stored === undefined) throw missing;
  if ((await findBlob(kv, stored)) === undefined) {
    yield stored.value.bytes;
    return;
  }
  let exists = false;
  for await (const { data } of kv.blobs.read(key)) {
    exists = true;
    yield data;
  }
  if (!exists) throw missing;
}
