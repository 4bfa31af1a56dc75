/** The operator's commands, each sent once to a node of the first group. */
import { createHash } from 'node:crypto';
import type { LoadCommand } from '../../../api/model/index.ts';
import type { MonotonicMs } from '../../../base/brand.ts';
import { reasonOf } from '../../../base/errors.ts';
import type { Random } from '../../../base/random.ts';
import { planRestore, type ClusterCatalog } from '../../../service/index.ts';
import type { CommandResult, groupWire as wire } from '../../../storage/index.ts';
import { nameOfGroup, type World } from '../groups/world.ts';
import { peerAddressOf } from '../node/addresses.ts';
import { pick, rotated, streamOf } from '../seeded-random.ts';
import { backupSetting } from '../workload/backup-operator.ts';
import { callOnce, ignoreCallError, type NodeCall } from '../workload/single-call.ts';
import { numberIn, type Database, type LossModel } from './model.ts';
import { nameOfSite, type Site, type Sites } from './sites.ts';

/** A command that replaces or removes a group first waits for the group to respond. */
const patientMs = 8000;

const moveFlags = {
  '': {},
  '--force': { force: true },
  '--empty': { force: true, startsEmpty: true },
  '--take-copy': { force: true, takesCopy: true },
};

export type RestorePlan = ReturnType<typeof planRestore>;
type Send = (catalog: ClusterCatalog, deadline: MonotonicMs) => Promise<CommandResult | undefined>;

/** Each command resolves to true if it is acknowledged. */
export class Commands {
  /** Of the last command that failed. */
  refusal = '';
  readonly #sites: Sites;
  readonly #model: LossModel;
  readonly #world: World;
  readonly #random: Random;

  constructor(sites: Sites, model: LossModel, world: World) {
    this.#sites = sites;
    this.#model = model;
    this.#world = world;
    this.#random = streamOf(world.seed, 'recovery commands');
  }

  /** Returns undefined if the first group does not list the database. */
  numberOf(database: Database): number | undefined {
    const { latest } = this.#sites.first;
    return latest && numberIn(latest.state, database);
  }

  locationOf(database: Database): wire.Residence | undefined {
    const directory = this.#sites.first.latest?.state.catalog.directory;
    return directory?.locationOf(this.numberOf(database) ?? 0);
  }

