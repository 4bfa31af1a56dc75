/**
 * Programs that save and read their own keys without waiting for a response, as an editor does at each keystroke. They reach
 * the cluster through a faulty proxy.
 */
import type { Random } from '../../../base/random.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import type { Kv, KvCallOptions, KvKey, KvSetOptions } from '../../../client/exports.ts';
import type { World } from '../groups/world.ts';
import { chance, exponential, isWorkloadEnabled, pick, streamOf } from '../seeded-random.ts';
import { bytesOf, type User } from '../workload/client.ts';
import { ignoreTransient, openRealKv } from '../workload/real-clients.ts';
import { FaultyProxy } from './proxy.ts';
import { numberOfSave, textOfSave, type SaveModel } from './save-model.ts';

const burstMs = 250;
const burstSizes = [1, 2, 6];
/** No burst begins while this many calls are pending, as during an outage. */
const pendingMax = 40;

type Deps = Pick<World, 'seed' | 'cluster' | 'spawn' | 'findings'>;

type Note = {
  readonly kv: Kv;
  readonly key: KvKey;
  readonly mayExpire: boolean;
  /** Resolves with the last of the saves so far that succeeded. */
  saved: Promise<number>;
};

/** Only beside bookings, which already bring the real client into a run. */
export function hasSavers(seed: number, hasBookings: boolean): boolean {
  return hasBookings && isWorkloadEnabled(seed, 'savers');
}

export class Savers implements User {
  readonly #model: SaveModel;
  readonly #deps: Deps;
  readonly #random: Random;
  readonly #proxy: FaultyProxy;
  readonly #notes: readonly Note[];
  #count = 0;
  #pendingCount = 0;
  #isRunning = false;

  constructor(database: number, model: SaveModel, deps: Deps) {
    const random = streamOf(deps.seed, 'savers');
    this.#model = model;
    this.#deps = deps;
    this.#random = random;
    this.#proxy = new FaultyProxy(streamOf(deps.seed, 'proxy'), deps);
    this.#notes = [undefined, 'save'].flatMap((keyPrefix, writer) => {
      const kv = openRealKv({ database, random, keyPrefix, through: this.#proxy.before }, deps);
      return [0, 1].map((note) => ({
        kv,
        key: ['~notes', writer, note],
        mayExpire: note === 1,
        saved: Promise.resolve(0),
      }));
    });
  }

  get isIdle(): boolean {
    return this.#pendingCount === 0 && this.#proxy.isIdle;
  }

  start(): void {
    this.#isRunning = true;
    this.#deps.spawn(this.#repeat());
  }

  stop(): void {
    this.#isRunning = false;
  }

  async #repeat(): Promise<void> {
    const random = this.#random;
    while (this.#isRunning) {
      const note = pick(random, this.#notes);
      for (
        let left = pick(random, burstSizes);
        left > 0 && this.#pendingCount < pendingMax;
        left -= 1
      ) {
        this.#pendingCount += 1;
        const call = chance(random, 0.25) ? this.#read(note) : this.#save(note);
        this.#deps.spawn(call.catch(ignoreTransient).finally(() => (this.#pendingCount -= 1)));
      }
      await this.#deps.cluster.scheduler.sleep(exponential(random, burstMs));
    }
  }

  async #save(note: Note): Promise<void> {
    const number = (this.#count += 1);
    // A short timeout leaves many outcomes unknown.
    const options = pick<KvSetOptions & KvCallOptions>(this.#random, [
      {},
      {},
      note.mayExpire ? { expireIn: 500 } : {},
      { timeoutMs: 120 },
    ]);
    const value = bytesOf(textOfSave(number));
    // Sets are batched. Other commits name their predecessors, also those of the writer's other note.
    const other = this.#notes.find((each) => each.kv === note.kv && each !== note) ?? note;
    const commit = note.kv.atomic().set(note.key, value);
    const kind = pick(this.#random, ['set', 'set', 'commit', 'both'] as const);
    if (kind === 'both') commit.set(other.key, bytesOf(textOfSave((this.#count += 1))));
    const { timeoutMs } = options;
    const set =
      kind === 'set' ? note.kv.set(note.key, value, options) : commit.commit({ timeoutMs });
    const before = note.saved;
    note.saved = set.then(
      () => number,
      () => before,
    );
    await set.catch((error: unknown) => {
      if (error instanceof KvorumCallError && error.outcome === 'not-applied')
        this.#model.onNotApplied(number);
      throw error;
    });
    this.#deps.findings.require(
      this.#model.isCommitted(number),
      'lost',
      () => `save ${number} is acknowledged, but no log has its commit`,
    );
  }

  async #read({ kv, key, mayExpire, saved }: Note): Promise<void> {
    const { value } = await kv.get<Uint8Array>(key);
    const [seen, least] = [(value && numberOfSave(value)) ?? 0, await saved];
    this.#deps.findings.require(
      seen >= least || (mayExpire && value === null),
      'A-12',
      () => `a get returns save ${seen}, although save ${least} was called before it`,
    );
  }
}
