/** Restores one database from a group's backup into the running cluster, as `kvorum backup restore` does (Z-19, Z-20). */
import { GroupConflictError } from '../../../api/index.ts';
import { loadDatabase } from '../../../storage/backup/restore/index.ts';
import type { KvStateMachine } from '../../../storage/index.ts';
import { logUniform } from '../faults/fault.ts';
import { groupCrash, groupPartition } from '../faults/group-faults.ts';
import { nameOfGroup } from '../groups/world.ts';
import { chance, pick, rotated } from '../seeded-random.ts';
import { clientClock } from '../workload/client-channel.ts';
import { ignoreCallError } from '../workload/single-call.ts';
import type { StepContext } from './context.ts';
import { holds, numberIn, type Database } from './model.ts';

const attemptsMax = 4;
const retryMs = 300;
const laterEntriesMax = 2 ** 32;

type Job = {
  readonly source: Database;
  readonly machine: KvStateMachine;
  readonly copy: Database;
  readonly group: string;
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
  const machine = await findBackup(context, source);
  const plan = machine && (await commands.planRestore(source));
  if (machine === undefined || plan === undefined) return;
  const copy = model.addLoaded(source, machine);
  const job = { source, machine, copy, group: plan.group, faultShare };
  if ((await load(context, job).catch(ignoreCallError)) === undefined) return;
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
): Promise<KvStateMachine | undefined> {
  for (const site of rotated(random, sites.all)) {
    const state = (await sites.replay(site, random))?.latest.state;
    if (holds(state, database, ['owned', 'leaving'])) return state;
  }
  return undefined;
}

async function load(context: StepContext, job: Job): Promise<number> {
  const { commands, world } = context;
  const { scheduler } = world.cluster;
  const { source, machine, copy, group } = job;
  const database = numberIn(machine, source) ?? 0;
  const floor = machine.lastApplied + machine.catalog.slots.offsetOf(database) + laterEntriesMax;
  return await loadDatabase({ machine, database, floor, withResults: true }, copy, {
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
  });
}

/** Hits the first group or the loading group, within the next command. */
function maybeInjectFault({ sites, random, world }: StepContext, { group, faultShare }: Job): void {
  if (!chance(random, faultShare)) return;
  const involved = sites.current.filter(
    (site) => site.group === 0 || nameOfGroup(site.group) === group,
  );
  const [kind, host] = [
    pick(random, [groupCrash, groupPartition]),
    pick(random, pick(random, involved).hosts),
  ];
  world.cluster.scheduler.after(logUniform(random, 0.5, 20), () => world.faults.aim(kind, host));
}
