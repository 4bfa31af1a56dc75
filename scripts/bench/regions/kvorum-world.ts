/** Kvorum in the benchmark's regions, and applications that run in one of them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { invariant } from '../../../base/invariant.ts';
import { ClusterClient } from '../../../client/core/admin/cluster-client.ts';
import { isSettled, settlePlacement } from '../../../cmd/up/placement.ts';
import { viewCluster } from '../../../tools/doctor/index.ts';
import type { ClusterView } from '../../../tools/doctor/index.ts';
import {
  launchWithRoutes,
  nodeCommand,
  placeInRegions,
  planNodes,
  RegionLinks,
  waitFor,
} from '../../../tools/launcher/index.ts';
import type { LocalProcess, NodePlan } from '../../../tools/launcher/index.ts';
import { sum } from '../../lib/report.ts';
import { runDeno, runProgram } from '../deno.ts';
import { clock } from '../load/grpc-load.ts';
import { valueBytes } from '../load/workloads.ts';
import type { Processes } from '../processes.ts';
import type { MixedLoad, Samples } from './mixed-load.ts';
import type { ProgramOptions } from './program-main.ts';
import { regions, voterRegions } from './topology.ts';

const token = 'token-of-the-benchmark';
const program = join(import.meta.dirname, 'program-main.js');
/** Covers the back-offs of a leader that returns to its region, and of a holder whose lease has lapsed. */
const settleMsMax = 180_000;

export class KvorumWorld {
  readonly #plans: readonly NodePlan[];
  readonly #links: RegionLinks;
  readonly #processes: Processes;
  readonly #client: ClusterClient;
  readonly #running = new Map<NodePlan, LocalProcess>();

  /** Spawns the nodes without waiting for them. */
  static async start(processes: Processes, basePort: number): Promise<KvorumWorld> {
    const tokenPath = processes.folder('token');
    writeFileSync(tokenPath, token, { mode: 0o600 });
    const flags = [
      '--log-level=error',
      `--token-file=${tokenPath}`,
      `--metrics-token-file=${tokenPath}`,
    ];
    const shape = { nodes: voterRegions.length, basePort };
    const plans = placeInRegions(planNodes(shape, processes.folder('kvorum'), flags), regions);
    return new KvorumWorld(plans, await RegionLinks.open(plans), processes);
  }

  private constructor(plans: readonly NodePlan[], links: RegionLinks, processes: Processes) {
    this.#plans = plans;
    this.#links = links;
    this.#processes = processes;
    this.#client = new ClusterClient({ endpoints: this.#endpoints, timeoutMs: 5000 }, { clock });
    for (const region of regions) this.startRegion(region);
  }

  /** Returns the first node of the region. */
  nodeIn(region: string): NodePlan {
    const node = this.#plans.find((plan) => plan.region === region);
    invariant(node !== undefined, `no node is in ${region}`);
    return node;
  }

  startRegion(region: string): void {
    const { nodeArgs, environment } = launchWithRoutes(this.#links.routesFrom(region));
    for (const plan of this.#plans.filter((each) => each.region === region)) {
      const command = nodeCommand(plan.args, { nodeArgs });
      this.#running.set(plan, this.#processes.start(command, environment));
    }
  }

  /** Signals all its nodes at once, and resolves when they have exited. */
  async killRegion(region: string): Promise<void> {
    const own = [...this.#running].filter(([plan]) => plan.region === region);
    await Promise.all(own.map(async ([, child]) => await child.stop('SIGKILL')));
  }

  /** Turns read leases on or off everywhere, and waits until that is in effect. */
  async place({ hasLeases }: { readonly hasLeases: boolean }): Promise<void> {
    const failure = await settlePlacement(
      { leaderRegions: regions, readLeaseRegions: hasLeases ? regions : [] },
      {
        admin: this.#client.admin,
        view: async () => await this.#view(),
        clock,
        isStopping: () => false,
      },
    );
    if (failure !== undefined) throw failure;
    await this.settle();
  }

  /** Waits until every node runs, the leader is in its region, and the leases are as placed. */
  async settle(): Promise<void> {
    const probe = async (): Promise<true | undefined> => {
      const view = await this.#view();
      const isWhole = view.members.every(({ status, impairment }) => status && !impairment);
      return (isWhole && isSettled(view)) || undefined;
    };
    await waitFor('the leader and the leases', probe, { timeoutMs: settleMsMax, intervalMs: 250 });
  }

  /** Runs our client in `region`. It gets all endpoints, and its connections to other regions are delayed. */
  async runClient(region: string, load: MixedLoad): Promise<Samples> {
    const { nodeArgs, environment } = launchWithRoutes(this.#links.routesFrom(region));
    const args = [argumentOf(load, this.#endpoints)];
    return await runProgram(nodeCommand(args, { program, nodeArgs }), environment);
  }

  /** Runs Deno's own client, with the URL of a node in `region`. */
  async runDeno(region: string, load: MixedLoad): Promise<Samples> {
    const environment = { DENO_KV_ACCESS_TOKEN: token, DENO_DIR: this.#processes.folder('deno') };
    return await runDeno([program, argumentOf(load, [this.nodeIn(region).httpUrl])], environment);
  }

  /** Returns how many strong reads the first node of `region` has served, and how many of them at once under a read lease. */
  async countReads(region: string): Promise<{ readonly all: number; readonly atOnce: number }> {
    const headers = { authorization: `Bearer ${token}` };
    const text = await (await fetch(`${this.nodeIn(region).httpUrl}/metrics`, { headers })).text();
    const lines = [...text.matchAll(/^kvorum_reads_served_total\{.*?path="(\w+)".* (\S+)$/gm)];
    const count = (counts: (path: string | undefined) => boolean): number =>
      sum(lines.flatMap(([, path, value]) => (counts(path) ? Number(value) : [])));
    return {
      all: count((path) => path !== 'eventual'),
      atOnce: count((path) => path === 'read_lease'),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#client.close();
    await Promise.all(regions.map(async (region) => await this.killRegion(region)));
    await this.#links.close();
  }

  async #view(): Promise<ClusterView> {
    return await viewCluster(this.#client, this.#endpoints);
  }

  get #endpoints(): readonly string[] {
    return this.#plans.map(({ grpcAddress }) => grpcAddress);
  }
}

function argumentOf(load: MixedLoad, target: readonly string[]): string {
  return JSON.stringify({ ...load, valueBytes, target } satisfies ProgramOptions);
}
