/** Writes a few keys from any node, some of the time on the condition that no commit has touched them since. */
import { kvMethods } from '../../../api/index.ts';
import { encodeKey, encodeMutation, type Mutation } from '../../../api/model/index.ts';
import type { Random } from '../../../base/random.ts';
import type { Cluster } from '../cluster.ts';
import { chance, exponential, pick, streamOf } from '../seeded-random.ts';
import type { User } from '../workload/client.ts';
import { callMethod, ignoreCallError } from '../workload/single-call.ts';

const keys = [1, 2, 3, 4].map((number) => encodeKey(['~untouched', number]));
const burstSize = 3;
/** The mean time between bursts. */
const restMs = 200;

export class UntouchedWriter implements User {
  isIdle = true;
  readonly #random: Random;
  readonly #cluster: Cluster;
  /** The last two that this writer has seen. */
  #versionstamps: readonly Uint8Array[] = [];
  #isStopped = false;

  constructor(seed: number, { cluster }: { readonly cluster: Cluster }) {
    this.#random = streamOf(seed, 'untouched');
    this.#cluster = cluster;
  }

  start(): void {
    this.isIdle = false;
    void this.#run().then(() => (this.isIdle = true));
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      await Promise.all(
        Array.from({ length: burstSize }, async () => await this.#write().catch(ignoreCallError)),
      );
      await this.#cluster.scheduler.sleep(exponential(this.#random, restMs));
    }
  }

  async #write(): Promise<void> {
    const [random, cluster] = [this.#random, this.#cluster];
    const isChecked = this.#versionstamps.length > 0 && chance(random, 0.6);
    const { committed } = await callMethod(
      { host: pick(random, cluster.hosts), cluster },
      kvMethods.Atomic,
      {
        checks: isChecked ? [{ untouchedSince: pick(random, this.#versionstamps) }] : [],
        mutations: [encodeMutation(this.#drawMutation(isChecked))],
      },
    );
    if (committed) this.#versionstamps = [...this.#versionstamps.slice(-1), committed.versionstamp];
  }

  #drawMutation(isChecked: boolean): Mutation {
    const key = pick(this.#random, keys);
    const kind = pick(this.#random, ['set', 'delete', isChecked ? 'set' : 'deleteRange'] as const);
    if (kind === 'delete') return { kind, key };
    if (kind === 'deleteRange') return { kind, key, end: Uint8Array.of(...key, 0) };
    return { kind, key, value: { encoding: 'bytes', bytes: Uint8Array.of(1) } };
  }
}
