/** The routes of the Backups page. A browser never names a path or a bucket, which the token would not guard. */
import { Hono } from 'hono';
import * as v from 'valibot';
import type { BackupStatus } from '../../../../api/index.ts';
import { backupOf, type ClusterView } from '../../../doctor/index.ts';
import { viewAllGroups } from '../all-groups.ts';
import type { Backend } from '../backend.ts';
import type { CommandResult } from '../command.ts';
import { ApiError } from '../errors.ts';
import { readBody } from '../input.ts';
import { explainFailure, explainRestore, nearestTime } from './refusals.ts';
import type {
  Backups,
  Continuous,
  GroupBackup,
  Restore,
  RestoreRequest,
  RestoreState,
} from './types.ts';

const databaseName = v.pipe(
  v.string(),
  v.trim(),
  v.regex(/^[a-z0-9._-]{1,64}$/, 'must have 1 to 64 of a-z, 0-9, ".", "_" and "-"'),
);
const restoreBody = v.object({
  clusterId: v.pipe(v.string(), v.regex(/^[\da-f-]{1,64}$/, 'is not the id of a cluster')),
  database: databaseName,
  name: databaseName,
  at: v.nullable(v.pipe(v.string(), v.regex(/^[\w:.+-]{1,40}$/, 'is no time or versionstamp'))),
});
const restored = v.object({
  entries: v.number(),
  time: v.string(),
  messages: v.number(),
  schedules: v.number(),
  isHeldBack: v.optional(v.boolean(), false),
  completeUntil: v.exactOptional(v.string()),
});

type Ending = Exclude<RestoreState, { state: 'running' }>;

/** `closing` interrupts a restore, which then leaves no database. */
export function backupRoutes(backend: Backend, closing: AbortSignal): Hono {
  let restore: Restore | null = null;
  /** Requests share it, so that at most one process lists. */
  let listing: Promise<CommandResult> | undefined;
  /** The cluster forgets its target when the backup stops, and what is there can still be restored. */
  let lastSource: string | null = null;
  const find = async (): Promise<Omit<Backups, 'restore'>> => {
    const found = await findBackups(backend);
    lastSource = found.source ?? lastSource;
    return { ...found, source: lastSource };
  };
  const requireSource = async (): Promise<string> => {
    const { source } = await find();
    if (source !== null) return source;
    throw new ApiError(404, 'NOT_FOUND', 'the console knows of no backup');
  };
  const run = async (request: RestoreRequest, source: string): Promise<CommandResult> => {
    const { clusterId, database, name, at } = request;
    const options = [`--cluster=${clusterId}`, `--db=${database}`, `--as=${name}`];
    if (at !== null) options.push(`--at=${at}`);
    const call = { command: ['backup', 'restore'], options, operands: [source] };
    return await backend.cluster().backups.run(call, closing);
  };
  const runNearest = async (request: RestoreRequest, source: string): Promise<Ending> => {
    const result = await run(request, source);
    if ('json' in result || request.at === null) return endOf(request, result);
    const at = nearestTime(result, request.at);
    if (at === undefined) return endOf(request, result);
    const ending = endOf(request, await run({ ...request, at }, source));
    const isShort = ending.state === 'done' && result.reason === 'AFTER_END';
    return isShort ? { ...ending, completeUntil: at } : ending;
  };
  return new Hono()
    .get('/', async (c) => c.json<Backups>({ ...(await find()), restore }))
    .get('/repository', async (c) => {
      const operands = [await requireSource()];
      const call = { command: ['backup', 'list'], options: [], operands };
      listing ??= backend
        .cluster()
        .backups.run(call, closing)
        .finally(() => (listing = undefined));
      const result = await listing;
      if ('json' in result) return c.json(result.json);
      throw new ApiError(502, 'BACKUP_UNREADABLE', explainFailure(result));
    })
    .get('/restore', (c) => c.json(restore))
    .delete('/restore', (c) => {
      if (restore?.state !== 'running') restore = null;
      return c.json({});
    })
    .post('/restore', async (c) => {
      const request = await readBody(c, restoreBody);
      const source = await requireSource();
      if (restore?.state === 'running')
        throw new ApiError(409, 'CONFLICT', `the restore of ${restore.name} is still running`);
      const started = { name: request.name, startedMs: backend.clock.wall() };
      restore = { ...started, state: 'running' };
      void runNearest(request, source).then((ending) => (restore = { ...started, ...ending }));
      return c.json({}, 202);
    });
}

async function findBackups(backend: Backend): Promise<Omit<Backups, 'restore'>> {
  const cluster = backend.cluster();
  // The store knows nothing of tokens, so the cluster must confirm that this one is an admin's.
  await cluster.catalog.databases({ limit: 1 });
  const { view, groups: viewed } = await viewAllGroups(cluster);
  if (view.members.length === 0)
    throw view.refusal ?? new ApiError(503, 'UNAVAILABLE', 'no node reported its status');
  const groups =
    viewed.length === 0
      ? [describeGroup(null, view)]
      : viewed.map((group) => describeGroup(group.name, group.view));
  const running = groups.flatMap((group) => group.continuous ?? []);
  const continuous = running.find(({ problem }) => problem !== null) ?? running[0] ?? null;
  const source = cluster.backups.source ?? continuous?.target ?? lastStartedTarget(view);
  return { source, continuous, groups };
}

/** A node's recent events have the target of a backup that was stopped before the console looked. */
function lastStartedTarget({ members }: ClusterView): string | null {
  const start = members
    .flatMap(({ status }) => status?.details?.events ?? [])
    .filter(({ audit }) => audit?.action === 'backup.start' && audit.outcome === 'done')
    .toSorted((a, b) => a.timeMs - b.timeMs)
    .at(-1);
  const json = start?.audit?.fields.find(({ name }) => name === 'target')?.json;
  // The node shortens a long value, which is then no JSON.
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), v.string()), json);
  return parsed.success ? parsed.output : null;
}

function describeGroup(name: string | null, view: ClusterView): GroupBackup {
  const backup = backupOf(view);
  const continuous = backup === undefined ? null : describeContinuous(backup);
  return { name, hasLeader: view.leader !== undefined, continuous };
}

function describeContinuous(backup: BackupStatus): Continuous {
  const { target, everyMs, keepMs, isEncrypted, restorable, lastFull, problem } = backup;
  return {
    target,
    everyMs,
    keepMs,
    isEncrypted,
    newestMs: restorable?.timeMs ?? null,
    lastFullMs: lastFull?.timeMs ?? null,
    problem: problem?.message ?? null,
  };
}

function endOf(request: RestoreRequest, result: CommandResult): Ending {
  if ('message' in result)
    return {
      state: result.isRefused ? 'failed' : 'unknown',
      message: explainRestore(result, request),
    };
  const parsed = v.safeParse(restored, result.json);
  return parsed.success
    ? { state: 'done', ...parsed.output }
    : { state: 'unknown', message: 'the restore printed no result' };
}
