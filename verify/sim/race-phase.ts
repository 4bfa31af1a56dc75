/**
 * Stages sequences that random clients and faults seldom produce; the usual checkers check the results. It comes last in a
 * run, so a new race leaves the mutants' known seeds valid.
 */
import { encodeKey, type Mutation } from '../../api/model/index.ts';
import type { Random } from '../../base/random.ts';
import type { Cluster } from './cluster.ts';
import type { ClientOracle } from './oracle/client-oracle.ts';
import { textOf } from './oracle/model/model-key.ts';
import { between, chance, pick } from './seeded-random.ts';
import { bytesOf, Client } from './workload/client.ts';
import { markedWrite, setCounter } from './workload/mutations.ts';
import type { Operation } from './workload/operation.ts';
import type { Users } from './workload/users.ts';
import { Watcher, watchMs } from './workload/watcher.ts';
import type { Findings } from './world/findings.ts';
import type { Host } from './world/host.ts';

const prefix = textOf(encodeKey(['race']));
const keys = ['a', 'b', 'c'].map((name) => prefix + textOf(encodeKey([name])));
const list: Operation = { kind: 'list', prefix, consistency: 'strong', limit: 0, reverse: false };
const deletion: Mutation = {
  kind: 'deleteRange',
  key: bytesOf(prefix),
  end: bytesOf(`${prefix}\xff`),
};

/** The number and the write ids are above those of the workloads. */
const clientOptions = { number: 41, thinkMs: 0, timeoutMs: 1500, deadlineMs: 1500 };
const firstWrite = 4_000_000;
const rounds = 3;
/** About the time between two of the leader's scans of deleted ranges. */
const delayMs = [150, 300] as const;

type Deps = {
  readonly cluster: Cluster;
  readonly oracle: ClientOracle;
  readonly findings: Findings;
  readonly users: Users;
  readonly random: Random;
  readonly until: (boundMs: number, holds: () => boolean) => Promise<boolean>;
};

export class RacePhase {
  readonly #deps: Deps;
  readonly #client: Client;
  #nextWrite = firstWrite;

  constructor(deps: Deps) {
    const script = { next: () => list, onResult: () => undefined };
    this.#deps = deps;
    this.#client = new Client(clientOptions, { ...deps, script, onCompleted: () => undefined });
  }

  async run(): Promise<void> {
    const { cluster, random, users } = this.#deps;
    cluster.trace(undefined, () => 'staged races begin');
    for (let round = 0; round < rounds; round += 1) {
      const host = pick(random, cluster.healthyMembers);
      await this.#call(host, this.#setAll());
      users.slowReader?.readAcrossCheckpoint(host);
      await this.#refillDeletedRange(host);
    }
    await this.#strandWatcher();
  }

  /** Deletes a range whose list is cached, and sets its keys again before they are reclaimed. */
  async #refillDeletedRange(host: Host): Promise<void> {
    const { cluster, random } = this.#deps;
    await this.#call(host, list, list, this.#write([deletion]), list);
    const { leader = host } = cluster;
    // The sets cannot commit yet, so the leader's next scan lists the records that they replace.
    this.#isolate(leader);
    cluster.scheduler.after(between(random, ...delayMs), () => cluster.network.healAll());
    await this.#call(leader, this.#setAll(), list);
    await this.#deps.until(delayMs[1], () => false);
    await this.#call(host, list);
  }

  /** A client leaves a partitioned node only after a longer time than any fault lasts. */
  async #strandWatcher(): Promise<void> {
    const { cluster, oracle, random, until } = this.#deps;
    const { leader, healthyMembers } = cluster;
    const followers = healthyMembers.filter((host) => host !== leader && cluster.canLose(host));
    if (leader === undefined || followers.length === 0) return;
    const firstHost = pick(random, followers);
    const watcher = new Watcher(
      { name: 'stranded watcher', keys, restMs: 0, firstHost },
      { ...this.#deps, model: oracle.model },
    );
    watcher.start();
    await until(watchMs, () => watcher.isCurrent);
    this.#isolate(firstHost);
    await this.#call(leader, this.#setAll());
    await until(watchMs, () => watcher.isCurrent);
    watcher.checkEnd();
  }

  #isolate(host: Host): void {
    const { cluster } = this.#deps;
    cluster.trace(host, () => 'is cut off from its peers');
    for (const { number } of cluster.hosts.filter((peer) => peer !== host)) {
      cluster.network.block(host.number, number);
      cluster.network.block(number, host.number);
    }
  }

  #setAll(): Operation {
    const sets = keys.map((key) => setCounter(key, this.#nextWrite));
    return this.#write(sets, chance(this.#deps.random, 0.5));
  }

  #write(mutations: readonly Mutation[], areSeparate = false): Operation {
    const write = { checks: [], mutations, areSeparate };
    return markedWrite(clientOptions.number, this.#nextWrite++, write);
  }

  /** Sends each operation as soon as the previous one has ended or timed out. */
  async #call(host: Host, ...operations: Operation[]): Promise<void> {
    const sendNext = (): void => {
      const operation = operations.shift();
      if (operation !== undefined) this.#client.call(host, operation, sendNext);
    };
    sendNext();
    await this.#deps.until(Infinity, () => this.#client.isIdle);
  }
}
