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
import type { Backups, Continuous, GroupBackup, Restore } from './types.ts';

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
});

/** `closing` interrupts a restore, which then leaves no database. */
export function backupRoutes(backend: Backend, closing: AbortSignal): Hono {
  let restore: Restore | null = null;
  /** Requests share it, so that at most one process lists. */
  let listing: Promise<CommandResult> | undefined;
  return new Hono()
    .get('/', async (c) => c.json<Backups>({ ...(await findBackups(backend)), restore }))
    .get('/repository', async (c) => {
      const operands = [await requireSource(backend)];
      const call = { command: ['backup', 'list'], options: [], operands };
      listing ??= backend
        .cluster()
        .backups.run(call, closing)
        .finally(() => (listing = undefined));
      const result = await listing;
      if ('json' in result) return c.json(result.json);
      throw new ApiError(502, 'BACKUP_UNREADABLE', result.message);
    })
    .post('/restore', async (c) => {
      const { clusterId, database, name, at } = await readBody(c, restoreBody);
      const source = await requireSource(backend);
      if (restore?.state === 'running')
        throw new ApiError(409, 'CONFLICT', `the restore of ${restore.name} is still running`);
      const started = { name, startedMs: backend.clock.wall() };
      const options = [`--cluster=${clusterId}`, `--db=${database}`, `--as=${name}`];
      if (at !== null) options.push(`--at=${at}`);
      restore = { ...started, state: 'running' };
      void backend
        .cluster()
        .backups.run({ command: ['backup', 'restore'], options, operands: [source] }, closing)
        .then((result) => (restore = endOf(started, result)));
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
  return { source: cluster.backups.source ?? continuous?.target ?? null, continuous, groups };
}

function describeGroup(name: string | null, view: ClusterView): GroupBackup {
  const backup = backupOf(view);
  const continuous = backup === undefined ? null : describeContinuous(backup);
  return { name, hasLeader: view.leader !== undefined, continuous };
}

async function requireSource(backend: Backend): Promise<string> {
  const { source } = await findBackups(backend);
  if (source !== null) return source;
  throw new ApiError(404, 'NOT_FOUND', 'continuous backup is off, and there is no --backup-source');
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

function endOf(started: Pick<Restore, 'name' | 'startedMs'>, result: CommandResult): Restore {
  if ('message' in result)
    return { ...started, state: result.isRefused ? 'failed' : 'unknown', message: result.message };
  const parsed = v.safeParse(restored, result.json);
  return parsed.success
    ? { ...started, state: 'done', ...parsed.output }
    : { ...started, state: 'unknown', message: 'the restore printed no result' };
}
