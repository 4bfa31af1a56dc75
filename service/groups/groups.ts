/** A node's part in a cluster of several Raft groups. Until groups are used, it runs no task. */
import type { DatabaseNumber, Term } from '../../base/brand.ts';
import { ignoreFailure, reasonOf } from '../../base/errors.ts';
import type { RunningTask, TaskName } from '../../base/scheduler.ts';
import type { DirectoryReads, groupWire as wire } from '../../storage/index.ts';
import { Balancer } from './balancing/balancer.ts';
import { CheckIn } from './recovery/check-in.ts';
import { ClusterCatalog } from './cluster-catalog.ts';
import { GroupContext, ignoreUnlessDamage, type GroupDeps } from './context.ts';
import { DatabaseAdmin } from './directory/database-admin.ts';
import { DirectoryWriter } from './directory/directory-writer.ts';
import { DirectoryFollower } from './directory/follower.ts';
import { GroupAdmin } from './directory/group-admin.ts';
import { serveGroupCall, type GroupParts } from './group-server.ts';
import { GroupLinks, type CallGroupNode } from './links.ts';
import { LoadReporter } from './balancing/load-report.ts';
import { Mover } from './moves/mover.ts';
import { Reconnection } from './recovery/reconnection.ts';
import { Routing } from './routing.ts';
import { VersionCeiling } from './directory/version-ceiling.ts';

const idleMs = 500;
const warningIntervalMs = 60_000;

export class Groups {
  readonly context: GroupContext;
  readonly links: GroupLinks;
  readonly routing: Routing;
  readonly catalog: ClusterCatalog;
  readonly ceiling: VersionCeiling;
  readonly #parts: GroupParts;
  readonly #mover: Mover;
  readonly #checkIn: CheckIn;
  readonly #balancer: Balancer;
  #tasks: Readonly<Record<'directory' | 'moves', RunningTask>> | undefined;
  #seen:
    | {
        readonly directory: DirectoryReads;
        readonly changeCount: number;
        readonly clusterVersion: number;
        readonly term: Term | undefined;
      }
    | undefined;
  #warnedAt = -Infinity;

  constructor(deps: GroupDeps, callNode: CallGroupNode) {
    const context = (this.context = new GroupContext(deps));
    const links = (this.links = new GroupLinks(context, callNode, this.serve));
    const writer = new DirectoryWriter(context, links);
    const databases = new DatabaseAdmin(context, links, writer);
    this.routing = new Routing(context);
    this.catalog = new ClusterCatalog(context, links, this.routing);
    this.#mover = new Mover(context, links, () => this.#tasks?.moves.wake());
    this.#balancer = new Balancer(context, writer, databases);
    this.#checkIn = new CheckIn(context, links);
    const groups = new GroupAdmin(context, links, writer);
    const ceiling = (this.ceiling = new VersionCeiling(context));
    this.#parts = {
      ceiling,
      context,
      links,
      writer,
      databases,
      groups,
      checkIn: this.#checkIn,
      reconnection: new Reconnection(context, links, writer, groups),
      follower: new DirectoryFollower(context, links, ceiling, () => this.#tasks?.directory.wake()),
      reporter: new LoadReporter(context, this.#mover),
    };
  }

  /** Never rejects. */
  readonly serve = async (request: wire.GroupRequest): Promise<wire.IGroupResponse> =>
    await serveGroupCall(this.#parts, request).catch((error: unknown) => {
      if (!this.context.isStopped) this.context.deps.onFatal(error);
      return { redirect: '', errorCode: 'OUTCOME_UNKNOWN', errorMessage: 'its leader is stopping' };
    });

  /** True while the database's writes must wait: they outrun its move, or the database may have left this group. */
  holdsWrites(database: DatabaseNumber): boolean {
    return this.#checkIn.holdsWrites || this.#mover.holdsWrites(database);
  }

  /** Call after the node has applied entries or installed a snapshot. */
  onApplied(): void {
    if (!(this.routing.isNeeded || this.context.directory.identity) || this.context.isStopped)
      return;
    const { directory, term } = this.context;
    const { changeCount } = directory;
    const { clusterVersion } = this.context.deps.machine;
    const seen = this.#seen;
    if (
      seen?.directory === directory &&
      seen.changeCount === changeCount &&
      seen.term === term &&
      seen.clusterVersion === clusterVersion
    )
      return;
    this.#seen = { directory, changeCount, clusterVersion, term };
    // The other groups follow a rise at once, and not only at their next pull.
    if (
      term !== undefined &&
      this.context.isFirst &&
      clusterVersion > (seen?.clusterVersion ?? Infinity)
    )
      this.#parts.writer
        .publish(this.context.deadlineIn(idleMs))
        .catch(ignoreFailure)
        .catch(this.context.deps.onFatal);
    this.#tasks ??= {
      directory: this.#start(
        'directory',
        () => 0,
        async (own) => await this.#tendDirectory(own),
      ),
      moves: this.#start(
        'moves',
        () => this.#mover.workerCount,
        (own) =>
          this.context.isIsolated || this.context.deps.isSalvaged === true
            ? idleMs
            : this.#mover.startWorkers(own),
      ),
    };
    this.#tasks.moves.wake();
    if (
      seen?.term !== term ||
      this.#balancer.hasWaitingMoves ||
      this.context.groups.some(({ isDraining }) => isDraining)
    )
      this.#tasks.directory.wake();
    this.routing.notify();
  }

  /** The caller must also end the calls in flight. */
  async stop(): Promise<void> {
    this.context.stop();
    await Promise.all(Object.values(this.#tasks ?? {}).map(async (task) => await task.stop()));
  }

  async #tendDirectory(term: Term): Promise<number> {
    const { isolation, groups, directory } = this.context;
    if (isolation === 'detached' && directory.ownNumber === 0 && groups.length === 1)
      await this.#parts.reconnection.run(
        { groups: [] },
        { term, deadline: this.context.deadlineIn(idleMs) },
      );
    if (isolation !== undefined) return idleMs;
    return await (this.context.isFirst ? this.#balancer : this.#parts.follower).step(term);
  }

  #start(
    name: TaskName,
    amount: () => number,
    step: (term: Term) => number | Promise<number>,
  ): RunningTask {
    const { context } = this;
    const { scheduler, clock, logger } = context.deps;
    return scheduler.start({
      name,
      backlog: () => ({ amount: amount(), ratio: 0 }),
      step: async () => {
        const { term } = context;
        this.#checkIn.tend();
        try {
          return { done: 0, idleMs: term === undefined ? idleMs : await step(term) };
        } catch (error) {
          ignoreUnlessDamage(error);
          if (context.term === term && clock.monotonic() >= this.#warnedAt + warningIntervalMs) {
            this.#warnedAt = clock.monotonic();
            logger.warn({ problem: reasonOf(error) }, 'could not update the directory of groups');
          }
          return { done: 0, idleMs };
        }
      },
    });
  }
}
