/**
 * Declares two schedules again and again, through any node: one keeps its expression, and the other is also changed and
 * deleted. Each has a queue of its own without a consumer, which the checker reads at the end.
 */
import { queueMethods, type Method } from '../../../api/index.ts';
import type { Random } from '../../../base/random.ts';
import type { Cluster } from '../cluster.ts';
import type { ClientOracle } from '../oracle/client-oracle.ts';
import { textOf } from '../oracle/model/model-key.ts';
import type { TickMessage } from './schedule-checker.ts';
import { chance, exponential, pick, streamOf } from '../seeded-random.ts';
import { callMethod, ignoreCallError } from '../workload/single-call.ts';

const names = ['steady', 'changing'];
/** The mean time between calls. */
const restMs = 300;
const shareOfRuns = 1 / 6;

type Deps = { readonly cluster: Cluster; readonly oracle: ClientOracle };

export class ScheduleUser {
  readonly #random: Random;
  readonly #deps: Deps;
  #isStopped = false;
  isDone = true;

  constructor(seed: number, deps: Deps) {
    this.#random = streamOf(seed, 'schedule calls');
    this.#deps = deps;
  }

  start(): void {
    if (!chance(this.#random, shareOfRuns)) return;
    this.isDone = false;
    void this.#run();
  }

  /** Waits for the ticks up to now, checks them, and deletes the schedules. */
  stop(): void {
    this.#isStopped = true;
  }

  async #run(): Promise<void> {
    await this.#repeat(
      async () => {
        await this.#declare();
      },
      () => this.#isStopped,
    );
    const { model, schedules } = this.#deps.oracle;
    const endMs = model.now;
    const left = new Set(names);
    await this.#repeat(
      async () => {
        for (const name of left) {
          if (schedules.check(name, await this.#peek(name)) <= endMs) continue;
          await this.#call(queueMethods.DeleteSchedule, { name });
          left.delete(name);
        }
      },
      () => left.size === 0,
    );
    this.isDone = true;
  }

  async #repeat(step: () => Promise<void>, isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      await this.#deps.cluster.scheduler.sleep(exponential(this.#random, restMs));
      await step().catch(ignoreCallError);
    }
  }

  async #declare(): Promise<unknown> {
    const random = this.#random;
    const name = pick(random, names);
    const seconds = name === 'steady' ? 1 : pick(random, [0, 1, 2, 3]);
    if (seconds === 0) return await this.#call(queueMethods.DeleteSchedule, { name });
    // V8's true or false.
    const payload = Uint8Array.of(0xff, 0x0f, pick(random, [0x54, 0x46]));
    const schedule = { name, topic: name, cron: `*/${seconds} * * * * *`, payload };
    return await this.#call(queueMethods.SetSchedule, { schedule });
  }

  async #peek(topic: string, after?: Uint8Array, view = ''): Promise<readonly TickMessage[]> {
    const request = { topic, after, view, limit: 1000, storedOnly: true };
    const { messages, more, view: kept } = await this.#call(queueMethods.Peek, request);
    const page = messages.map(({ enqueuedVersionstamp, dueMs, tickMs = 0, payload }) => ({
      index: this.#deps.oracle.model.stamps.indexOf(enqueuedVersionstamp),
      dueMs,
      tickMs,
      payload: textOf(payload),
    }));
    return more ? [...page, ...(await this.#peek(topic, messages.at(-1)?.delivery, kept))] : page;
  }

  async #call<Request, Response>(
    method: Method<Request, Response>,
    request: NoInfer<Request>,
  ): Promise<Response> {
    const { cluster } = this.#deps;
    const { hosts, healthyMembers } = cluster;
    const host = pick(
      this.#random,
      this.#isStopped && healthyMembers.length > 0 ? healthyMembers : hosts,
    );
    return await callMethod({ host, cluster }, method, request);
  }
}
