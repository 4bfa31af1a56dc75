/**
 * Creates and revokes a few tokens, again and again with the same ids, as token files and delayed retries do. The oracle
 * checks every result on every node.
 */
import type { Random } from '../../../base/random.ts';
import { CatalogClient } from '../../../client/core/index.ts';
import { idOfSharedToken } from '../../../storage/index.ts';
import type { Cluster } from '../cluster.ts';
import { between, chance, pick, streamOf, isWorkloadEnabled } from '../seeded-random.ts';
import { callOnce, ignoreCallError } from './single-call.ts';

const restMsMax = 400;
/** A new token is added after this many steps. Older ones stay in use, so that they span restarts and snapshots. */
const stepsPerToken = 12;

export class TokenAdmin {
  readonly #seed: number;
  readonly #cluster: Cluster;
  readonly #random: Random;
  readonly #client: CatalogClient;
  #isStopped = false;
  /** True once it has stopped and has no call in flight. */
  isDone = false;

  constructor(seed: number, cluster: Cluster) {
    this.#seed = seed;
    this.#cluster = cluster;
    this.#random = streamOf(seed, 'token admin');
    this.#client = new CatalogClient({
      call: async (path, request) =>
        await callOnce(pick(this.#random, cluster.hosts), cluster, (node, deadline) =>
          node.serve(path, request, deadline),
        ),
    });
  }

  start(): void {
    if (isWorkloadEnabled(this.#seed, 'token admin')) void this.#run();
    else this.isDone = true;
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    for (let step = 0; !this.#isStopped; step += 1) {
      await this.#step(Math.floor(step / stepsPerToken)).catch(ignoreCallError);
      await this.#cluster.scheduler.sleep(between(this.#random, 0, restMsMax));
    }
    this.isDone = true;
  }

  async #step(newest: number): Promise<void> {
    const random = this.#random;
    const number = chance(random, 0.7) ? newest : Math.floor(between(random, 0, newest));
    const hash = String(number).padStart(64, '0');
    const ids = ['a', 'b'].map((client) => client + String(number).padStart(15, '0'));
    const id = pick(random, [...ids, idOfSharedToken(hash)]);
    if (chance(random, 0.5)) await this.#client.revokeToken(id);
    else
      await this.#client.createToken({
        id,
        hash,
        tokenKind: 'full',
        database: undefined,
        label: '',
      });
  }
}