  /** A reconnect renames one of two databases that have the same name. */
  listedNameOf({ id }: Database): string {
    return id === ''
      ? 'default'
      : (this.#sites.first.latest?.state.catalog.findById(id)?.name ?? '');
  }

  async add(site: Site): Promise<boolean> {
    return await this.#send(`group add ${nameOfSite(site)}`, administer({ add: addressOf(site) }));
  }

  async startBackup(): Promise<boolean> {
    return await this.#send('backup start', async (catalog, deadline) => {
      await catalog.write({ kind: 'setBackup', setting: backupSetting }, deadline);
      return undefined;
    });
  }

  async create(database: Database, group: number): Promise<boolean> {
    const { id, sharedName: name = database.name } = database;
    return await this.#send(
      `db create ${database.name} as ${name} --group ${nameOfGroup(group)}`,
      async (catalog, deadline) =>
        await catalog.create({ id, name, group: nameOfGroup(group) }, deadline),
    );
  }

  async createToken(owner: Database): Promise<boolean> {
    const database = this.numberOf(owner);
    if (database === undefined) return false;
    const label = `${owner.name}-token${owner.tokens.length}`;
    const hash = createHash('sha256').update(label).digest('hex');
    const token = { id: hash.slice(0, 16), hash, tokenKind: 'full', database, label } as const;
    owner.tokens.push(label);
    return await this.#send(`token create ${label}`, write({ kind: 'createToken', ...token }));
  }

  async drop(database: Database): Promise<boolean> {
    const { id, name } = database;
    database.isDropped = true;
    return await this.#send(`db drop ${name}`, write({ kind: 'dropDatabase', id }));
  }

  async replace(database: Database, copy: Database): Promise<boolean> {
    const kept = this.#model.addDatabase();
    const ids = { id: database.id, copyId: copy.id, keptId: kept.id, keptName: kept.name };
    database.heirs.push(kept);
    copy.heirs.push(database);
    copy.isConsumed = true;
    this.#model.announceReplacement(database, this.#sites.current);
    return await this.#send(
      `db replace ${database.name} with ${copy.name}, and keep ${kept.name}`,
      write({ kind: 'replaceDatabase', ...ids }),
    );
  }

  async move(moved: Database, to: Site, flag: keyof typeof moveFlags = ''): Promise<boolean> {
    const [database, group] = [this.numberOf(moved), nameOfGroup(to.group)];
    if (flag === '--empty') moved.mayStartEmpty = true;
    const line = `db move ${moved.name} --to ${group} ${flag}`.trim();
    return (
      database !== undefined &&
      (await this.#send(line, administer({ move: { database, group, ...moveFlags[flag] } })))
    );
  }

  async planRestore(source: Database): Promise<RestorePlan | undefined> {
    const database = this.numberOf(source);
    const replaces = database !== undefined;
    const group = replaces ? '' : nameOfGroup(pick(this.#random, this.#sites.current).group);
    const needs = { database, replaces, group, region: '', bytes: 0, force: false };
    let plan: RestorePlan | undefined;
    await this.#send(`backup restore --replace ${source.name}`, async (catalog, deadline) => {
      plan = planRestore(await catalog.surveyForRestore(deadline), needs);
      return undefined;
    });
    return plan;
  }

  async load({ name }: Database, step: Omit<LoadCommand, 'kind'>, group: string): Promise<boolean> {
    return await this.#send(
      `load ${name} in ${group}, ${step.action.kind}`,
      async (catalog, deadline) =>
        await catalog.load({ kind: 'loadDatabase', ...step }, { group, region: '' }, deadline),
    );
  }

  async abortLoad({ id, name }: Database, group: string): Promise<boolean> {
    return await this.#send(`abort the load of ${name}`, async (catalog, deadline) => {
      await catalog.abortLoad(id, group, deadline);
      return undefined;
    });
  }

  async listOwnerless(): Promise<readonly Database[]> {
    let ownerless: readonly string[] = [];
    await this.#send('group list', async (catalog, deadline) => {
      ({ ownerless } = await catalog.overview(deadline));
      return undefined;
    });
    return this.#model.databases.filter((it) => ownerless.includes(this.listedNameOf(it)));
  }

  /** Moves each database without an owner to any group that the product accepts, which must have the newest copy. */
  async forceOwnerless(flag: '--force' | '--empty' = '--force'): Promise<void> {
    const [model, { current }] = [this.#model, this.#sites];
    for (const database of await this.listOwnerless())
      for (const site of rotated(this.#random, current)) {
        const copies = current.map((each) => model.keptBy(each, database));
        if (!(await this.move(database, site, flag))) continue;
        this.#world.count('forced moves');
        model.onForced(database, copies[current.indexOf(site)] ?? [], copies);
        break;
      }
  }

  /** Removes the groups that were given up, by force. */
  async removeLost(): Promise<boolean> {
    const { all, current } = this.#sites;
    for (const group of this.#world.cluster.groups.keys()) {
      if (current.some((site) => site.group === group)) continue;
      const remove = { name: nameOfGroup(group), force: true };
      const line = `group remove ${remove.name} --force`;
      if (!(await this.#send(line, administer({ remove }), patientMs))) return false;
      markFormer(all.filter((site) => site.group === group));
    }
    return true;
  }

  async reconnect(): Promise<boolean> {
    const { all, current } = this.#sites;
    const groups = current.filter(({ group }) => group > 0).map(addressOf);
    const isDone =
      (await this.removeLost()) &&
      (await this.#send('group reconnect', administer({ reconnect: { groups } }), patientMs));
    if (isDone) markFormer(all);
    return isDone;
  }

  async #send(line: string, send: Send, timeoutMs?: number): Promise<boolean> {
    const { cluster } = this.#world;
    let outcome = 'no response';
    const call: NodeCall = async ({ groups }, deadline) => {
      try {
        const result = await send(groups.catalog, deadline);
        outcome = result?.kind === 'catalog' ? result.outcome : (result?.kind ?? 'done');
      } catch (error) {
        ignoreCallError(error);
        outcome = reasonOf(error);
      }
      return new Uint8Array();
    };
    const host = pick(this.#random, this.#sites.first.hosts);
    await callOnce(host, cluster, call, timeoutMs).catch(ignoreCallError);
    const report = `${line}: ${outcome}`;
    cluster.trace(undefined, () => `operator: ${report}`);
    if (outcome !== 'done') this.refusal = report;
    return outcome === 'done';
  }
}

function administer(request: Parameters<ClusterCatalog['administer']>[0]): Send {
  return async (catalog, deadline) => void (await catalog.administer(request, deadline));
}

function write(command: Parameters<ClusterCatalog['write']>[0]): Send {
  return async (catalog, deadline) => await catalog.write(command, deadline);
}

function addressOf({ group, hosts }: Site): { name: string; peerAddresses: readonly string[] } {
  return {
    name: nameOfGroup(group),
    peerAddresses: hosts.map(({ number }) => peerAddressOf(number)),
  };
}

function markFormer(sites: readonly Site[]): void {
  for (const site of sites) if (site.status === 'lost') site.status = 'former';
}
