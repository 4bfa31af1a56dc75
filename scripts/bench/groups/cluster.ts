/** Groups on loopback, at default settings. */
import { ClusterClient } from '../../../client/core/index.ts';
import { viewCluster } from '../../../tools/doctor/index.ts';
import { nodeCommand, planGroups, waitFor } from '../../../tools/launcher/index.ts';
import type { NodeLaunch, NodePlan } from '../../../tools/launcher/index.ts';
import { clock } from '../load/grpc-load.ts';
import type { Processes } from '../processes.ts';

const shape = { basePort: 26_512, groups: 9 };

export type BenchGroup = {
  readonly name: string;
  readonly endpoints: readonly string[];
  readonly httpUrls: readonly string[];
  readonly pids: readonly number[];
};

const endpointsOf = (plans: readonly NodePlan[] = []): readonly string[] =>
  plans.map(({ grpcAddress }) => grpcAddress);

export class BenchGroups {
  readonly admin: ClusterClient;
  readonly #processes: Processes;
  readonly #unstarted: (readonly NodePlan[])[];

  /** Starts no group. `processes` stops those that are added. */
  constructor(processes: Processes, nodes = 3, basePort = shape.basePort) {
    this.#processes = processes;
    this.#unstarted = [
      ...planGroups({ ...shape, nodes, basePort }, processes.folder('groups'), [
        '--log-level=error',
      ]),
    ];
    const options = { endpoints: endpointsOf(this.#unstarted[0]), timeoutMs: 30_000 };
    this.admin = processes.own(new ClusterClient(options, { clock }));
  }

  /** Starts the next group, and resolves when it takes databases. */
  async add(launch: Partial<NodeLaunch> = {}): Promise<BenchGroup> {
    const plans = this.#unstarted.shift() ?? [];
    const group = {
      name: plans[0]?.group ?? '',
      endpoints: endpointsOf(plans),
      httpUrls: plans.map(({ httpUrl }) => httpUrl),
      pids: plans.flatMap(
        ({ args }) =>
          this.#processes.start(nodeCommand(args, launch), launch.environment).pid ?? [],
      ),
    };
    await this.leaderOf(group);
    return group;
  }

  /** Waits for a leader that is ready, and returns its endpoint. */
  async leaderOf({ name, endpoints }: BenchGroup): Promise<string> {
    const find = async (): Promise<string | undefined> => {
      const { leader, members } = await viewCluster(this.admin, endpoints);
      if (leader?.health?.unready !== undefined) return undefined;
      return members.find((member) => member.name === leader?.name)?.grpcAddress;
    };
    return await waitFor(`a leader of ${name}`, find, { timeoutMs: 60_000 });
  }
}
