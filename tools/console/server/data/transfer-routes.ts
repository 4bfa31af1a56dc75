/** The routes of export and import. types.ts lists them. */
import { randomUUID } from 'node:crypto';
import { Hono } from 'hono';
import type { Context } from 'hono';
import * as v from 'valibot';
import type { Clock, Timer } from '../../../../base/clock.ts';
import { formats, textOptionNames } from '../../../transfer/format.ts';
import type { Database } from '../../../transfer/index.ts';
import type { Backend } from '../backend.ts';
import { ApiError } from '../errors.ts';
import { readBody, readQuery } from '../input.ts';
import { download } from './download.ts';
import { pathOf, readPrefix } from './keys.ts';
import { Transfer } from './transfer.ts';

/** Unfinished ones. Those that have ended make room for others. */
export const transfersMax = 8;
/** A transfer that is not running is forgotten, with its upload, after this long without a request. */
const idleMs = 120_000;
const optionCharactersMax = 16_384;

const exportQuery = v.object({
  prefix: v.optional(v.string(), ''),
  format: v.picklist(['ndjson', 'sqlite', 'csv']),
  separator: v.optional(v.picklist([',', ';'])),
});
const uploadBody = v.object({
  offset: v.number(),
  base64: v.pipe(v.string(), v.regex(/^[a-z0-9+/]*={0,2}$/i, 'is not base64')),
});
const textOption = v.optional(v.pipe(v.string(), v.maxLength(optionCharactersMax)));
const importBody = v.object({
  ifExists: v.picklist(['fail', 'skip', 'overwrite']),
  resumes: v.optional(v.boolean(), false),
  versionstamps: v.optional(v.picklist(['map', 'keep'])),
  fileName: textOption,
  format: v.optional(v.pipe(v.string(), v.trim(), v.toLowerCase(), v.picklist(formats))),
  ...v.entriesFromList(textOptionNames, textOption),
});

export function transferRoutes(backend: Backend): Hono {
  const transfers = new Transfers(backend.clock);
  const transferOf = (c: Context): Transfer => transfers.get(c.req.param('id') ?? '');
  const databaseOf = (c: Context): Database => ({
    ...backend.database(c.req.query('db')),
    close: () => undefined,
  });
  return new Hono()
    .post('/', (c) => c.json({ id: transfers.open(c.get('session').signal) }))
    .get('/:id', (c) => c.json(transferOf(c).status))
    .delete('/:id', (c) => {
      transferOf(c).stop();
      return c.json({});
    })
    .get('/:id/export', async (c) => {
      const { prefix: text, ...file } = readQuery(c, exportQuery);
      const prefix = readPrefix(text);
      const stem = `${c.req.query('db') ?? backend.defaultDatabase ?? 'kvorum'}/${pathOf(prefix)}`;
      const name = { stem, extension: file.format === 'sqlite' ? 'sqlite3' : file.format };
      return await download(c, name, transferOf(c).export(databaseOf(c), prefix, file));
    })
    .post('/:id/upload', async (c) => {
      const { offset, base64 } = await readBody(c, uploadBody);
      await transferOf(c).append(offset, Buffer.from(base64, 'base64'));
      return c.json({});
    })
    .post('/:id/import', async (c) => {
      const { ifExists, resumes, versionstamps, ...text } = await readBody(c, importBody);
      transferOf(c).startImport(databaseOf(c), {
        // A shell would remove the spaces around a template, but a form keeps them.
        text: { ...text, key: text.key?.trim() || undefined },
        ifExists,
        versionstamps,
        restarts: !resumes,
        clock: backend.clock,
      });
      return c.json({});
    });
}

type Kept = { readonly transfer: Transfer; readonly forget: () => void; timer?: Timer };

class Transfers {
  readonly #clock: Clock;
  /** Oldest first. */
  readonly #kept = new Map<string, Kept>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the id of a new transfer, which is stopped when `session` aborts. */
  open(session: AbortSignal): string {
    if (this.#kept.size >= transfersMax) {
      const ended = [...this.#kept.values()].find(({ transfer }) => transfer.hasEnded);
      if (ended === undefined) {
        const problem = `${transfersMax} exports and imports are unfinished; wait for one to end`;
        throw new ApiError(429, 'OVERLOADED', problem);
      }
      ended.forget();
    }
    const id = randomUUID();
    const forget = (): void => {
      session.removeEventListener('abort', forget);
      kept.timer?.cancel();
      kept.transfer.stop();
      this.#kept.delete(id);
    };
    const kept: Kept = { transfer: new Transfer(), forget };
    session.addEventListener('abort', forget);
    this.#kept.set(id, kept);
    this.#renew(kept);
    return id;
  }

  get(id: string): Transfer {
    const kept = this.#kept.get(id);
    if (kept === undefined) throw new ApiError(404, 'NOT_FOUND', 'the transfer is no longer known');
    this.#renew(kept);
    return kept.transfer;
  }

  #renew(kept: Kept): void {
    kept.timer?.cancel();
    kept.timer = this.#clock.after(idleMs, () =>
      kept.transfer.isRunning ? this.#renew(kept) : kept.forget(),
    );
  }
}
