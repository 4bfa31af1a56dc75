/** Moves one database from group to group, and watches who owns it. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../../base/random.ts';
import { Loops } from '../../../verify/chaos/workload/pacing.ts';
import { pick } from '../../../verify/sim/index.ts';
import { OwnerChecker } from './checks.ts';
import type { Group, GroupsCluster } from './cluster.ts';

const cancelledShare = 0.15;
/** A request that took longer may have been sent twice, and a partition may deliver one copy late. */
const promptMsMax = 500;
const lateMsMax = 20_000;

/** `number` is the one that the groups know it by. */
export type Database = {
  readonly name: string;
  readonly id: string;
  readonly number: number;
  readonly group: string;
};
export type Move = { readonly source: Group; readonly target: Group; hasArrived: boolean };

export class Mover extends Loops {
  readonly database: Database;
  readonly owners: OwnerChecker;
  /** The latest. */
  move: Move | undefined;
  readonly #cluster: GroupsCluster;

  constructor(cluster: GroupsCluster, database: Database, random: Random) {
    super();
    this.#cluster = cluster;
    this.database = database;
    this.owners = new OwnerChecker(database.group);
    this.repeat(async () => await this.#askOwners(), 100);
    this.repeat(async () => await this.#move(random), 1000);
  }

  async #askOwners(): Promise<void> {
    for (const group of this.#cluster.groups) {
      const response = await this.#cluster.ask(group, { inspect: this.database.number });
      if (response?.inspection?.isOwner === true)
        this.owners.onClaim(group.name, performance.now());
    }
  }

  async #move(random: Random): Promise<void> {
    const source = this.#cluster.group(this.owners.owner);
    const target = pick(
      random,
      this.#cluster.groups.filter((group) => group !== source),
    );
    const move: Move = { source, target, hasArrived: false };
    this.move = move;
    await this.#request(target.name);
    if (random.next() < cancelledShare) {
      await pause(random.next() * 500);
      await this.#request(source.name);
    }
    while (!this.signal.aborted && !(await this.#isAtRest().catch(() => false))) await pause(250);
    if (this.signal.aborted) return;
    move.hasArrived = this.owners.owner === target.name;
    this.owners.onRest(performance.now());
  }

  async #request(group: string): Promise<void> {
    const startedAt = performance.now();
    this.owners.permit(group);
    const isDone = await this.#cluster.admin.groups.move(this.database.id, group).then(
      () => true,
      () => false,
    );
    const now = performance.now();
    if (!isDone || now - startedAt > promptMsMax) this.owners.permit(group, now + lateMsMax);
  }

  async #isAtRest(): Promise<boolean> {
    const { admin } = this.#cluster;
    const { name } = this.database;
    const { moves, groups } = await admin.groups.list();
    if (groups[0]?.problem !== '' || moves.some(({ database }) => database === name)) return false;
    const listed = (await admin.catalog.databases()).find((each) => each.name === name);
    return listed?.group === this.owners.owner;
  }
}
