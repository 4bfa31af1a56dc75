/** One run with several Raft groups: databases move under load and faults, and after healing everything must settle. */
import { latestClusterVersion, oldestClusterVersion } from '../../../api/model/index.ts';
import { recordKinds } from '../../../storage/index.ts';
import { BookingUsers, hasBookings } from '../bookings/booking-users.ts';
import { hasSavers, Savers } from '../saves/savers.ts';
import { outageMs, replaceMember } from '../faults/group-faults.ts';
import type { BackupChecker } from '../oracle/backup-checker.ts';
import { readWhole } from '../oracle/read-whole.ts';
import type { RunResult } from '../result.ts';
import { between, chance, isWorkloadEnabled, pick, streamOf } from '../seeded-random.ts';
import type { Stage } from '../stage.ts';
import { BackupOperator } from '../workload/backup-operator.ts';
import { hasLiveLists } from '../workload/list-watcher.ts';
import { hasSigningKeys, KeyAdmin } from '../workload/key-admin.ts';
import { hasOrdering } from '../workload/queue-users.ts';
import type { Host } from '../world/host.ts';
import { Ambush } from './ambush.ts';
import { Ledger } from './ledger.ts';
import { Operator } from './operator.ts';
import { drawMovePlan, type GroupPlan } from './plan.ts';
import { GroupSimulation, type GroupRunOptions } from './simulation.ts';
import { Tenant } from './tenant.ts';
import { nameOfGroup } from './world.ts';

/** Between two operations of all clients together. */
const operationMs = 160;
/** The key spaces with data of databases, whatever the table says of moving them. The catalog, in `m`, stays. */
const keySpaces = new Set(
  recordKinds
    .filter(({ owner, prefix }) => owner !== 'none' && !prefix.startsWith('m'))
    .map(({ prefix }) => prefix.charAt(0)),
);

type Options = GroupRunOptions & {
  readonly stage?: Pick<Stage, 'script'> | undefined;
  readonly signingKeys?: boolean;
  readonly ordering?: boolean;
  readonly bookings?: boolean;
  readonly savers?: boolean;
  readonly liveLists?: boolean;
};

export class GroupRun {
  readonly #options: Options;
  readonly #plan: GroupPlan;
  readonly #world: GroupSimulation;
  readonly #ledger: Ledger;
  #tenants: readonly Tenant[] = [];
  readonly #operator: Operator;
  readonly #backups: BackupOperator;
  #bookings: BookingUsers | undefined;
  #savers: Savers | undefined;
  #ambush: Ambush | undefined;

