/** `backup verify --nightly`: restores the newest point of the cluster's backup on a node's host, and records the result. */
import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { BackupStatus, NodeStatus } from '../../api/index.ts';
import { reasonOf } from '../../base/errors.ts';
import { formatBytes, formatTime } from '../../base/format.ts';
import { memoryBudgetBytesMin } from '../../base/memory-budget.ts';
import {
  BackupError,
  findHistories,
  hasCode,
  lacksPieces,
  parseName,
  readRepository,
  verifyArchive,
} from '../../storage/backup/index.ts';
import type { RestorePlan, Store } from '../../storage/backup/index.ts';
import { planGoal, sourceOfPlan } from '../../storage/backup/restore/index.ts';
import type { SourceOptions } from '../../storage/backup/restore/index.ts';
import { backupOf, type RestoreRecord } from '../../tools/doctor/index.ts';
import { checkerOf, expectCheck, saveRecord } from '../alarms/restore-record.ts';
import { findCluster } from '../cluster/status.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';
import { sizeHeap } from '../serve/heap-sizing.ts';
import type { BackupContext } from './context.ts';
import { openSource, readIdentities } from './inputs.ts';
import type { InspectOptions } from './inspect.ts';
import { replayInScratch } from './replay-hash.ts';
import { withPatientReads } from './store-outage.ts';

/** Stays free beyond the room for a second copy of the node's data, below which doctor warns. */
const spareBytes = 1024 * 1024 * 1024;
const roomPollMs = 200;
const failureLengthMax = 1000;

type Job = {
  readonly own: NodeStatus;
  readonly backup: BackupStatus;
  readonly identityFiles: readonly string[];
};
/** Empty after a whole restore. */
type Limit = Pick<RestoreRecord, 'limit' | 'remedy'>;

export async function verifyNightly(
  context: BackupContext,
  source: string | undefined,
  { identity }: InspectOptions,
): Promise<number> {
  const { client, clock, io, options, output } = context;
  if (source !== undefined || options.database !== undefined)
    throw new UsageError("--nightly checks the cluster's whole backup; name no source and no --db");
  const view = await findCluster(context);
  const own = await client.status(options.endpoints[0] ?? '');
  const record = await expectCheck(own, context);
  const [backup, checker] = [backupOf(view), checkerOf(view)];
  const settle = async (text: string, result?: Limit): Promise<number> => {
    const settled = { nodeId: own.nodeId, settledAtMs: clock.wall(), target: backup?.target };
    await saveRecord({ ...settled, ...result }, context);
    const restored = result !== undefined && result.limit === undefined;
    await output.printResult(text, { restored, message: text });
    return exitCodes.done;
  };
  if (backup === undefined) return await settle('nothing to check: continuous backup is off');
  if (checker !== undefined && checker.status?.nodeId !== own.nodeId)
    return await settle(`nothing to check: the host of ${checker.name} does that`);
  // Doctor reports both already. A second finding would outlast the first until the next night.
  if (backup.problem !== undefined || backup.restorable === undefined)
    throw new CommandError(
      `the backup was not checked: ${backup.problem?.message ?? 'no full backup has finished'}`,
      { exitCode: exitCodes.unavailable, code: 'UNAVAILABLE' },
    );
  const variable = io.environment['KVORUM_BACKUP_IDENTITY_FILE'] ?? '';
  const identityFiles = identity ?? (variable === '' ? [] : [variable]);
  const result = await check({ own, backup, identityFiles }, context).catch(
    async (error: unknown) => {
      context.signal.throwIfAborted();
      const failure = reasonOf(error).slice(0, failureLengthMax);
      await saveRecord({ ...record, target: backup.target, failure }, context);
      throw error;
    },
  );
  return await settle(
    result.limit === undefined
      ? `restored the backup in ${backup.target}, up to ${formatTime(backup.restorable.timeMs)}`
      : `checked the backup in ${backup.target} in part: ${result.limit}`,
    result,
  );
}

