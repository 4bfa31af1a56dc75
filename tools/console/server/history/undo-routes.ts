/** Runs `kvorum undo`, one process at a time. A write takes its options from its preview, so the two cannot differ. */
import { randomUUID } from 'node:crypto';
import { Hono } from 'hono';
import * as v from 'valibot';
import { keyFromJson, parseJson } from '../../../../api/tagged-json/index.ts';
import { formatTime } from '../../../../base/format.ts';
import { reasonOf } from '../../../../base/errors.ts';
import type { Backend } from '../backend.ts';
import type { CommandCall, CommandResult } from '../command.ts';
import { describePart, partsOf, readPrefix } from '../data/keys.ts';
import { ApiError, invalidRequest } from '../errors.ts';
import { readBody } from '../input.ts';
import { inConsoleWords } from '../wording.ts';
import type { Undo, UndoOutcome, UndoRequest } from './types.ts';

/** The command has written, and has left some keys. It prints its report all the same. */
const leftSomeCode = 4;

const time = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const undoBody: v.GenericSchema<UndoRequest> = v.object({
  prefix: v.string(),
  fromMs: time,
  toMs: time,
  only: v.nullable(v.picklist(['deletes', 'sets'])),
  isPartial: v.boolean(),
});

const key = v.pipe(
  v.array(v.unknown()),
  v.transform((json) => keyFromJson(parseJson(JSON.stringify(json))).map(describePart)),
);
const keys = v.object({
  count: v.number(),
  examples: v.array(v.object({ key, message: v.optional(v.string()) })),
});
const effects = v.object({ restored: keys, reverted: keys, removed: keys });
const report: v.GenericSchema<unknown, UndoOutcome> = v.object({
  database: v.string(),
  commits: v.number(),
  alreadyUndone: v.number(),
  expired: v.number(),
  inside: effects,
  outside: effects,
  left: v.object({ writtenSince: keys, tied: keys, refused: keys, tooLarge: keys }),
});

type Job = Pick<Undo, 'id' | 'db' | 'prefix' | 'request' | 'isPreview'>;

export function undoRoutes(backend: Backend, closing: AbortSignal): Hono {
  let latest: Undo | null = null;
  let stop = new AbortController();
  const start = (job: Job): Undo => {
    if (latest?.state === 'running' && !latest.isPreview)
      throw new ApiError(409, 'CONFLICT', 'another undo is still writing; wait until it ends');
    const { run, source } = backend.cluster().backups;
    stop.abort();
    stop = new AbortController();
    const started: Undo = { ...job, state: 'running' };
    latest = started;
    void run(callOf(job, source), AbortSignal.any([closing, stop.signal])).then((result) => {
      if (latest === started) latest = endOf(job, result);
    });
    return started;
  };
  return new Hono()
    .get('/', (c) => c.json({ undo: latest }))
    .post('/', async (c) => {
      const given = await readBody(c, undoBody);
      const prefix = partsOf(readPrefix(given.prefix)).map(describePart);
      const db = c.req.query('db') ?? backend.defaultDatabase;
      // This checks the name.
      backend.database(db);
      // A span that ends in the future would take in more commits after its preview.
      const request = { ...given, toMs: Math.min(given.toMs, backend.clock.wall()) };
      if (request.fromMs >= request.toMs)
        throw invalidRequest('the span must begin in the past, and before its end');
      // The backup knows nothing of tokens, so the cluster must confirm that this one is an admin's.
      await backend.cluster().catalog.databases({ limit: 1 });
      const job = { id: randomUUID(), db: db ?? null, prefix, request, isPreview: true };
      return c.json(start(job), 202);
    })
    .post('/:id/confirm', (c) => {
      if (latest?.id !== c.req.param('id') || !latest.isPreview || latest.state !== 'done')
        throw new ApiError(409, 'CONFLICT', 'this is not the latest finished preview');
      const { id, db, prefix, request } = latest;
      return c.json(start({ id, db, prefix, request, isPreview: false }), 202);
    })
    .delete('/:id', (c) => {
      if (latest?.id === c.req.param('id') && latest.isPreview) {
        stop.abort();
        latest = null;
      }
      return c.json({});
    });
}

function callOf({ db, prefix, request, isPreview }: Job, source: string | undefined): CommandCall {
  const { fromMs, toMs, only, isPartial } = request;
  const options = [
    `--prefix=${prefix.map(({ segment }) => `${segment}/`).join('')}`,
    `--from=${formatTime(fromMs)}`,
    `--to=${formatTime(toMs)}`,
    only !== null && `--only=${only}`,
    isPartial && '--partial',
    db !== null && `--db=${db}`,
    source !== undefined && `--source=${source}`,
    isPreview ? '--dry-run' : '--yes',
  ].filter((option) => option !== false);
  return { command: ['undo'], options, resultCodes: [leftSomeCode] };
}

function endOf(job: Job, result: CommandResult): Undo {
  if ('message' in result)
    return { ...job, state: 'failed', message: inConsoleWords(result.message) };
  try {
    return { ...job, state: 'done', outcome: v.parse(report, result.json) };
  } catch (error) {
    return { ...job, state: 'failed', message: `the report is unreadable: ${reasonOf(error)}` };
  }
}