  constructor(options: Options) {
    this.#options = options;
    this.#plan = drawMovePlan(options.seed);
    const world: GroupSimulation = new GroupSimulation(options, this.#plan, {
      onWriteIssued: (host, write) => this.#ambush?.onWriteIssued(host, write),
      onApplied: (host, entries, results) => {
        this.#ledger.onApplied(host, entries, results);
        this.#backupOf(host)?.onApplied(host, entries, world.cluster.processOn(host.number));
      },
      onSnapshotInstalled: (host, index) => this.#backupOf(host)?.excuseUpTo(index),
      onCompacting: (host, index) => {
        if (world.cluster.processOn(host.number)?.isDiskLow ?? host.disk.isFull)
          this.#backupOf(host)?.excuseUpTo(index);
      },
    });
    this.#world = world;
    this.#ledger = new Ledger(world, (step, host) => this.#ambush?.onApplied(step, host));
    this.#backups = new BackupOperator(options.seed, world.cluster, world.findings);
    this.#operator = new Operator(this.#ledger, world);
  }

  async run(): Promise<RunResult> {
    const { cluster, findings } = this.#world;
    if (isWorkloadEnabled(this.#world.seed, 'upgrade'))
      for (const host of cluster.allHosts) cluster.heldBack.set(host, oldestClusterVersion);
    await this.#world.start();
    this.#options.stage?.script?.(cluster);
    await this.#world.finish('the groups do not form a cluster', this.#operator.form(this.#plan));
    if (findings.first === undefined) await this.#runFaults();
    if (findings.first === undefined) await this.#recover();
    if (findings.first === undefined) await this.#audit();
    if (findings.first === undefined) await this.#checkBackups();
    return this.#world.result;
  }

  async #runFaults(): Promise<void> {
    const durationMs = this.#options.seconds * 1000;
    const { ordering = hasOrdering(this.#options.seed) } = this.#options;
    this.#tenants = this.#ledger.models.map((model) => new Tenant(model, this.#world, ordering));
    this.#ambush = new Ambush(this.#world.faults, this.#tenants, this.#world);
    for (const tenant of this.#tenants) tenant.start(operationMs * this.#tenants.length);
    const { seed, bookings = hasBookings(seed) } = this.#options;
    if (this.#options.liveLists ?? hasLiveLists(seed))
      for (const { subscribers } of this.#tenants) this.#world.spawn(subscribers.watchList());
    const booked = pick(streamOf(seed, 'booked database'), this.#ledger.models);
    if (bookings) this.#bookings = new BookingUsers(booked.number, booked.bookings, this.#world);
    this.#bookings?.start();
    if (this.#options.savers ?? hasSavers(seed, bookings))
      this.#savers = new Savers(booked.number, booked.saves, this.#world);
    this.#savers?.start();
    const keyAdmin = new KeyAdmin(booked.number, this.#world);
    if (this.#options.signingKeys ?? hasSigningKeys(seed)) keyAdmin.start();
    this.#world.spawn(this.#operator.keepMoving(durationMs));
    this.#upgradeWithin(durationMs);
    this.#backups.start();
    this.#world.faults.start();
    await this.#world.runFor(durationMs);
    this.#ambush = undefined;
    this.#world.faults.end();
    keyAdmin.stop();
    this.#backups.stop();
    this.#operator.stop();
    this.#bookings?.stop();
    this.#savers?.stop();
    for (const tenant of this.#tenants) tenant.stop();
  }

  #upgradeWithin(durationMs: number): void {
    const { heldBack, scheduler } = this.#world.cluster;
    const random = streamOf(this.#world.seed, 'upgrade times');
    for (const host of heldBack.keys()) {
      // A node that joins later must accept its group's version.
      const delayMs =
        host.number > this.#plan.initialCount ? 0 : between(random, 0, 0.8 * durationMs);
      scheduler.after(delayMs, () => heldBack.delete(host));
    }
  }

  async #recover(): Promise<void> {
    const { seed, cluster, count } = this.#world;
    // The faults that are in effect may last, so that a decision on a timeout would show (Z-5).
    const isUndecided = cluster.hosts.some((host) => this.#statesOn(host).includes('sealed'));
    if (isUndecided && chance(streamOf(seed, 'outage'), 0.5)) await this.#world.runFor(outageMs);
    cluster.heal();
    this.#world.setClocks();
    if (cluster.hasLogRot) await this.#replaceLostMembers();
    await this.#world.until(() => this.#findUnsettled());
    for (const [group, hosts] of cluster.groups.entries()) {
      if (!this.#isRemoved(group)) continue;
      count('groups drained');
      for (const host of hosts) cluster.retire(host);
    }
    await this.#world.until(() => this.#findLagging());
  }

  async #replaceLostMembers(): Promise<void> {
    const { cluster } = this.#world;
    const settle = async (): Promise<void> =>
      await this.#world.until(() =>
        cluster.isSettled ? undefined : 'a membership does not stabilize',
      );
    await settle();
    for (const host of [...cluster.groups.keys()].flatMap((group) => cluster.lostMembers(group))) {
      const text = replaceMember(cluster, host);
      cluster.trace(undefined, () => text);
      await settle();
    }
    for (const host of cluster.hosts)
      if (!cluster.healthyMembers.includes(host)) cluster.retire(host);
  }

  async #checkBackups(): Promise<void> {
    const world = this.#world;
    if (this.#backups.checker?.isOn !== true) return;
    for (const [group, hosts] of world.cluster.groups.entries()) {
      const host = hosts.findLast(({ isAlive }) => isAlive);
      if (host === undefined) continue;
      await this.#backups.checkEnd(async (holds) => {
        await world.until(
          () => (holds() ? undefined : `the backup of ${nameOfGroup(group)} never comes to rest`),
          'backup',
        );
        return holds();
      }, group);
      await world.checkReplay(host);
    }
  }

  #backupOf(host: Host): BackupChecker | undefined {
    return this.#backups.checkers[this.#world.cluster.groupOf(host)];
  }

  /** With every database in one group, the others must be empty. That needs no knowledge of whose a record is. */
  async #audit(): Promise<void> {
    const { seed, cluster, findings } = this.#world;
    const last = cluster.groupOf(pick(streamOf(seed, 'last owner'), cluster.working));
    await this.#world.finish('a move is refused', this.#operator.gather(last));
    await this.#world.until(() => this.#findUnsettled() ?? this.#findLagging());
    cluster.trace(undefined, () => 'the final checks begin');
    await this.#world.finish(
      'a read fails, or an entry does not expire',
      Promise.all(this.#tenants.map(async (tenant) => await tenant.audit())),
    );
    for (const host of cluster.working) {
      // A request that a fault has delayed may have begun another move, whose source keeps its copy for a while.
      await this.#world.until(() => this.#findUnsettled());
      const ownsAny = this.#ledger.models.some(
        ({ number }) => this.#ledger.ownerOf(number) === cluster.groupOf(host),
      );
      if (!ownsAny) await this.#world.finish('a scan hangs', this.#requireEmpty(host));
    }
    if (findings.first === undefined) for (const { calls } of this.#tenants) calls.checkHistory();
  }

  #findUnsettled(): string | undefined {
    const { cluster } = this.#world;
    const ledger = this.#ledger;
    for (const { number } of ledger.models) {
      const location = ledger.directory?.locationOf(number);
      if (location?.target !== undefined || location?.group !== ledger.ownerOf(number))
        return `the move of database ${number} does not end`;
    }
    for (const host of cluster.working) {
      const group = cluster.groupOf(host);
      if (this.#isRemoved(group)) continue;
      if (ledger.directory?.groups.get(group)?.isDraining === true)
        return `the drain of ${nameOfGroup(group)} does not end`;
      if (cluster.processOn(host.number)?.stateMachine.lastApplied !== ledger.lastIndexOf(group))
        return `${host.name} does not catch up`;
      if (ledger.versionOf(group) < latestClusterVersion)
        return `the cluster version of ${nameOfGroup(group)} does not rise`;
      const states = this.#statesOn(host);
      if (
        ledger.models.some(
          ({ number }, at) =>
            states[at] !== (ledger.ownerOf(number) === group ? 'owned' : 'absent'),
        )
      )
        return `the databases on ${host.name} stay ${states.join(', ')}`;
    }
    return undefined;
  }

  #findLagging(): string | undefined {
    for (const { calls, pendingCount, subscribers } of this.#tenants) {
      const lagging = pendingCount > 0 ? 'call' : subscribers.findLagging();
      if (lagging !== undefined) return `a ${lagging} of database ${calls.model.number} hangs`;
    }
    if (this.#savers?.isIdle === false) return 'a save hangs';
    return this.#bookings?.isIdle === false ? 'a transaction hangs' : undefined;
  }

  async #requireEmpty({ name, number }: Host): Promise<void> {
    const { cluster, findings } = this.#world;
    const machine = cluster.processOn(number)?.stateMachine;
    if (machine === undefined) throw new Error(`${name} is down`);
    await readWhole(machine, async (view) => {
      for (const start of keySpaces) {
        const scan = view.scanStored({ start, end: `${start}\xff` });
        for (const { key } of await scan.next({ countMax: 1, bytesMax: Infinity }))
          findings.report(
            'leftovers',
            `${name} owns no database, and stores ${JSON.stringify(key)}`,
          );
        await scan.close();
      }
    });
  }

  #statesOn({ number }: Host): readonly (string | undefined)[] {
    const directory = this.#world.cluster.processOn(number)?.stateMachine.catalog.directory;
    return this.#ledger.models.map((model) => directory?.ownershipOf(model.number).state);
  }

  #isRemoved(group: number): boolean {
    return this.#ledger.directory?.groups.get(group)?.isRemoved === true;
  }
}
