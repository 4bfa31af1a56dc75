/**
 * Users compete for a few email addresses, expire, and are deleted by range, while a third index is built and dropped
 * again and again. A round makes concurrent commits, reads indexes as soon as those are acknowledged, and then lists
 * the users. If their counter shows no commit but the acknowledged ones, only expiry lies between those reads.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../../base/random.ts';
import { indexNamedBy } from '../../../base/pinned-messages.ts';
import type { Kv } from '../../../client/exports.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { pick, seededRandom } from '../../sim/index.ts';
import { checkIndexes, fieldOf, findIndexDifference, findTwoOwners } from '../checks/indexes.ts';
import type { IndexFacts, ModelIndex, Row } from '../checks/indexes.ts';
import type { CheckResult } from '../record.ts';
import { commitsKey, listRows, usersPrefix } from './index-transports.ts';
import type { IndexReader, User, UserWrite, UserWriter } from './index-transports.ts';
import { Loops } from './pacing.ts';

const byEmail: ModelIndex = { name: 'by_email', fields: ['email'], unique: true };
const byTag: ModelIndex = { name: 'by_tag', fields: ['team', 'tags[]'], unique: false };
/** The definitions of the rebuilt index, in turn. */
const rebuilds: readonly ModelIndex[] = [
  byEmail,
  { ...byEmail, where: { team: 'a' } },
  byTag,
  { ...byTag, where: { email: null } },
];
/** Users that never change make a build take several steps. A few of them have the fields. */
const fixed = { start: 1000, end: 3500, perCommit: 250 };
const rebuiltPrefix = 'rebuilt_';
const userCount = 12;
const emailCount = 16;
const readsPerRound = 3;
/** A round does not wait longer for a call, so that one hung node does not keep the others from being checked. */
const callMsMax = 1500;
const violationsMax = 10;

type Options = {
  readonly kvs: readonly Kv[];
  readonly writers: readonly UserWriter[];
  readonly readers: readonly IndexReader[];
  readonly seed: number;
  /** Between rounds. A rebuilt index lives for ten such pauses. */
  readonly pauseMs?: number;
};

type State = { readonly users: readonly Row[]; readonly commits: number; readonly last: string };
type Read = { readonly reader: string; readonly index: ModelIndex; readonly rows: readonly Row[] };

export class IndexWorkload extends Loops {
  readonly violations: string[] = [];
  readonly #facts: IndexFacts = { reads: 0, duplicates: 0, builds: 0, violations: this.violations };
  readonly #options: Options;
  readonly #random: Random;
  readonly #fixedUsers: readonly Row[];
  /** As the last round left it, if it could be read. */
  #state: State | undefined;
  /** Set from when it is ready until just before its drop is sent. */
  #rebuilt: ModelIndex | undefined;
  #rebuilds = 0;

