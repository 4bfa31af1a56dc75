/** The databases of a run with groups. Those of the workloads move continually, and each group has one that stays. */
import type { Clock } from '../../base/clock.ts';
import { defaultDatabaseName, deriveNumber } from '../../storage/index.ts';
import { poll } from '../../tools/launcher/index.ts';
import { streamOf } from '../sim/index.ts';
import { findUnfinished, resultOf } from './checks/moves.ts';
import { recoveryMsMax } from './checks/recovery.ts';
import type { ChaosCluster } from './cluster/cluster.ts';
import { createDatabase } from './cluster/databases.ts';
import { GroupAccess } from './cluster/group-access.ts';
import type { Testbed } from './cluster/testbed.ts';
import { moveMsMax, Mover } from './mover.ts';
import type { CheckResult } from './record.ts';
import { NodeStore } from './workload/node-store.ts';
import { Loops } from './workload/pacing.ts';
import { probeWrite } from './workload/probes.ts';

const writePauseMs = 1000;

type Options = { readonly databases: number; readonly seed: number; readonly token: string };

export class Moves {
  readonly access: GroupAccess;
  readonly movers: Mover[] = [];
  readonly #writing = new Loops();
  readonly #stores: NodeStore[] = [];

  constructor(testbed: Testbed, clock: Clock) {
    this.access = new GroupAccess(testbed, clock);
  }

  /** The default database, which `token` opens, is the first of the `databases` that will move. */
  async createDatabases({ databases, seed, token }: Options): Promise<void> {
    const { admin, testbed } = this.access;
    await this.awaitReady();
    // A node's status has the id that all groups share.
    for (const { name, clusterId } of (await admin.groups.list()).groups)
      testbed.group(name).clusterId = clusterId;
    await admin.groups.setBalancer(false);
    const id =
      (await admin.catalog.databases()).find(({ name }) => name === defaultDatabaseName)?.id ?? '';
    for (let at = 0; at < databases; at += 1) {
      const group = `g${1 + (at % testbed.groups.length)}`;
      const database =
        at === 0
          ? { name: defaultDatabaseName, id, token }
          : await createDatabase(admin, `db${at}`, group);
      const number = at === 0 ? 0 : deriveNumber(database.id, () => false);
      await this.#awaitOwner(testbed.group(group), number);
      this.movers.push(
        new Mover(this.access, { ...database, number, group }, streamOf(seed, database.name)),
      );
    }
    for (const group of testbed.groups) {
      group.token = (await createDatabase(admin, `in-${group.name}`, group.name)).token;
      this.#keepWriting(group);
    }
  }

  /** Rejects if a node stays unready, as a node does whose state has diverged. */
  async awaitReady(): Promise<void> {
    for (const group of this.access.testbed.groups) await group.ready(recoveryMsMax);
  }

  /** Requests no further move, and checks that the healed cluster finishes the last moves. */
  async finish(): Promise<CheckResult> {
    const { admin, testbed } = this.access;
    await Promise.all(this.movers.map(async (mover) => await mover.stopMoving()));
    let findings: readonly string[] = [];
    const check = async (): Promise<true | undefined> => {
      findings = findUnfinished(await admin.groups.list());
      return findings.length === 0 || undefined;
    };
    await poll(check, { timeoutMs: moveMsMax, intervalMs: 500 });
    await Promise.all(this.movers.map(async (mover) => await mover.stop()));
    await this.awaitReady();
    return resultOf('moves end', findings, [
      testbed.groups.length,
      'groups are ready, with no move and no copy left',
    ]);
  }

  async stop(): Promise<void> {
    await Promise.all([this.#writing, ...this.movers].map(async (loops) => await loops.stop()));
    for (const store of this.#stores) store.close();
    this.access.close();
  }

  /** Clients are not told a database's number, so the group confirms the derived number. */
  async #awaitOwner(group: ChaosCluster, number: number): Promise<void> {
    await group.until(`${group.name} to own database ${number}`, recoveryMsMax, async () => {
      const response = await this.access.ask(group, { inspect: number });
      return response?.inspection?.isOwner === true || undefined;
    });
  }

  /** Disk faults need writes, also in a group that all moving databases have left. */
  #keepWriting({ watcherRoutes, token }: ChaosCluster): void {
    for (const { endpoint } of watcherRoutes) {
      const store = new NodeStore(endpoint, token);
      this.#stores.push(store);
      this.#writing.repeat(async () => await store.atomic(probeWrite), writePauseMs);
    }
  }
}
