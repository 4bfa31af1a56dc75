/** Sets, deletes and reads import records through any node, and checks each response against the model. */
import { kvMethods, type Method } from '../../../api/index.ts';
import type { Random } from '../../../base/random.ts';
import type { Cluster } from '../cluster.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import { textOf } from '../oracle/model/model-key.ts';
import { chance, exponential, pick, streamOf } from '../seeded-random.ts';
import type { User } from '../workload/client.ts';
import { callMethod, ignoreCallError } from '../workload/single-call.ts';
import type { Findings } from '../world/findings.ts';

/** One begins the other. */
const ids = ['a', 'ab'];
/** The mean time between calls. */
const restMs = 100;

type Deps = {
  readonly cluster: Cluster;
  readonly oracle: ClientOracle;
  readonly findings: Findings;
};

export class Importer implements User {
  isIdle = true;
  readonly #random: Random;
  readonly #deps: Deps;
  #isStopped = false;

  constructor(seed: number, deps: Deps) {
    this.#random = streamOf(seed, 'importer');
    this.#deps = deps;
  }

  start(): void {
    this.isIdle = false;
    void this.#run().then(() => (this.isIdle = true));
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    for (let pass = 0; !this.#isStopped; pass += 1) {
      await this.#callOnce(pass).catch(ignoreCallError);
      await this.#deps.cluster.scheduler.sleep(exponential(this.#random, restMs));
    }
  }

  async #callOnce(pass: number): Promise<void> {
    const { oracle, findings } = this.#deps;
    const id = pick(this.#random, ids);
    const floor = oracle.strongFloor;
    const isRead = chance(this.#random, 0.5);
    let record: Uint8Array = Buffer.from(chance(this.#random, 0.2) ? '' : `pass ${pass}`);
    if (isRead) ({ record } = await this.#call(kvMethods.GetImportRecord, { id }));
    else await this.#call(kvMethods.SetImportRecord, { id, record });
    findings.require(
      oracle.imports.between(id, floor, oracle.model.lastIndex).has(textOf(record)),
      'I-14',
      () => `the import record ${id} was not "${textOf(record)}" during a call from index ${floor}`,
    );
  }

  async #call<Request, Response>(
    method: Method<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response> {
    const { cluster } = this.#deps;
    return await callMethod({ host: pick(this.#random, cluster.hosts), cluster }, method, request);
  }
}
