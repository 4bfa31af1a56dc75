/** Asks for health reports throughout a run, over links without faults, and tests each one for the checker. */
import { isVoter } from '../../tools/doctor/index.ts';
import { waitFor } from '../../tools/launcher/index.ts';
import { HealthReportChecker } from './checks/health-reports.ts';
import type { ChaosCluster } from './cluster/cluster.ts';
import { countSpareVoters } from './cluster/quorum.ts';
import { respondsOk } from './cluster/responds-ok.ts';
import { NodeStore } from './workload/node-store.ts';
import { Loops } from './workload/pacing.ts';
import { probeKey } from './workload/probes.ts';

const pauseMs = 1000;
const checks = [
  { path: '/readyz', options: {} },
  { path: '/readyz/eventual', options: { consistency: 'eventual' } },
] as const;

export class HealthProbes extends Loops {
  readonly checker: HealthReportChecker;
  readonly #cluster: ChaosCluster;
  readonly #now: () => number;
  readonly #stores: NodeStore[] = [];
  /** By source: whether it has reported full health since `expectHealthy` was called. */
  readonly #isHealthy = new Map<string, boolean>();

  constructor(cluster: ChaosCluster, now: () => number) {
    super();
    this.checker = new HealthReportChecker(cluster.electionTimeoutMs);
    this.#cluster = cluster;
    this.#now = now;
    for (const route of cluster.watcherRoutes) this.#probeReadiness(route);
    this.#start('the status', async () => await this.#probeTolerance());
  }

  override async stop(): Promise<void> {
    await super.stop();
    for (const store of this.#stores) store.close();
  }

  /** Waits for every source to report full health. Call it once the cluster has recovered. */
  async expectHealthy(): Promise<void> {
    const sources = this.#isHealthy;
    for (const source of sources.keys()) sources.set(source, false);
    const areHealthy = (): true | undefined => [...sources.values()].every(Boolean) || undefined;
    await waitFor('full health', areHealthy).catch(() => undefined);
    for (const [source, isHealthy] of sources) if (!isHealthy) this.checker.onFalseAlarm(source);
  }

  /** `probe` returns whether the source reports full health. */
  #start(source: string, probe: () => Promise<boolean>): void {
    this.#isHealthy.set(source, false);
    this.repeat(async () => {
      if (await probe()) this.#isHealthy.set(source, true);
    }, pauseMs);
  }

  #probeReadiness({ name, endpoint, httpUrl }: ChaosCluster['watcherRoutes'][number]): void {
    const store = new NodeStore(endpoint, this.#cluster.token);
    this.#stores.push(store);
    const { replica } = this.#cluster;
    const isReplica = name === replica?.name;
    for (const { path, options } of checks) {
      const source = `${path} of ${name}`;
      let lastTerm = 0;
      this.#start(source, async () => {
        const isReady = await respondsOk(`${httpUrl}${path}`);
        const at = this.#now();
        const read = isReady ? await store.get([probeKey], options) : undefined;
        const failure = read?.kind === 'failed' ? read.reason : undefined;
        if (isReplica && path === '/readyz' && failure !== undefined) {
          const term = (await this.#cluster.statusOf(replica))?.status.term ?? lastTerm;
          if (term > lastTerm) this.checker.onNewTerm(source);
          lastTerm = term;
        }
        this.checker.onReadiness(source, at, { isReady, failure, isReplica });
        return isReady;
      });
    }
  }

  async #probeTolerance(): Promise<boolean> {
    const { nodes, endpoints, network } = this.#cluster;
    const { members, leader, toleratedFailures } = await this.#cluster.view();
    const voters = nodes.filter((_, at) =>
      members.some((member) => isVoter(member) && member.grpcAddress === endpoints[at]),
    );
    const actual = countSpareVoters(
      voters.filter((node) => node.canWrite),
      voters.length,
      network,
    );
    const reported = leader === undefined ? -1 : toleratedFailures;
    this.checker.onTolerance(this.#now(), { reported, actual });
    return reported >= 0 && reported === actual;
  }
}