async function check(job: Job, context: BackupContext): Promise<Limit> {
  const { io, signal } = context;
  const identities = await readIdentities(job.identityFiles, io);
  const source = await openSource(job.backup.target.replace(/\/*$/, '/'), io);
  try {
    const store = withPatientReads(source.store, context, (text) =>
      io.writeError(`warning: ${text}\n`),
    );
    const plan = await planNewest(store, job);
    const objects = [plan.full, ...plan.segments];
    const listed = 'no file is missing, but none was read, because';
    if (identities.length === 0 && objects.some(({ isEncrypted }) => isEncrypted))
      return {
        limit: `${listed} this host has no private key`,
        remedy:
          'Run kvorum backup verify --replay where the key is. Or name a file with the key as KVORUM_BACKUP_IDENTITY_FILE in /etc/kvorum/environment, and run:',
      };
    if (!(await mayRead(store, plan.full.name, signal)))
      return {
        limit: `${listed} this host's credentials may not read them`,
        remedy: 'Run kvorum backup verify --replay elsewhere. Or let them read, and run:',
      };
    const reading = { store, identities, signal };
    const keptBytes = job.own.diskBytes + spareBytes;
    const neededBytes = keptBytes + Math.max(job.own.diskBytes, plan.full.bytes);
    if (freeBytes() >= neededBytes && (await restoreWithin(keptBytes, plan, reading, context)))
      return {};
    for (const { name } of objects) await verifyArchive(store, name, reading);
    return {
      limit: `every byte is intact, but ${tmpdir()} has too little room for a restore, which needs ${formatBytes(neededBytes)} or more`,
      remedy: 'Free some space, and run:',
    };
  } finally {
    source.store.close();
  }
}

/** Throws unless the store has all that the node reported as restorable. */
async function planNewest(store: Store, { own, backup }: Job): Promise<RestorePlan> {
  // The names of a week's segments would take more memory than the restore.
  async function* list(...args: Parameters<Store['list']>): ReturnType<Store['list']> {
    for await (const object of store.list(...args)) {
      const parsed = parseName(object.name);
      const isNeeded =
        parsed?.kind !== 'log' ||
        (parsed.clusterId === own.clusterId && parsed.last.index >= (backup.lastFull?.index ?? 0));
      if (isNeeded) yield object;
    }
  }
  const { objects, starts } = await readRepository({ ...store, list });
  const ownObjects = objects.filter(({ clusterId }) => clusterId === own.clusterId);
  const { plan } = planGoal(findHistories(ownObjects, starts).current.objects, { kind: 'end' });
  if (plan === undefined) throw new BackupError('NOT_FOUND', 'it has no full backup');
  if (lacksPieces(plan.full))
    throw new BackupError('CORRUPTION', `a piece of ${plan.full.name} is missing`);
  const { last } = plan.segments.at(-1) ?? plan.full;
  if (last.index >= (backup.restorable?.index ?? 0)) return plan;
  throw new BackupError('CORRUPTION', `the files after ${formatTime(last.time)} are incomplete`);
}

/** Continuous backup works with credentials that may only put, list and delete. */
async function mayRead(store: Store, name: string, signal: AbortSignal): Promise<boolean> {
  const chunks = store.get(name, signal)[Symbol.asyncIterator]();
  try {
    await chunks.next();
    return true;
  } catch (error) {
    if (hasCode(error, 'PERMISSION_DENIED')) return false;
    throw error;
  } finally {
    await chunks.return?.();
  }
}

/** Returns false if it gave up, so that `keptBytes` stay free. The size of a state is known only once it is built. */
async function restoreWithin(
  keptBytes: number,
  plan: RestorePlan,
  reading: SourceOptions,
  context: BackupContext,
): Promise<boolean> {
  const { clock, io } = context;
  sizeHeap(memoryBudgetBytesMin / 2, io.environment['NODE_OPTIONS'] ?? '');
  const cramped = new AbortController();
  const signal = AbortSignal.any([context.signal, cramped.signal]);
  const watch = (): void => {
    if (freeBytes() < keptBytes) cramped.abort();
    else timer = clock.after(roomPollMs, watch);
  };
  let timer = clock.after(roomPollMs, watch);
  try {
    const source = sourceOfPlan(plan, { ...reading, signal });
    await replayInScratch({ ...context, signal })(source, { kind: 'end' });
    return true;
  } catch (error) {
    if (cramped.signal.aborted) return false;
    throw error;
  } finally {
    timer.cancel();
  }
}

function freeBytes(): number {
  const { bavail, bsize } = statfsSync(tmpdir());
  return bavail * bsize;
}
