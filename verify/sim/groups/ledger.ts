/** Follows the logs of all groups, in the order in which their entries are first applied, and checks who owns what. */
import type { Entry } from '../../../raft/index.ts';
import type { Applied, DirectoryReads, KvStateMachine } from '../../../storage/index.ts';
import { clusterIdOf } from '../bootstrap.ts';
import { restorableFrom } from '../oracle/backup-checker.ts';
import type { Host } from '../world/host.ts';
import { DatabaseModel, indexOf } from './model.ts';
import { commandOf, stepOf, type Step } from './steps.ts';
import { nameOfGroup, type World } from './world.ts';

type GroupLog = {
  readonly group: number;
  readonly hashes: Map<number, string | undefined>;
  lastIndex: number;
  nowMs: number;
  clusterVersion?: number;
  hasBackup?: true;
  /** Of the node that has applied the most. */
  catalog?: KvStateMachine['catalog'];
};

/** A seal or an activation, and its place in a log. */
type Handover = {
  readonly database: number;
  readonly epoch: number;
  readonly group: number;
  readonly index: number;
};

export class Ledger {
  readonly models: DatabaseModel[] = [];
  readonly #world: World;
  readonly #logs: readonly GroupLog[];
  /** By database, from the steps alone. Undefined while it is sealed. */
  readonly #owners = new Map<number, number | undefined>();
  /** By database: the last epoch that a target has aborted. */
  readonly #aborted = new Map<number, number>();
  /** By database: the source, and the term of its `leave`, until the attempt ends. */
  readonly #leaving = new Map<number, { readonly group: number; readonly term: number }>();
  /** Only those of groups with continuous backup. */
  readonly #seals: Handover[] = [];
  readonly #activations: Handover[] = [];
  readonly #onStep: (step: Step, host: Host) => void;

  constructor(world: World, onStep: (step: Step, host: Host) => void) {
    const { groups } = world.cluster;
    this.#world = world;
    this.#onStep = onStep;
    this.#add(0, 0);
    this.#logs = groups.map((_, group) => ({ group, hashes: new Map(), lastIndex: 0, nowMs: 0 }));
  }

  /** The newest state of the first group's directory. */
  get directory(): DirectoryReads | undefined {
    return this.#logs[0]?.catalog?.directory;
  }

  /** The product chooses the database's number. */
  onCreated(id: string, group: number): void {
    const database = this.#logs[0]?.catalog?.findById(id);
    if (database === undefined) throw new Error(`the first group does not list ${id}`);
    this.#add(database.number, group);
  }

  ownerOf(database: number): number | undefined {
    return this.#owners.get(database);
  }

  versionOf(group: number): number {
    return this.#logs[group]?.clusterVersion ?? 0;
  }

  lastIndexOf(group: number): number {
    return this.#logs[group]?.lastIndex ?? 0;
  }

  onApplied(host: Host, entries: readonly Entry[], results: readonly Applied[]): void {
    const { cluster, findings } = this.#world;
    const log = this.#logs[cluster.groupOf(host)];
    const machine = cluster.processOn(host.number)?.stateMachine;
    if (log === undefined) return;
    for (const [position, entry] of entries.entries()) {
      const { index } = entry;
      const hash = machine?.hashAt(index);
      const known = log.hashes.get(index) ?? hash;
      log.hashes.set(index, known);
      if (hash !== undefined && hash !== known)
        findings.report('state hash', `${host.name} differs from its group at ${index}`);
      if (index <= log.lastIndex) continue;
      log.lastIndex = index;
      log.nowMs = Math.max(log.nowMs, entry.stampedAt);
      if (machine !== undefined) log.catalog = machine.catalog;
      this.#follow(log, host, entry, results[position]?.result);
    }
    if (machine?.lastApplied !== log.lastIndex) return;
    log.clusterVersion = machine.clusterVersion;
    // Until it is added, each cluster has a version and a default database of its own.
    if (machine.catalog.directory.identity === undefined) return;
    findings.require(
      log.clusterVersion <= this.versionOf(0),
      'Z-18',
      () =>
        `${nameOfGroup(log.group)} has cluster version ${log.clusterVersion}, and g1 only ${this.versionOf(0)}`,
    );
    this.#checkServed(host, machine.catalog);
  }

  #add(database: number, group: number): void {
    this.models.push(new DatabaseModel(database, this.#world));
    this.#owners.set(database, group);
  }

  #modelOf(database: number): DatabaseModel | undefined {
    return this.models.find(({ number }) => number === database);
  }