  private constructor(options: Options, fixedUsers: readonly Row[]) {
    super();
    const { seed, pauseMs = 200 } = options;
    this.#options = options;
    this.#random = seededRandom(seed);
    this.#fixedUsers = fixedUsers;
    this.repeat(async () => await this.#round(), pauseMs);
    this.repeat(async () => await this.#rebuild().catch(() => undefined), 10 * pauseMs);
  }

  /** The cluster must be healthy. */
  static async start(kv: Kv, options: Options): Promise<IndexWorkload> {
    for (const { name, ...index } of [byEmail, byTag])
      await kv.createIndex(name, { on: [usersPrefix], ...index });
    const fixedUsers: Row[] = [];
    for (let id = fixed.start; id < fixed.end; id += fixed.perCommit) {
      const key = [usersPrefix, id];
      const value = { id, email: `f${id}`, team: 'f', tags: ['x'] };
      const operation = kv.atomic().set(key, value).sum(commitsKey, 0n);
      for (let next = id + 1; next < id + fixed.perCommit; next += 1)
        operation.set([usersPrefix, next], null);
      const result = await operation.commit();
      if (result.ok) fixedUsers.push({ key, value, versionstamp: result.versionstamp });
    }
    return new IndexWorkload(options, fixedUsers);
  }

  /** Builds once more, and reads every index through every reader. */
  async check(): Promise<CheckResult> {
    const rebuilt = this.#rebuilt ?? (await retry('a build', async () => await this.#rebuild()));
    for (const reader of this.#options.readers) {
      await retry(`the indexes through ${reader.name}`, async () => {
        const indexes = [byEmail, byTag, rebuilt];
        const reads = await Promise.all(indexes.map(async (index) => await read(reader, index)));
        return (await this.#compare(reads, 0)) || undefined;
      });
    }
    return checkIndexes(this.#facts);
  }

  async #round(): Promise<void> {
    const { writers, readers } = this.#options;
    const random = this.#random;
    const before = this.#state?.users ?? [];
    const writes = [randomWrite(random), randomWrite(random)];
    const results = await Promise.all(
      writes.map(async (write) => await this.#attempt(pick(random, writers)(write))),
    );
    const live = (): readonly ModelIndex[] => [byEmail, byTag, this.#rebuilt ?? byEmail];
    const reads = await Promise.all(
      Array.from(
        { length: readsPerRound },
        async () => await this.#attempt(read(pick(random, readers), pick(random, live()))),
      ),
    );
    const isCompared = await this.#compare(
      reads.flatMap((each) => (each !== undefined && live().includes(each.index) ? [each] : [])),
      results.filter((result) => result?.kind === 'committed').length,
    );
    if (!isCompared) return;
    const owners = [...before.map(({ value }) => value), ...writes.flatMap(({ users }) => users)];
    for (const [at, { users }] of writes.entries()) {
      const result = results[at];
      if (result?.kind !== 'notApplied') continue;
      // KV Connect reports only a text.
      if (indexNamedBy('UNIQUE_VIOLATION', result.reason) !== byEmail.name) continue;
      this.#facts.duplicates += 1;
      if (!users.some((user) => owners.some((owner) => isRival(user, owner))))
        this.#report(`a commit of free values was refused: ${result.reason}`);
    }
  }

  /** Returns false if there may have been more commits than `acknowledged` since the last call. */
  async #compare(reads: readonly Read[], acknowledged: number): Promise<boolean> {
    const before = this.#state;
    const after = await this.#attempt(this.#readState());
    this.#state = after;
    if (after === undefined) return false;
    this.#report(findTwoOwners(byEmail, after.users));
    if (before?.commits !== after.commits - acknowledged) return false;
    const hasJustExpired = ({ value, versionstamp }: Row): boolean => {
      const isSame = ({ key }: Row): boolean => key[1] === fieldOf(value, 'id');
      const wasLive =
        versionstamp > before.last || before.users.find(isSame)?.versionstamp === versionstamp;
      return fieldOf(value, 'mayExpire') === true && wasLive && !after.users.some(isSame);
    };
    for (const { reader, index, rows } of reads) {
      const lasting = rows.filter((row) => !hasJustExpired(row));
      const difference = findIndexDifference(index, lasting, after.users);
      if (difference !== undefined) this.#report(`${index.name} through ${reader}: ${difference}`);
      this.#facts.reads += 1;
    }
    return true;
  }

  async #readState(): Promise<State> {
    const selector = { prefix: [usersPrefix], start: [usersPrefix, fixed.end] };
    const users = await listRows(pick(this.#random, this.#options.kvs), selector);
    const counter = users.pop();
    return {
      users: [...this.#fixedUsers, ...users],
      commits: Number(fieldOf(counter?.value, 'value')),
      last: counter?.versionstamp ?? '',
    };
  }

  /** Each index has a new name, so that a drop with an unknown outcome cannot hit the next. */
  async #rebuild(): Promise<ModelIndex> {
    const kv = pick(this.#random, this.#options.kvs);
    this.#rebuilt = undefined;
    for (const { name, state } of await kv.indexes()) {
      if (state === 'failed') this.#report(`the build of ${name} failed`);
      if (name.startsWith(rebuiltPrefix)) await kv.dropIndex(name);
    }
    const { fields, unique, where = {} } = rebuilds[this.#rebuilds % rebuilds.length] ?? byEmail;
    const name = `${rebuiltPrefix}${this.#rebuilds++}`;
    await kv.createIndex(name, { on: [usersPrefix], fields, unique, where, wait: false });
    const state = await retry(name, async () => {
      const found = (await kv.indexes()).find((index) => index.name === name)?.state ?? 'gone';
      return found === 'building' ? undefined : found;
    });
    if (state !== 'ready') this.#report(`${name} is ${state} after its build`);
    this.#facts.builds += 1;
    this.#rebuilt = { name, fields, unique, where };
    return this.#rebuilt;
  }

  /** Returns undefined if the call fails or is slow. */
  async #attempt<T>(call: Promise<T>): Promise<T | undefined> {
    const settled = call.catch(() => undefined);
    this.track(settled);
    return await Promise.race([settled, pause(callMsMax, undefined, { ref: false })]);
  }

  #report(violation: string | undefined): void {
    if (violation !== undefined && this.violations.length < violationsMax)
      this.violations.push(violation);
  }
}

/** Compares the lasting indexes with the users, in a state that does not change. `reader` must list any number. */
export async function findRestoredDifference(reader: IndexReader): Promise<string | undefined> {
  const users = await reader.list(usersPrefix);
  for (const index of [byEmail, byTag]) {
    const difference = findIndexDifference(index, await reader.list(index.name), users);
    if (difference !== undefined) return `${index.name} in ${reader.name}: ${difference}`;
  }
  return undefined;
}

async function retry<T>(what: string, probe: () => Promise<T | undefined>): Promise<T> {
  return await waitFor(what, async () => await probe().catch(() => undefined));
}

async function read(reader: IndexReader, index: ModelIndex): Promise<Read> {
  return { reader: reader.name, index, rows: await reader.list(index.name) };
}

function isRival({ id, email }: User, owner: unknown): boolean {
  return email !== null && fieldOf(owner, 'email') === email && fieldOf(owner, 'id') !== id;
}

function randomWrite(random: Random): UserWrite {
  const below = (count: number): number => Math.floor(random.next() * count);
  const start = fixed.end + below(userCount);
  const users = Array.from({ length: 1 + below(2) }, () => ({
    id: fixed.end + below(userCount),
    email: below(8) === 0 ? null : `e${1000 + below(emailCount)}`,
    team: pick(random, ['a', 'b']),
    tags: Array.from({ length: below(3) }, () => pick(random, ['x', 'y', 'z'])),
    mayExpire: below(4) === 0,
  }));
  return { start, end: below(8) === 0 ? start + 1 + below(4) : start, users };
}
