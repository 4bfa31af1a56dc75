/** What an operator does. Any step may follow any other, also before an earlier one was repaired. */
import { diskFaults } from '../faults/disk-faults.ts';
import { groupCrash, groupPartition } from '../faults/group-faults.ts';
import { bothWays } from '../faults/network-faults.ts';
import {
  chance,
  exponential,
  isWorkloadEnabled,
  pick,
  rotated,
  streamOf,
} from '../seeded-random.ts';
import type { StepContext } from './context.ts';
import { holds, type Database } from './model.ts';
import { restoreDatabase } from './restore-database.ts';
import { nameOfSite, type Copy, type Site } from './sites.ts';

export type Step = { readonly weight: number; readonly take: (context: StepContext) => unknown };

const loadFaultShare = 0.2;
/** A second, a minute, a day and ten years. */
const clockErrorsMs = [1000, 60_000, 86_400_000, 315_360_000_000];
/** A node gets over these by itself. */
const diskErrors = diskFaults.filter(({ name }) =>
  ['sync-error', 'write-error', 'short-write'].includes(name),
);

const steps: readonly Step[] = [
  { weight: 4, take: create },
  { weight: 2, take: async (it) => await it.commands.createToken(pickDatabase(it)) },
  { weight: 6, take: move },
  { weight: 1, take: drop },
  { weight: 1, take: replace },
  { weight: 2, take: (it) => takeCopies(it, pickSites(it)) },
  { weight: 2, take: putBack },
  { weight: 1.5, take: restore },
  { weight: 0.5, take: remove },
  { weight: 3, take: bootOldSite },
  { weight: 1, take: async ({ commands }) => await commands.reconnect() },
  { weight: 1, take: async ({ commands }) => await commands.forceOwnerless() },
  { weight: 2, take: takeCopy },
  {
    weight: 2,
    take: async (it) =>
      await restoreDatabase(it, pick(it.random, it.model.databases), loadFaultShare),
  },
  { weight: 2, take: injectFault },
];

export function hasBackups(seed: number): boolean {
  return chance(streamOf(seed, 'recovery backups'), 0.6);
}

export function hasWrongClocks(seed: number): boolean {
  return isWorkloadEnabled(seed, 'wrong clocks');
}

/** Each run favors a few steps, so that rare sequences of those steps occur. */
export function drawSteps(seed: number): readonly Step[] {
  const random = streamOf(seed, 'recovery weights');
  const all = hasWrongClocks(seed) ? [...steps, { weight: 4, take: bootWithWrongClocks }] : steps;
  return all.map(({ weight, take }) => ({ take, weight: weight * pick(random, [0.3, 1, 3]) }));
}

export function listedDatabases({ model, commands }: StepContext): readonly Database[] {
  return model.databases.filter((database) => commands.numberOf(database) !== undefined);
}

export function takeCopies(context: StepContext, chosen: readonly Site[]): void {
  const { sites, copies } = context;
  for (const site of chosen) {
    trace(context, `copies the disks of ${nameOfSite(site)}`);
    copies.push(sites.copy(site));
    sites.powerOn(site);
  }
}

/** Returns the database, with a token and a first write, unless its creation fails. */
export async function create(
  context: StepContext,
  group = pickSite(context).group,
): Promise<Database | undefined> {
  const { model, commands, clients, world } = context;
  const gone = model.databases.findLast((each) => commands.numberOf(each) === undefined);
  const database = model.addDatabase();
  // A pending call by that name would rightly reach the new database.
  if (gone !== undefined && clients.pendingCount === 0 && chance(context.random, 0.5))
    database.sharedName = gone.sharedName ??= gone.name;
  if (!(await commands.create(database, group))) return undefined;
  world.count('databases created');
  await commands.createToken(database);
  await clients.attempt(database, 'write');
  return database;
}

/** A database that moves on and on leaves different copies in several groups. */
async function move(context: StepContext): Promise<void> {
  const { commands, clients, world, random, sites } = context;
  const database = pickDatabase(context);
  for (const site of rotated(random, sites.current).slice(0, pick(random, [1, 2, 3]))) {
    if (!(await commands.move(database, site))) return;
    await clients.attempt(database, 'write');
    await world.cluster.scheduler.sleep(exponential(random, 30));
  }
}

async function takeCopy(context: StepContext): Promise<void> {
  const { sites, model, commands, clients, world, random } = context;
  const kept = listedDatabases(context).flatMap((database) =>
    sites.current
      .filter(({ latest }) => holds(latest?.state, database, ['departed']))
      .map((site) => ({ database, site })),
  );
  if (kept.length === 0) return;
  const { database, site } = pick(random, kept);
  database.taken = model
    .keptBy(site, database)
    .filter((it) => database.taken?.includes(it) ?? true);
  database.wasSetBack = true;
  if (await commands.move(database, site, '--take-copy')) world.count('copies taken');
  await clients.attempt(database, 'write');
}