  #follow(log: GroupLog, host: Host, entry: Entry, result: Applied['result']): void {
    const { group, nowMs } = log;
    const command = commandOf(entry);
    const step = stepOf(command);
    const outcome = result?.kind === 'catalog' ? result.outcome : result?.kind;
    this.#world.cluster.trace(host, () => {
      const what = step
        ? `${step.name} of database ${step.database}, epoch ${step.epoch}`
        : (command ?? entry).kind;
      return `${nameOfGroup(group)} applies ${entry.index}, ${what}: ${outcome ?? 'done'}`;
    });
    if (outcome === 'backupSet') log.hasBackup = true;
    if (step !== undefined && outcome === 'done') {
      this.#followStep(step, log);
      this.#countAttempt(step, group, entry.term);
      this.#checkBackedUp(step, log);
      this.#onStep(step, host);
    }
    for (const model of this.models) {
      if (this.#owners.get(model.number) === group) model.nowMs = nowMs;
      model.bookings.advance(model.nowMs);
    }
    if (command?.kind !== 'atomic' || result?.kind !== 'committed') return;
    const model = this.#modelOf(command.database);
    model?.require(
      this.#owners.get(model.number) === group,
      'Z-1',
      `${nameOfGroup(group)} commits a write, and is not the owner`,
    );
    model?.onCommitted(command, indexOf(result.versionstamp), group);
  }

  #followStep({ name, database, epoch }: Step, { group, nowMs }: GroupLog): void {
    const [model, owner] = [this.#modelOf(database), this.#owners.get(database)];
    if (model === undefined) return;
    this.#world.count(`${name} applied`);
    model.require(
      name !== 'claim' && name !== 'surrender',
      'Z-5',
      `a ${name}, although no group was lost`,
    );
    if (name === 'abort')
      this.#aborted.set(database, Math.max(epoch, this.#aborted.get(database) ?? 0));
    if (name === 'seal') {
      this.#owners.set(database, undefined);
      model.nowMs = nowMs;
    }
    if ((name !== 'activate' && name !== 'stay') || owner === group) return;
    model.require(
      owner === undefined,
      'Z-5',
      `two owners, ${nameOfGroup(owner ?? 0)} and ${nameOfGroup(group)}`,
    );
    model.require(nowMs >= model.nowMs, 'Z-7', `its time goes back by ${model.nowMs - nowMs} ms`);
    model.require(
      name === 'activate' || this.#aborted.get(database) === epoch,
      'Z-5',
      'the source unseals without an abort',
    );
    this.#owners.set(database, group);
    if (name === 'activate') this.#world.count('moves');
  }

  #countAttempt({ name, database }: Step, group: number, term: number): void {
    if (name === 'leave') this.#leaving.set(database, { group, term });
    if (name === 'stay' || name === 'depart') this.#leaving.delete(database);
    if (name !== 'seal') return;
    if (this.#leaving.get(database)?.term !== term) this.#world.count('moves resumed');
    if ([...this.#leaving.values()].filter((each) => each.group === group).length > 1)
      this.#world.count('concurrent moves');
  }

  /** A source deletes its copy only when the backups have its seal, and the activation of a later owner (Z-11). */
  #checkBackedUp(
    { name, database, epoch }: Step,
    { group, lastIndex: index, hasBackup }: GroupLog,
  ): void {
    if (name === 'seal' && hasBackup) this.#seals.push({ database, epoch, group, index });
    if (name === 'activate') this.#activations.push({ database, epoch, group, index });
    if (name !== 'discard') return;
    const isSince = (each: Handover): boolean => each.database === database && each.epoch >= epoch;
    const isStored = (each: Handover): boolean => {
      const { received } = this.#world.cluster.backupStore.folderOf(clusterIdOf(each.group));
      return Math.max(...restorableFrom(received)) >= each.index;
    };
    const seal = this.#seals.find((each) => isSince(each) && each.group === group);
    this.#modelOf(database)?.require(
      seal === undefined || (isStored(seal) && this.#activations.filter(isSince).some(isStored)),
      'Z-11',
      `${nameOfGroup(group)} deletes its copy before the backups have the move`,
    );
  }

  #checkServed(host: Host, catalog: KvStateMachine['catalog']): void {
    const group = this.#world.cluster.groupOf(host);
    for (const model of this.models) {
      const serves = catalog.isLive(model.number) && catalog.directory.serves(model.number);
      model.require(
        !serves || this.#owners.get(model.number) === group,
        'Z-1',
        `${host.name} serves it, and its group is not the owner`,
      );
    }
  }
}
