/**
 * A program with a cron job: it declares an ordered schedule again and again, and several instances compete for the
 * ticks. `QueueChecker` then sees a tick that reaches a second consumer while the first one's lease runs,
 * and a tick whose only attempt goes to a silent instance. An operator runs the job by hand, and reads its runs (N-12).
 */
import {
  decodeRun,
  kvMethods,
  limits,
  queueMethods,
  wireTopicOf,
  type Method,
} from '../../../api/index.ts';
import type { Random } from '../../../base/random.ts';
import type { Cluster } from '../cluster.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import { between, chance, exponential, pick, streamOf } from '../seeded-random.ts';
import type { User } from '../workload/client.ts';
import { holdLeases, listenThroughBreaks } from '../workload/lease-holder.ts';
import { goSilent } from '../workload/silent-consumer.ts';
import { callMethod, ignoreCallError } from '../workload/single-call.ts';

const name = 'job';
const orderingKey = 'run';
/** The mean time between calls. */
const restMs = 200;

type Deps = { readonly cluster: Cluster; readonly oracle: ClientOracle };

export class JobRunner implements User {
  isIdle = true;
  /** A consumer's stream may break silently after the faults too, and the consumer notices only after this long. */
  readonly extraStopMs = limits.streamSilenceMsMax;
  readonly #seed: number;
  readonly #deps: Deps;
  #isStopped = false;

  constructor(seed: number, deps: Deps) {
    this.#seed = seed;
    this.#deps = deps;
  }

  start(): void {
    this.isIdle = false;
    const instances = [holdLeases, holdLeases, listenThroughBreaks, goSilent].map(
      (takeTurn, number) => this.#consume(takeTurn, streamOf(this.#seed, `job instance ${number}`)),
    );
    void Promise.all([this.#declare(), this.#operate(), ...instances])
      .then(() => this.#cleanUp())
      .then(() => (this.isIdle = true));
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #declare(): Promise<void> {
    const random = streamOf(this.#seed, 'job declarations');
    const schedule = {
      name,
      orderingKey,
      topic: wireTopicOf(name, orderingKey),
      cron: '*/1 * * * * *',
      // V8's null.
      payload: Uint8Array.of(0xff, 0x0f, 0x30),
      // Without it, ticks are held behind the one that runs.
      skipIfQueued: chance(random, 0.7),
      backoffSchedule: { intervalsMs: pick(random, [[], [50]]) },
    };
    while (!this.#isStopped) {
      await this.#call(random, queueMethods.SetSchedule, { schedule }).catch(ignoreCallError);
      await this.#rest(random);
    }
  }

  async #operate(): Promise<void> {
    const random = streamOf(this.#seed, 'job operator');
    while (!this.#isStopped) {
      await this.#intervene(random).catch(ignoreCallError);
      await this.#listRuns(random).catch(ignoreCallError);
      await this.#rest(random);
    }
  }

  async #intervene(random: Random): Promise<void> {
    const roll = between(random, 0, 1);
    if (roll < 0.2) await this.#call(random, queueMethods.RunSchedule, { name });
    else if (roll < 0.22) await this.#call(random, queueMethods.Purge, { topic: name });
    else if (roll < 0.23) await this.#call(random, queueMethods.DeleteSchedule, { name });
    else if (roll < 0.5) await this.#runBriefly(random);
  }

  /** The other instances neither reject a tick, nor acknowledge it in a commit. */
  async #runBriefly(random: Random): Promise<void> {
    const { messages } = await this.#call(random, queueMethods.Receive, {
      topic: name,
      leaseMs: 1000,
      waitMs: 100,
    });
    for (const { delivery } of messages) {
      const settle = { reject: [delivery], errors: ['the first line\nthe second line'] };
      if (chance(random, 0.5)) await this.#call(random, queueMethods.Settle, { settle });
      else await this.#call(random, kvMethods.Atomic, { acknowledge: [delivery] });
    }
  }

  async #listRuns(random: Random): Promise<void> {
    const { oracle } = this.#deps;
    const floor = oracle.strongFloor;
    const { schedules } = await this.#call(random, queueMethods.ListSchedules, { withRuns: true });
    const runs = schedules.find((each) => each.name === name)?.lastRuns?.runs;
    if (runs !== undefined) oracle.schedules.checkRuns(runs.map(decodeRun), floor);
  }

  async #consume(takeTurn: typeof holdLeases, random: Random): Promise<void> {
    const { cluster, oracle } = this.#deps;
    while (!this.#isStopped) {
      await takeTurn(name, random, { cluster, checker: oracle.queues }).catch(ignoreCallError);
      await this.#rest(random);
    }
  }

  /** Recovery waits for empty queues. */
  async #cleanUp(): Promise<void> {
    const random = streamOf(this.#seed, 'job removal');
    const { schedules, queues } = this.#deps.oracle;
    while (schedules.hasOrdered || queues.model.payloadsIn(name).length > 0) {
      await this.#call(random, queueMethods.DeleteSchedule, { name })
        .then(() => this.#call(random, queueMethods.Purge, { topic: name }))
        .catch(ignoreCallError);
      await this.#rest(random);
    }
  }

  async #rest(random: Random): Promise<void> {
    await this.#deps.cluster.scheduler.sleep(exponential(random, restMs));
  }

  async #call<Request, Response>(
    random: Random,
    method: Method<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response> {
    const { cluster } = this.#deps;
    const { hosts, healthyMembers } = cluster;
    const host = pick(
      random,
      this.#isStopped && healthyMembers.length > 0 ? healthyMembers : hosts,
    );
    return await callMethod({ host, cluster }, method, request);
  }
}
