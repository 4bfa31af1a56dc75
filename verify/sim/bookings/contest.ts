/**
 * Checks that transactions finish on a healthy cluster, although a quick caller keeps changing what they read (A-13 to
 * Its requests reach any node, as through a load balancer.
 */
import type { Kv, KvTransaction } from '../../../client/exports.ts';
import type { World } from '../groups/world.ts';
import { streamOf } from '../seeded-random.ts';
import { ignoreTransient, openRealKv } from '../workload/real-clients.ts';

const [left, right] = [
  ['~contest', 'left'],
  ['~contest', 'right'],
];
/** The quick caller commits several times within this. */
const slowMs = 250;
/** A turn comes with the fourth attempt. The margin is for a turn that is lost by chance. */
const attemptsMax = 8;
const options = { timeoutMs: 60_000 };

type Deps = Pick<World, 'seed' | 'cluster' | 'spawn' | 'findings'>;

export class Contest {
  isDone: boolean = false;
  readonly #deps: Deps;
  readonly #quick: Kv;
  readonly #slow: Kv;

  constructor(deps: Deps) {
    const random = streamOf(deps.seed, 'contest');
    this.#deps = deps;
    this.#quick = openRealKv({ database: 0, random, isReliable: true }, deps);
    this.#slow = openRealKv({ database: 0, random, isReliable: true, keyPrefix: 'contest' }, deps);
  }

  start(): void {
    this.#deps.spawn(
      this.#run()
        .catch(ignoreTransient)
        .finally(() => (this.isDone = true)),
    );
  }

  async #run(): Promise<void> {
    const { findings, spawn } = this.#deps;
    await this.#checkMistake();
    spawn(this.#disturb().catch(ignoreTransient));
    await this.#finish('A-15', (tx) => this.#move(tx, slowMs));
    for (const readOnly of [true, false]) {
      const sum = await this.#finish('A-14', (tx) => this.#add(tx), readOnly);
      findings.require(sum === 0, 'A-14', () => `a report finds the total ${sum}`);
    }
    const { state } = this.#slow.connection;
    findings.require(state === 'connected', 'A-16', () => `a client that succeeds is ${state}`);
  }

  async #checkMistake(): Promise<void> {
    const [kv, key] = [this.#quick, ['~contest', 'charges']];
    let charges = 0;
    const outcome = await kv
      .transaction(async (tx) => {
        await tx.get(key);
        await kv.set(key, (charges += 1));
        tx.set(key, 0);
      }, options)
      .catch((error: unknown) => (error instanceof TypeError ? error : ignoreTransient(error)));
    // Like a browser, this client does not know its callers, and needs three attempts.
    this.#deps.findings.require(
      charges <= 3,
      'A-13',
      () => `a callback that changes its own read runs ${charges} times: ${String(outcome)}`,
    );
  }

  async #disturb(): Promise<void> {
    while (!this.isDone) await this.#quick.transaction((tx) => this.#move(tx, 0), options);
  }

  async #finish<T>(
    rule: string,
    callback: (tx: KvTransaction) => Promise<T>,
    readOnly = false,
  ): Promise<T> {
    let attempts = 0;
    const counted = async (tx: KvTransaction): Promise<T> => {
      // An attempt that loses its view throws. The simulated nodes have so little memory for views that this is common.
      const result = await callback(tx);
      attempts += 1;
      this.#deps.findings.require(
        attempts <= attemptsMax,
        rule,
        () => `a slow transaction beside a quick one has lost ${attemptsMax} times`,
      );
      return result;
    };
    return await this.#slow.transaction(counted, { ...options, readOnly });
  }

  async #move(tx: KvTransaction, pauseMs: number): Promise<void> {
    const amount = ((await tx.get<number>(left)).value ?? 0) + 1;
    await this.#deps.cluster.scheduler.sleep(pauseMs);
    tx.set(left, amount).set(right, -amount);
  }

  async #add(tx: KvTransaction): Promise<number> {
    const first = await tx.get<number>(left);
    await this.#deps.cluster.scheduler.sleep(slowMs);
    return (first.value ?? 0) + ((await tx.get<number>(right)).value ?? 0);
  }
}
