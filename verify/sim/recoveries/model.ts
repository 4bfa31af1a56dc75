/**
 * Which writes must still exist, and which databases may show them. Each write has a key of its own and is never deleted,
 * so a later audit finds every loss.
 */
import { formatVersionstamp } from '../../../api/model/index.ts';
import type { Entry } from '../../../raft/index.ts';
import {
  groupWire as wire,
  userDataPrefix,
  type Applied,
  type KvStateMachine,
} from '../../../storage/index.ts';
import { keyOf } from '../groups/model.ts';
import { commandOf } from '../groups/steps.ts';
import type { World } from '../groups/world.ts';
import { textOf } from '../oracle/model/model-key.ts';
import { RepeatChecker } from './repeats.ts';
import { nameOfSite, type Copy, type Site } from './sites.ts';

export type Database = {
  /** Unique within the run. */
  readonly name: string;
  /** Set if two databases were created under one name. Their clients then need tokens. */
  sharedName?: string;
  /** Empty for the default database. */
  readonly id: string;
  readonly tokens: string[];
  /** The databases to which a replacement may have given its data. */
  readonly heirs: Database[];
  /** True once the operator has ordered the drop, whatever the response. */
  isDropped: boolean;
  /** True once it was named as the copy of a replacement. */
  isConsumed?: true;
  /** The writes in the copy that the operator has last asked for with `--take-copy`. */
  taken?: readonly Write[] | undefined;
  /** The operator has chosen older data, so the newest copy need not have the most writes. */
  wasSetBack?: true;
  /** The operator has passed `--empty`. */
  mayStartEmpty?: true;
  /** The writes of the backup from which the database is loaded, until a replacement. */
  loaded?: readonly Write[] | undefined;
  /** When a move or a replacement last changed where its data is. */
  movedAt: number;
  /** Set while a site that has gone back in time may take itself for the owner. Only the commits of these sites are safe. */
  trusted?: readonly Site[] | undefined;
};

export type Write = {
  /** Also the value, the blob's content and the message's payload. */
  readonly id: string;
  readonly key: string;
  readonly kind: 'entry' | 'blob' | 'message';
  readonly database: Database;
  isAcknowledged: boolean;
  /** A step has announced that it may be lost. */
  isExcused: boolean;
  /** A site that may be stale has committed it. */
  isStray: boolean;
  /** The index in its versionstamp. The lowest, if several histories have committed it. */
  stamp?: number;
};

export const writesPrefix = keyOf('writes');

const owning = ['owned', 'leaving', 'sealed'];

export function numberIn({ catalog }: KvStateMachine, { id }: Database): number | undefined {
  return id === '' ? 0 : catalog.findById(id)?.number;
}

