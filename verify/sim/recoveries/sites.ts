/** The machines of the groups, and what an operator does with their disks. */
import { invariant } from '../../../base/invariant.ts';
import type { Random } from '../../../base/random.ts';
import type { RestoredState } from '../../../storage/backup/restore/index.ts';
import type { KvStateMachine } from '../../../storage/index.ts';
import { SimDisk, type DiskImage } from '../disk/sim-disk.ts';
import { restoreState } from '../groups/replay.ts';
import type { GroupSimulation } from '../groups/simulation.ts';
import { nameOfGroup } from '../groups/world.ts';
import type { NodeProcess } from '../node/node-process.ts';
import { restorableFrom } from '../oracle/backup-checker.ts';
import { pick } from '../seeded-random.ts';
import { clientClock } from '../workload/client-channel.ts';
import type { Host } from '../world/host.ts';
import { seedFrom } from './restore.ts';

/** One Raft cluster that is or was a group. A restore gives the group another site. */
export type Site = {
  readonly group: number;
  hosts: readonly Host[];
  /** A `lost` site is `former` once its replacement or removal is acknowledged, and `told` once it must have learned that. */
  status: 'current' | 'lost' | 'former' | 'told';
  /** The node that has applied the most. Its state stays readable after a crash. */
  latest?: { readonly host: Host; readonly state: KvStateMachine; readonly index: number };
  /** The time to which the site has gone back, until the next audit. */
  rewoundTo: number;
  clusterId?: string;
  /** By state hash: the time to which a restore of that state goes back. */
  readonly states: Map<string | undefined, number>;
};

/** The disks of a whole site, copied while its nodes were stopped, or the replay of its backup. */
export type Copy = {
  readonly site: Site;
  readonly at: number;
  readonly latest: NonNullable<Site['latest']>;
  readonly images: ReadonlyMap<Host, DiskImage>;
};

export function nameOfSite({ group, hosts }: Site): string {
  return `${nameOfGroup(group)} on ${hosts.map(({ name }) => name).join(' ')}`;
}

export class Sites {
  readonly all: Site[];
  readonly #world: GroupSimulation;

  constructor(world: GroupSimulation) {
    this.#world = world;
    this.all = world.cluster.groups.map((hosts, group) => newSite(group, hosts));
  }

  get current(): readonly Site[] {
    return this.all.filter(({ status }) => status === 'current');
  }

  get first(): Site {
    const site = this.current.find(({ group }) => group === 0);
    invariant(site !== undefined, 'the first group is never removed');
    return site;
  }

  siteOf(host: Host): Site | undefined {
    return this.all.find(({ hosts }) => hosts.includes(host));
  }

  leaderOf({ hosts }: Site): NodeProcess | undefined {
    return hosts
      .map(({ number }) => this.#world.cluster.processOn(number))
      .find((process) => process?.leadership().role === 'leader');
  }

  powerOff({ hosts }: Site): void {
    for (const host of hosts) this.#world.cluster.retire(host);
  }

  powerOn({ hosts }: Site): void {
    for (const host of hosts) this.#world.cluster.commission(host);
  }

  /** Leaves the site off. */
  copy(site: Site): Copy {
    const { latest, hosts, rewoundTo } = site;
    invariant(latest !== undefined, 'a site has applied an entry before it is copied');
    this.powerOff(site);
    const at = Math.min(this.#world.cluster.scheduler.now, rewoundTo);
    return { site, at, latest, images: new Map(hosts.map((host) => [host, host.disk.image()])) };
  }

  /** Replays the newest history up to its end or a random entry. Returns undefined if that gives no usable state. */
  async replay(
    site: Site,
    random: Random,
  ): Promise<(Copy & { readonly restored: RestoredState }) | undefined> {
    const { cluster, findings, count } = this.#world;
    const objects = [...cluster.backupStore.folderOf(site.clusterId ?? '').objects.values()];
    const indexes = [...restorableFrom(objects)];
    const [host] = site.hosts;
    if (indexes.length === 0 || host === undefined) return undefined;
    const index = pick(random, [Math.max(...indexes), pick(random, indexes)]);
    const disk = new SimDisk(0);
    const restored = await restoreState(objects, index, clientClock(cluster.scheduler), disk);
    const state = restored.machine;
    const at = site.states.get(state.hashAt(state.lastApplied));
    findings.require(
      at !== undefined,
      'replay',
      () => `${nameOfSite(site)} never had the state of its backup at entry ${index}`,
    );
    count('backups replayed');
    // `group reconnect` refuses a first group from before the other groups, and advises a later point.
    if (state.catalog.directory.groups.size <= 1) return undefined;
    return {
      site,
      at: Math.min(at ?? 0, site.rewoundTo),
      latest: { host, state, index },
      images: new Map([[host, disk.image()]]),
      restored,
    };
  }

  putBack({ site, at, latest, images }: Copy): void {
    this.powerOff(site);
    this.#endRaftChecks(site);
    for (const [host, image] of images) {
      this.#world.cluster.backupStore.abandon(host);
      host.disk.putImage(image);
    }
    site.latest = latest;
    site.rewoundTo = at;
    this.powerOn(site);
  }

  /** Replaces `lost` with one node, on a spare machine or else on the first of its own. */
  async restore(lost: Site, { latest, images, at }: Copy, isInPlace: boolean): Promise<void> {
    const { allHosts, hosts, scheduler } = this.#world.cluster;
    const host = (isInPlace ? undefined : allHosts[hosts.length]) ?? lost.hosts[0];
    const image = images.get(latest.host);
    invariant(host !== undefined && image !== undefined, 'a current site has a machine');
    if (lost.hosts.includes(host)) this.#endRaftChecks(lost);
    const clock = { ...clientClock(scheduler), wall: () => host.clock.wall() };
    host.disk.putImage(await seedFrom(image, clock));
    const site = { ...newSite(lost.group, [host]), rewoundTo: at };
    lost.hosts = lost.hosts.filter((each) => each !== host);
    lost.status = 'lost';
    this.all.push(site);
    this.powerOn(site);
  }

  /** Raft's invariants hold only while the disks keep what they have stored. */
  #endRaftChecks({ group }: Site): void {
    this.#world.checkers.delete(group);
  }
}

function newSite(group: number, hosts: readonly Host[]): Site {
  return { group, hosts, status: 'current', rewoundTo: Infinity, states: new Map() };
}
