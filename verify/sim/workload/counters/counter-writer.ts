/**
 * Increments counters under idempotency keys, as short-lived clients do. It sends a request to several nodes at once, and
 * again much later, even after its key is forgotten. Some have a wrong clock or a used key. The oracle checks each
 * result in the log, and that no write is executed twice.
 */
import { kvMethods } from '../../../../api/index.ts';
import { encodeKey, encodeMutation, type Mutation } from '../../../../api/model/index.ts';
import type { Random } from '../../../../base/random.ts';
import type { Cluster } from '../../cluster.ts';
import { markPrefix, type ClientOracle } from '../../oracle/client-oracle.ts';
import { v8Double } from '../../oracle/model/commit-model.ts';
import { keptMsMin } from '../../oracle/model/idempotency-model.ts';
import { textOf } from '../../oracle/model/model-key.ts';
import { between, chance, pick, streamOf } from '../../seeded-random.ts';
import type { Findings } from '../../world/findings.ts';
import { bytesOf } from '../client.ts';
import { checkOf, counter } from '../mutations.ts';
import { callOnce, ignoreCallError } from '../single-call.ts';

const { AtomicOnce } = kvMethods;
/** Above every write id that a script uses. */
const firstWrite = 9_000_000;
const windowsMs = [-5000, 100, 2000, 30_000, 30_000, 90_000, 2 * 86_400_000];

type Deps = {
  readonly cluster: Cluster;
  readonly oracle: ClientOracle;
  readonly findings: Findings;
};
type Write = { readonly id: number; readonly request: Uint8Array; response?: string };

export class CounterWriter {
  readonly #random: Random;
  readonly #boundsRandom: Random;
  readonly #deps: Deps;
  readonly #writes: Write[] = [];
  #isStopped = false;
  /** True once it has stopped. */
  isIdle = false;

  constructor(seed: number, deps: Deps) {
    this.#random = streamOf(seed, 'counter writer');
    this.#boundsRandom = streamOf(seed, 'counter bounds');
    this.#deps = deps;
  }

  start(): void {
    void this.#run();
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    const { cluster } = this.#deps;
    const random = this.#random;
    while (!this.#isStopped) {
      if (chance(random, 0.03)) cluster.skipWallTime(keptMsMin);
      const write = this.#draw(firstWrite + this.#writes.length);
      this.#writes.push(write);
      const attempts = [write, write, pick(random, this.#writes)];
      await Promise.all(
        attempts.map(async (each) => await this.#send(each).catch(ignoreCallError)),
      );
      await cluster.scheduler.sleep(between(random, 0, 300));
    }
    this.isIdle = true;
  }

  #draw(id: number): Write {
    const random = this.#random;
    const mark: Mutation = {
      kind: 'set',
      key: bytesOf(markPrefix + textOf(encodeKey(['counters']))),
      value: { encoding: 'bytes', bytes: bytesOf(`${id}`) },
    };
    const increment = this.#increment();
    const request = AtomicOnce.request.encode({
      checks: chance(random, 0.2) ? [checkOf(textOf(increment.key), undefined)] : [],
      mutations: [mark, increment, this.#increment()].map(encodeMutation),
      idempotencyKey: bytesOf(`${chance(random, 0.1) ? id - 1 : id}`),
      idempotencyDeadlineMs: chance(random, 0.2)
        ? 0
        : Math.max(1, this.#deps.oracle.model.now + pick(random, windowsMs)),
    });
    return { id, request: request.finish() };
  }

  #increment(): Mutation {
    const random = this.#random;
    const number = pick(random, [0, 1, 2]);
    const increment: Mutation = {
      kind: 'increment',
      key: encodeKey(['increments', number]),
      value: chance(random, 0.6) ? counter(1) : { encoding: 'v8', bytes: v8Double(-2) },
      ...(number > 0 && { expiry: { kind: 'in', ms: pick(random, [0, 200, 800, 2000]) } }),
    };
    if (chance(this.#boundsRandom, 0.7)) return increment;
    const bound = (...choices: number[]): Uint8Array =>
      pick(this.#boundsRandom, [new Uint8Array(), ...choices.map(v8Double)]);
    return { ...increment, kind: 'boundedIncrement', min: bound(-2, 0, 1), max: bound(1, 2, 3) };
  }

  async #send(write: Write): Promise<void> {
    const { cluster, findings } = this.#deps;
    const response = await callOnce(pick(this.#random, cluster.hosts), cluster, (node, deadline) =>
      node.serve(AtomicOnce.path, write.request, deadline),
    );
    if (AtomicOnce.response.decode(response).outOfWindow) return;
    write.response ??= textOf(response);
    findings.require(
      write.response === textOf(response),
      'I-20',
      () => `a repeat of write ${write.id} gets another response`,
    );
  }
}
