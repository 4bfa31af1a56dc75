/** Restores one database from a group's backup into the running cluster, as `kvorum backup restore` does (Z-19, Z-20). */
import { GroupConflictError } from '../../../api/index.ts';
import {
  canContinue,
  chooseSource,
  loadDatabase,
  LoadLostError,
} from '../../../storage/backup/restore/index.ts';
import type {
  BegunLoad,
  LoadSource,
  RestoredState,
} from '../../../storage/backup/restore/index.ts';
import { logUniform } from '../faults/fault.ts';
import { groupCrash, groupPartition } from '../faults/group-faults.ts';
import { nameOfGroup } from '../groups/world.ts';
import { chance, isWorkloadEnabled, pick, rotated } from '../seeded-random.ts';
import { clientClock } from '../workload/client-channel.ts';
import { ignoreCallError } from '../workload/single-call.ts';
import type { RestorePlan } from './commands.ts';
import type { StepContext } from './context.ts';
import { holds, numberIn, type Database } from './model.ts';

const attemptsMax = 4;
const retryMs = 300;
/** In a run with interrupted restores, the share of a first command's steps at which the command is killed. */
const killShare = 0.3;

type LoadDeps = Parameters<typeof loadDatabase>[2];
type Journal = NonNullable<LoadDeps['journal']>;

type Job = {
  readonly source: Database;
  readonly state: RestoredState;
  readonly copy: Database;
  readonly plan: RestorePlan;
  /** Of the load's steps, this share meets a fault. */
  readonly faultShare: number;
};

/** Replaces the database if it is listed, with or without an owner. A dropped database returns under a new id. */
export async function restoreDatabase(
  context: StepContext,
  source: Database,
  faultShare = 0,
): Promise<void> {
  const { model, commands, clients, world } = context;
  const state = await findBackup(context, source);
  const plan = state && (await commands.planRestore(source));
  if (state === undefined || plan === undefined) return;
  const copy = model.addLoaded(source, state.machine);
  const job = { source, state, copy, plan, faultShare };
  const loading = isWorkloadEnabled(world.seed, 'interrupted restores')
    ? loadWithInterruption(context, job)
    : load(context, job, sourceOf(context, job));
  if ((await loading.catch(ignoreCallError)) === undefined) return;
  world.count('databases loaded');
  const isListed = commands.numberOf(source) !== undefined;
  maybeInjectFault(context, job);
  if (isListed && (await commands.replace(source, copy)) && plan.isLost)
    world.count('lost databases restored');
  await clients.attempt(isListed ? source : copy, 'write');
}

async function findBackup(
  { sites, random }: StepContext,
  database: Database,
): Promise<RestoredState | undefined> {
  for (const site of rotated(random, sites.all)) {
    const state = (await sites.replay(site, random))?.restored;
    if (holds(state?.machine, database, ['owned', 'leaving'])) return state;
  }
  return undefined;
}

/** The command's endpoint is a node of the first group. */
function sourceOf({ sites, world }: StepContext, { source, state, plan }: Job): LoadSource {
  const { clusterId, latest } = sites.first;
  const cluster = latest && {
    clusterId,
    commitIndex: latest.index,
  };
  const clock = clientClock(world.cluster.scheduler);
  return chooseSource(state, numberIn(state.machine, source) ?? 0, { plan, cluster, clock });
}

/** The repeated command may restore another point. Returns undefined if that command would have to begin anew. */
async function loadWithInterruption(context: StepContext, job: Job): Promise<number | undefined> {
  const { commands, random, world } = context;
  const first = sourceOf(context, job);
  const target = { name: job.copy.name, group: job.plan.group };
  const killed = new AbortController();
  const stored: { load?: BegunLoad } = {};
  const store: Journal['store'] = async (mark) => {
    stored.load = await Promise.resolve({ ...mark, ...target, floor: first.floor });
  };
  try {
    return await load(context, job, first, {
      journal: { mark: undefined, store },
      signal: killed.signal,
      onSent: () => chance(random, killShare) && killed.abort(),
    });
  } catch (error) {
    if (error !== killed.signal.reason) throw error;
  }
  const state = chance(random, 0.5) ? await findBackup(context, job.source) : undefined;
  const again = sourceOf(context, { ...job, state: state ?? job.state });
  const mark = stored.load;
  try {
    if (mark === undefined || !canContinue(mark, again, target)) throw new LoadLostError();
    const entries = await load(
      context,
      job,
      { ...again, floor: mark.floor },
      { journal: { mark, store } },
    );
    world.count('loads continued');
    return entries;
  } catch (error) {
    if (!(error instanceof LoadLostError)) throw error;
    await commands.abortLoad(job.copy, target.group);
    return undefined;
  }
}

async function load(
  context: StepContext,
  job: Job,
  source: LoadSource,
  changes: Partial<LoadDeps> = {},
): Promise<number> {
  const { commands, world } = context;
  const { scheduler } = world.cluster;
  const {
    copy,
    plan: { group },
  } = job;
  return await loadDatabase(source, copy, {
    client: {
      loadDatabase: async (step) => {
        maybeInjectFault(context, job);
        for (let attempt = 1; !(await commands.load(copy, step, group)); attempt += 1) {
          if (attempt === attemptsMax) throw new GroupConflictError('the operator gives up');
          await scheduler.sleep(retryMs);
        }
      },
      dropDatabase: async () => void (await commands.abortLoad(copy, group)),
    },
    clock: clientClock(scheduler),
    signal: new AbortController().signal,
    onSent: () => undefined,
    onPublishing: () => undefined,
    ...changes,
  });
}

/** Hits the first group or the loading group, within the next command. */
function maybeInjectFault({ sites, random, world }: StepContext, { plan, faultShare }: Job): void {
  if (!chance(random, faultShare)) return;
  const involved = sites.current.filter(
    (site) => site.group === 0 || nameOfGroup(site.group) === plan.group,
  );
  const [kind, host] = [
    pick(random, [groupCrash, groupPartition]),
    pick(random, pick(random, involved).hosts),
  ];
  world.cluster.scheduler.after(logUniform(random, 0.5, 20), () => world.faults.aim(kind, host));
}