export class LossModel {
  readonly databases: Database[] = [];
  /** By key. */
  readonly writes = new Map<string, Write>();
  readonly repeats: RepeatChecker;
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
    this.repeats = new RepeatChecker(world.findings);
    this.addDatabase();
  }

  /** The first is the default database. */
  addDatabase(): Database {
    const { length } = this.databases;
    const id = `00000000-0000-4000-8000-${String(length).padStart(12, '0')}`;
    const names = length === 0 ? { name: 'default', id: '' } : { name: `db${length}`, id };
    const database = { tokens: [], heirs: [], isDropped: false, movedAt: 0, ...names };
    this.databases.push(database);
    return database;
  }

  addLoaded(source: Database, backup: KvStateMachine): Database {
    const copy = this.addDatabase();
    source.heirs.push(copy);
    copy.loaded = this.#storedIn(backup, source, owning);
    return copy;
  }

  addWrite(database: Database, kind: Write['kind']): Write {
    const id = `${database.name}-w${this.writes.size}`;
    const key = keyOf('writes', id);
    const write = {
      id,
      key,
      kind,
      database,
      isAcknowledged: false,
      isExcused: false,
      isStray: false,
    };
    this.writes.set(key, write);
    return write;
  }

  /** Call it when a site first applies the entry. */
  onApplied(site: Site, state: KvStateMachine, entry: Entry, { result }: Applied): void {
    const command = commandOf(entry);
    if (command?.kind === 'atomic' && result?.kind === 'committed')
      for (const { key } of command.mutations)
        this.#onCommitted(site, textOf(key), result.versionstamp);
    if (command?.kind === 'openSession' && result?.kind === 'sessionOpened') {
      const { name } =
        this.databases.find((it) => numberIn(state, it) === (command.database ?? 0)) ?? {};
      if (name !== undefined)
        this.repeats.onGiven(
          name,
          'session id',
          result.session,
          `entry ${entry.index} of ${entry.stampedAt}`,
        );
    }
    if (command?.kind !== 'changeGroups' || result?.kind !== 'catalog' || result.outcome !== 'done')
      return;
    for (const database of this.databases) this.#checkServed(site, state, database);
    const { cluster } = this.#world;
    const { step, swap } = wire.GroupChange.decode(command.change);
    const numbers = swap ? [swap.database, swap.copy, swap.kept] : [step?.database];
    const action = step?.action ?? 'swap';
    for (const database of this.databases) {
      const number = numberIn(state, database);
      if (number === undefined || !numbers.includes(number)) continue;
      this.#trace(site, `applies ${action} of ${database.name}, epoch ${step?.epoch ?? 'none'}`);
      const { taken } = database;
      if (action === 'surrender' && taken !== undefined) {
        database.movedAt = cluster.scheduler.now;
        this.#excuse(
          this.#storedIn(state, database, ['departed']).filter((it) => !taken.includes(it)),
        );
      }
      if (!['seal', 'activate', 'claim', 'swap'].includes(action)) continue;
      database.movedAt = cluster.scheduler.now;
      // A first group that has gone back in time can move a database to an old machine, which is given up again.
      if (site.status !== 'current' && action === 'activate' && database.trusted !== undefined)
        this.#excuse(this.#storedIn(state, database, owning));
    }
  }

  /** The replacement of a database without an owner passes over the copies that groups have kept. */
  announceReplacement(database: Database, sites: readonly Site[]): void {
    database.loaded = undefined;
    if (sites.some(({ latest }) => holds(latest?.state, database, owning))) return;
    database.wasSetBack = true;
    for (const site of sites) this.#excuse(this.keptBy(site, database));
  }

  /** The site loses what it owns, except for what `copy` has. `others` are the other current sites. */
  announceLoss(site: Site, copy: Copy | undefined, others: readonly Site[]): void {
    const owned = (from: Pick<Site, 'latest'> | undefined, database: Database): readonly Write[] =>
      this.#storedIn(from?.latest?.state, database, owning);
    // A forgotten replacement leaves data in its former database, whose drop or departure stays in force.
    const lasting = this.databases.filter(
      (database) => database.isConsumed !== true && holds(site.latest?.state, database, owning),
    );
    const kept = new Set(lasting.flatMap((database) => owned(copy, database)));
    for (const database of this.databases) {
      const isOwner = ({ latest }: Site): boolean => holds(latest?.state, database, owning);
      const isElsewhere = database.trusted?.some((each) => others.includes(each) && isOwner(each));
      if (isElsewhere !== true) this.#excuse(owned(site, database).filter((it) => !kept.has(it)));
      if (copy !== undefined && database.movedAt >= copy.at)
        database.trusted ??= others.filter(isOwner);
      database.trusted = database.trusted?.filter((each) => each !== site);
    }
  }

  /** Returns the acknowledged writes in the site's complete copy of the database, such as one that it kept from a move. */
  keptBy({ latest }: Site, database: Database): readonly Write[] {
    return this.#storedIn(latest?.state, database, [...owning, 'departed']).filter(
      ({ isAcknowledged, isStray }) => isAcknowledged && !isStray,
    );
  }

  /** A forced move has taken one of `copies`. It gives up only what came after the newest copy. */
  onForced(
    { name, wasSetBack }: Database,
    taken: readonly Write[],
    copies: readonly (readonly Write[])[],
  ): void {
    const newer = copies.find(
      (copy) => copy.length > taken.length && taken.every((write) => copy.includes(write)),
    );
    this.#world.findings.require(
      newer === undefined || wasSetBack === true,
      'lost write',
      () => `the forced move of ${name} passes over a copy that also has ${newer?.at(-1)?.id}`,
    );
  }

  /** A client of `database` has read `content` under the key. */
  onSeen(database: Database, key: string, content: string): void {
    const write = this.writes.get(key);
    this.#world.findings.require(
      write?.id === content && homesOf(write.database).has(database),
      'isolation',
      () => `${database.name} shows "${content}" as the ${write?.kind} of ${write?.id}`,
    );
  }

  /** `found` has the keys of the writes that all databases together show in full. Those must last from now on. */
  audit(found: ReadonlySet<string>): void {
    const { findings, count } = this.#world;
    for (const write of this.writes.values()) {
      const isFound = found.has(write.key);
      if (write.isAcknowledged && !isFound) {
        findings.require(
          write.isExcused ||
            write.isStray ||
            [...homesOf(write.database)].some(({ isDropped }) => isDropped),
          'lost write',
          () => `the ${write.kind} ${write.id} is gone, and no step announced that`,
        );
        count('announced losses');
      }
      if (write.isAcknowledged && isFound) count('writes audited');
      write.isAcknowledged = isFound;
      write.isExcused = false;
      write.isStray = false;
    }
    for (const database of this.databases) database.trusted = database.taken = undefined;
  }

  #checkServed(site: Site, state: KvStateMachine, database: Database): void {
    const { findings } = this.#world;
    const { directory, slots } = state.catalog;
    const { name, loaded, mayStartEmpty } = database;
    const number = numberIn(state, database);
    if (number === undefined || mayStartEmpty || !directory.serves(number)) return;
    const { forcedEpoch, spareSlot } = directory.locationOf(number);
    if (forcedEpoch > 0 && slots.of(number) === spareSlot)
      findings.report('Z-20', `${nameOfSite(site)} serves an empty stand-in for ${name}`);
    const prefix = userDataPrefix(slots.of(number));
    const missing = loaded?.find(({ key }) => state.findStored(prefix + key) === undefined);
    if (missing !== undefined)
      findings.report(
        'Z-19',
        `${nameOfSite(site)} serves the restored ${name} without ${missing.id}`,
      );
    const present = state.lastApplied + slots.offsetOf(number);
    const ahead = loaded?.find(({ stamp = 0 }) => stamp > present);
    if (ahead !== undefined)
      findings.report(
        'floor',
        `${nameOfSite(site)} serves the restored ${name} at stamp ${present}, but ${ahead.id} had ${ahead.stamp}`,
      );
  }

  #onCommitted(site: Site, key: string, versionstamp: Uint8Array): void {
    const write = this.writes.get(key);
    if (write === undefined) return;
    this.#world.count('commits');
    const stamp = formatVersionstamp(versionstamp);
    write.stamp = Math.min(write.stamp ?? Infinity, Number.parseInt(stamp.slice(0, 16), 16));
    this.#trace(site, `commits ${write.id} at ${stamp}`);
    this.repeats.onGiven(write.database.name, 'versionstamp', stamp, write.id);
    this.#world.findings.require(
      site.status !== 'told',
      'two owners',
      () => `${nameOfSite(site)} commits ${write.id}, although it was told that it is no group`,
    );
    // A group serves while the others are down (Z-2), so it cannot know that it is stale until it has had contact.
    if (site.status !== 'current' || write.database.trusted?.includes(site) === false)
      write.isStray = true;
  }

  #excuse(writes: readonly Write[]): void {
    for (const write of writes) write.isExcused = true;
    if (writes.length > 0)
      this.#world.cluster.trace(
        undefined,
        () => `may be lost: ${writes.map(({ id }) => id).join(' ')}`,
      );
  }

  #storedIn(
    state: KvStateMachine | undefined,
    database: Database,
    ownerships: readonly string[],
  ): readonly Write[] {
    if (state === undefined || !holds(state, database, ownerships)) return [];
    const prefix = userDataPrefix(state.catalog.slots.of(numberIn(state, database) ?? 0));
    return [...this.writes.values()].filter(
      ({ key }) => state.findStored(prefix + key) !== undefined,
    );
  }

  #trace(site: Site, text: string): void {
    const name = nameOfSite(site);
    this.#world.cluster.trace(undefined, () => `${name} ${text}`);
  }
}

export function holds(
  state: KvStateMachine | undefined,
  database: Database,
  ownerships: readonly string[],
): boolean {
  const number = state && numberIn(state, database);
  if (state === undefined || number === undefined) return false;
  return ownerships.includes(state.catalog.directory.ownershipOf(number).state);
}

function homesOf(database: Database): ReadonlySet<Database> {
  const homes = new Set([database]);
  for (const { heirs } of homes) for (const heir of heirs) homes.add(heir);
  return homes;
}
