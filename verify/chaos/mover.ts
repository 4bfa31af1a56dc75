/** Moves one database from group to group, and watches who owns it. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../base/random.ts';
import { poll } from '../../tools/launcher/index.ts';
import { pick } from '../sim/index.ts';
import { OwnerChecker } from './checks/moves.ts';
import type { ChaosCluster } from './cluster/cluster.ts';
import type { CreatedDatabase } from './cluster/databases.ts';
import type { GroupAccess } from './cluster/group-access.ts';
import { canServe } from './cluster/quorum.ts';
import { Loops } from './workload/pacing.ts';

/** Without faults. Longer than the longest pause between the attempts of a move. */
export const moveMsMax = 120_000;
const usualMoveMs = 10_000;
const cancelledShare = 0.15;
/** A request that took longer may have been sent twice, and a partition may deliver one copy late. */
const promptMsMax = 500;
const lateMsMax = 20_000;
const askPauseMs = 200;
const pollMs = 500;
/** A database rests for as long as its move took, within these bounds, so that copies do not take all of the CPU. */
const restMs = { min: 3000, max: 15_000 };

/** The groups know the database by `number`. `group` is its first owner. */
type Database = CreatedDatabase & { readonly number: number; readonly group: string };

export type Move = {
  readonly source: ChaosCluster;
  readonly target: ChaosCluster;
  /** Absent while the move is in progress. */
  end?: { readonly at: number; readonly hasArrived: boolean };
};

export class Mover extends Loops {
  readonly database: Database;
  readonly owners: OwnerChecker;
  /** The latest. */
  move: Move | undefined;
  requestCount = 0;
  readonly #access: GroupAccess;
  readonly #random: Random;
  readonly #moving = new Loops();

  constructor(access: GroupAccess, database: Database, random: Random) {
    super();
    this.#access = access;
    this.#random = random;
    this.database = database;
    this.owners = new OwnerChecker(database.group);
  }

  /** Whether the faults leave the database the groups that it needs. */
  get hasQuorum(): boolean {
    const { move, owners } = this;
    const { testbed } = this.#access;
    const isMoving = move !== undefined && move.end === undefined;
    return canServe(
      isMoving ? [move.source, move.target] : [testbed.group(owners.owner)],
      testbed.network,
    );
  }

  start(): void {
    this.repeat(async () => await this.#askOwners(), askPauseMs);
    this.#moving.repeat(async () => await this.#move(), 0);
  }

  /** The groups are still asked for the owner until `stop`. */
  async stopMoving(): Promise<void> {
    await this.#moving.stop();
  }

  override async stop(): Promise<void> {
    await Promise.all([this.stopMoving(), super.stop()]);
  }

  async #askOwners(): Promise<void> {
    for (const group of this.#access.testbed.groups) {
      const response = await this.#access.ask(group, { inspect: this.database.number });
      if (response?.inspection?.isOwner === true)
        this.owners.onClaim(group.name, performance.now());
    }
  }

  async #move(): Promise<void> {
    const { testbed } = this.#access;
    const { signal } = this.#moving;
    const random = this.#random;
    const startedAt = performance.now();
    const source = testbed.group(this.owners.owner);
    const target = pick(
      random,
      testbed.groups.filter((group) => group !== source),
    );
    const move: Move = { source, target };
    this.move = move;
    // The first move is never cancelled, so that the shortest run has a change of owner.
    const isCancelled = this.requestCount > 0 && random.next() < cancelledShare;
    await this.#request(target.name);
    if (isCancelled) {
      await pause(random.next() * 500);
      await this.#request(source.name);
    }
    // Asking for the moves makes every group report, so first wait for the cheaper sign.
    const hasLeft = (): true | undefined =>
      signal.aborted || isCancelled || this.owners.owner !== source.name || undefined;
    await poll(hasLeft, { timeoutMs: usualMoveMs, intervalMs: askPauseMs });
    while (!signal.aborted && !(await this.#isAtRest().catch(() => false))) await pause(pollMs);
    if (signal.aborted) return;
    const at = performance.now();
    move.end = { at, hasArrived: this.owners.owner === target.name };
    this.owners.onRest(at);
    const ms = Math.min(restMs.max, Math.max(restMs.min, at - startedAt));
    await pause(ms, undefined, { signal }).catch(() => undefined);
  }

  async #request(group: string): Promise<void> {
    const startedAt = performance.now();
    this.requestCount += 1;
    this.owners.permit(group);
    const isDone = await this.#access.admin.groups.move(this.database.id, group).then(
      () => true,
      () => false,
    );
    const now = performance.now();
    if (!isDone || now - startedAt > promptMsMax) this.owners.permit(group, now + lateMsMax);
  }

  /** A node lists the moves from its copy of the directory, which may lag. So that node must lead the first group. */
  async #isAtRest(): Promise<boolean> {
    const { name } = this.database;
    const admin = await this.#access.firstLeader();
    if (admin === undefined) return false;
    const { moves, groups } = await admin.groups.list();
    if (groups[0]?.problem !== '' || moves.some(({ database }) => database === name)) return false;
    const listed = (await admin.catalog.databases()).find((each) => each.name === name);
    return listed?.group === this.owners.owner;
  }
}
