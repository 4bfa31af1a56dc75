/** Reads several rows of the table at once. types.ts lists the routes. */
import { Hono } from 'hono';
import type { Context } from 'hono';
import * as v from 'valibot';
import { checksMax } from '../../../../api/index.ts';
import { keyToJson, valueToJsonWithReferences } from '../../../../api/tagged-json/index.ts';
import type { KvorumClient } from '../../../../client/core/index.ts';
import { ApiError, describeFailure } from '../errors.ts';
import { readBody } from '../input.ts';
import { filtersMax } from '../search/types.ts';
import { previewEntry, readEntries } from './entries.ts';
import type { Stored } from './entries.ts';
import { partsOf, readKey } from './keys.ts';

const readingBody = v.object({
  keys: v.pipe(v.array(v.string()), v.maxLength(checksMax, `must have at most ${checksMax} keys`)),
  fields: v.optional(v.pipe(v.array(v.string()), v.maxLength(filtersMax + 1)), []),
});

export function selectionRoutes(kvOf: (c: Context) => KvorumClient): Hono {
  /** These routes are POST only because the keys may not fit in an address, so they fail as reads do. */
  const read = async (
    c: Context,
    keys: readonly string[],
  ): Promise<readonly (Stored | undefined)[]> =>
    await readEntries(kvOf(c), keys.map(readKey)).catch((error: unknown) => {
      const { status, body } = describeFailure(error, { isWrite: false });
      throw new ApiError(status, body.error.code, body.error.message);
    });
  return new Hono()
    .post('/preview', async (c) => {
      const { keys, fields } = await readBody(c, readingBody);
      const entries = await read(c, keys);
      return c.json(entries.map((stored) => (stored ? previewEntry(stored, fields) : null)));
    })
    .post('/text', async (c) => {
      const entries = await read(c, (await readBody(c, readingBody)).keys);
      const lines = entries
        .filter((stored) => stored !== undefined)
        .map(({ key, value }) =>
          JSON.stringify({ key: keyToJson(partsOf(key)), value: valueToJsonWithReferences(value) }),
        );
      return c.json(`${lines.join('\n')}\n`);
    });
}
