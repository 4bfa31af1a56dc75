/** Forms the cluster, and then keeps moving its databases, through any node. */
import type { Random } from '../../../base/random.ts';
import type { groupWire as wire } from '../../../storage/index.ts';
import { peerAddressOf } from '../node/addresses.ts';
import { between, chance, exponential, pick, streamOf } from '../seeded-random.ts';
import { callOnce, ignoreCallError, type NodeCall } from '../workload/single-call.ts';
import type { Host } from '../world/host.ts';
import type { Ledger } from './ledger.ts';
import type { GroupPlan } from './plan.ts';
import { nameOfGroup, type World } from './world.ts';

const retryMs = 100;

export class Operator {
  readonly #world: World;
  readonly #ledger: Ledger;
  readonly #random: Random;
  #isStopped = false;

  constructor(ledger: Ledger, world: World) {
    this.#world = world;
    this.#ledger = ledger;
    this.#random = streamOf(world.seed, 'group operator');
  }

  async form({ hasReadLeases, databaseCount }: GroupPlan): Promise<void> {
    const { groups } = this.#world.cluster;
    const [first = []] = groups;
    for (const [group, hosts] of groups.entries()) {
      const add = {
        name: nameOfGroup(group),
        peerAddresses: hosts.map(({ number }) => peerAddressOf(number)),
      };
      if (group > 0) await this.#insist(first, administer({ add }));
      if (hasReadLeases && hosts.length > 1) await this.#insist(hosts, grantReadLeases);
    }
    for (let number = 1; number < databaseCount; number += 1) {
      const id = `00000000-0000-4000-8000-${String(number).padStart(12, '0')}`;
      const group = nameOfGroup(number % groups.length);
      await this.#insist(first, administer({ create: { id, name: `db${number}`, group } }));
      this.#ledger.onCreated(id, number % groups.length);
    }
  }

  async keepMoving(durationMs: number): Promise<void> {
    const random = this.#random;
    const { scheduler, groups } = this.#world.cluster;
    if (chance(random, 0.2)) {
      const name = nameOfGroup(groups.length - 1);
      const atMs = between(random, 0.4, 1) * durationMs;
      this.#requestIn(atMs, { remove: { name } });
      if (chance(random, 0.3))
        this.#requestIn(atMs + exponential(random, 500), { remove: { name, cancel: true } });
    }
    const meanMs = pick(random, [200, 500]);
    const sets = streamOf(this.#world.seed, 'sets of moves');
    while (!this.#isStopped) {
      await scheduler.sleep(exponential(random, meanMs));
      const { number: database } = pick(random, this.#ledger.models);
      const from = this.#ledger.directory?.locationOf(database).group ?? 0;
      const to = pick(
        random,
        [...groups.keys()].filter((group) => group !== from),
      );
      // The balancer begins several moves at once.
      const moved = chance(sets, 0.25) ? this.#ledger.models : [{ number: database }];
      for (const { number } of moved)
        this.#requestIn(0, { move: { database: number, group: nameOfGroup(to) } });
      // This cancels the move, or reverses it if it has ended.
      if (chance(random, 0.1))
        this.#requestIn(exponential(random, 80), { move: { database, group: nameOfGroup(from) } });
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Moves every database to `group`. */
  async gather(group: number): Promise<void> {
    const [first = []] = this.#world.cluster.groups;
    for (const { number: database } of this.#ledger.models)
      await this.#insist(first, administer({ move: { database, group: nameOfGroup(group) } }));
  }

  #requestIn(delayMs: number, request: wire.IGroupRequest): void {
    const { cluster, spawn } = this.#world;
    cluster.scheduler.after(delayMs, () => {
      if (!this.#isStopped) spawn(this.#attempt(cluster.hosts, administer(request)));
    });
  }

  async #insist(hosts: readonly Host[], call: NodeCall): Promise<void> {
    while ((await this.#attempt(hosts, call)) === undefined)
      await this.#world.cluster.scheduler.sleep(retryMs);
  }

  async #attempt(hosts: readonly Host[], call: NodeCall): Promise<unknown> {
    return await callOnce(pick(this.#random, hosts), this.#world.cluster, call).catch(
      ignoreCallError,
    );
  }
}

function administer(request: wire.IGroupRequest): NodeCall {
  return async ({ groups }, deadline) =>
    (await groups.catalog.administer(request, deadline)).result;
}

const grantReadLeases: NodeCall = async (process) => {
  await process.changeCluster({ kind: 'setPlacement', readLeaseRegions: ['default'] }, 1000);
  return new Uint8Array();
};