/** The site begins a term with the wrong time, and keeps the traces in its log after its clocks are right again. */
async function bootWithWrongClocks(context: StepContext): Promise<void> {
  const { sites, clients, world, random } = context;
  const site = pickSite(context);
  const errorMs = pick(random, [-1, 1]) * pick(random, clockErrorsMs);
  trace(context, `boots ${nameOfSite(site)} with clocks that are off by ${errorMs} ms`);
  sites.powerOff(site);
  for (const host of site.hosts) host.wallOffsetMs += errorMs;
  sites.powerOn(site);
  await world.cluster.scheduler.sleep(site.hosts.length * 400);
  await clients.attempt(pickDatabase(context), 'write');
  for (const host of site.hosts) host.wallOffsetMs -= errorMs;
  takeCopies(context, [site]);
  world.count('wrong clocks');
}

async function drop(context: StepContext): Promise<void> {
  const database = pickDatabase(context);
  if (database.id !== '' && (await context.commands.drop(database)))
    context.world.count('databases dropped');
}

async function replace(context: StepContext): Promise<void> {
  const { commands, world } = context;
  const database = pickDatabase(context);
  const copy = await create(context, commands.locationOf(database)?.group);
  if (copy !== undefined && (await commands.replace(database, copy)))
    world.count('databases replaced');
}

function putBack(context: StepContext): void {
  const { sites, copies, world, random } = context;
  for (const site of pickSites(context)) {
    const own = copies.filter((copy) => copy.site === site);
    if (own.length === 0) continue;
    const copy = pick(random, own.slice(-2));
    trace(context, `puts ${nameOfSite(site)} back to ${timeOf(copy)}`);
    lose(context, site, copy);
    sites.putBack(copy);
    maybeCutOff(context, site);
    world.count('copies put back');
  }
}

/** A restore begins with the backup or an earlier copy, and a recovery with the disks as they are. */
async function restore(context: StepContext): Promise<void> {
  const { sites, copies, world, random, commands } = context;
  const chosen = pickSites(context);
  const isRecovery = chance(random, 0.3);
  for (const site of chosen) sites.powerOff(site);
  for (const site of chosen) {
    const own = copies.filter((copy) => copy.site.group === site.group);
    const copy = isRecovery
      ? sites.copy(site)
      : ((await sites.replay(site, random)) ?? pick(random, own.slice(-2)));
    trace(context, `loses ${nameOfSite(site)}, and restores it to ${timeOf(copy)}`);
    lose(context, site, copy);
    await sites.restore(site, copy, chance(random, 0.3));
    world.count(isRecovery ? 'groups recovered' : 'groups restored');
  }
  while (sites.current.some(({ latest }) => latest === undefined))
    await world.cluster.scheduler.sleep(100);
  if (chance(random, 0.7)) await commands.reconnect();
}

async function remove(context: StepContext): Promise<void> {
  const site = pickSite(context);
  if (site.group === 0) return;
  trace(context, `gives up ${nameOfSite(site)}`);
  lose(context, site, undefined);
  site.status = 'lost';
  context.world.count('groups removed by force');
  if (await context.commands.removeLost()) await restoreOwnerless(context, loadFaultShare);
}

export async function restoreOwnerless(context: StepContext, faultShare = 0): Promise<void> {
  for (const database of await context.commands.listOwnerless())
    if (chance(context.random, 0.5)) await restoreDatabase(context, database, faultShare);
}

export function bootOldSite(context: StepContext, mayCutOff = true): void {
  const { sites, random, world } = context;
  const old = sites.all.filter(
    ({ status, hosts }) =>
      (status === 'former' || status === 'told') && hosts[0]?.isAlive === false,
  );
  if (old.length === 0) return;
  const site = pick(random, old);
  trace(context, `boots the old ${nameOfSite(site)}`);
  sites.powerOn(site);
  if (mayCutOff) maybeCutOff(context, site);
  world.count('old groups booted');
}

/** Otherwise the site would learn at once that it is stale. The repair ends the partition. */
function maybeCutOff(context: StepContext, site: Site): void {
  const { sites, random, world } = context;
  if (!chance(random, 0.4)) return;
  for (const other of sites.all.filter((each) => each !== site && chance(random, 0.8))) {
    trace(context, `cuts ${nameOfSite(site)} off from ${nameOfSite(other)}`);
    const links = site.hosts.flatMap((a) =>
      other.hosts.flatMap((b) => bothWays(a.number, b.number)),
    );
    for (const link of links) world.cluster.network.block(...link);
  }
}

function injectFault({ world, random }: StepContext): void {
  world.faults.aim(
    pick(random, [groupCrash, groupPartition, pick(random, diskErrors)]),
    pick(random, world.cluster.working),
  );
}

function lose({ sites, model }: StepContext, site: Site, copy: Copy | undefined): void {
  sites.powerOff(site);
  model.announceLoss(
    site,
    copy,
    sites.current.filter((each) => each !== site),
  );
}

function pickDatabase(context: StepContext): Database {
  return pick(context.random, listedDatabases(context));
}

function pickSite({ random, sites }: StepContext): Site {
  return pick(random, sites.current);
}

function pickSites(context: StepContext): readonly Site[] {
  return chance(context.random, 0.25) ? context.sites.current : [pickSite(context)];
}

function timeOf({ at }: Copy): string {
  return `${(at / 1000).toFixed(3)} s`;
}

function trace({ world }: StepContext, text: string): void {
  world.cluster.trace(undefined, () => `operator: ${text}`);
}
