/**
 * Runs one node: starts it, waits for a signal or a fatal error, drains it and returns the exit code. A fatal error
 * exits immediately, which is safe because only durable writes were acknowledged. A corrupt state is the exception: the
 * node is closed, its state is repaired or moved aside, and it restarts in the same process. With `auto-heal`, so
 * is a directory that is beyond repair. A read replica exits instead, and its next start is a new member.
 */
import { once } from 'node:events';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { Random } from '../../base/random.ts';
import { logLines } from '../../base/pinned-messages.ts';
import { Wakeup } from '../../base/waits.ts';
import { needsNewIdentity } from '../../node/index.ts';
import type { CorruptionError, Disk } from '../../storage/index.ts';
import {
  DamagedLogError,
  isSalvaging,
  isStateDamage,
  isUnderRepair,
  NodeDisk,
  OutdatedStateError,
  PinnedDisk,
} from '../../storage/index.ts';
import { openNode } from './compose.ts';
import type { RunningNode } from './compose.ts';
import { DamageRepairs } from './damage-repairs.ts';
import type { NodeConfig } from '../config/config.ts';
import type { ExitCode } from '../exit-codes.ts';
import { exitCodeOfNode, exitCodes } from '../exit-codes.ts';
import type { RenewedCredentials } from './node-credentials.ts';
import { withCurrentTokens } from './node-credentials.ts';
import { openScratch } from './replica-scratch.ts';
import type { Scratch } from './replica-scratch.ts';
import { StartingPorts } from './starting-ports.ts';

/** The process exits if shutdown takes longer than this. The next start recovers. */
const stopTimeoutMs = 10_000;
const firstWait = 'its data directory to be opened and verified';

export type ServeDeps = {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Exits the process immediately. */
  readonly exit: (code: ExitCode) => void;
  /** Registers a listener for uncaught exceptions and unhandled rejections. */
  readonly onUncaught: (listener: (error: unknown) => void) => void;
  /** Aborted on SIGTERM or SIGINT, or when the supervisor exits. */
  readonly signal: AbortSignal;
  /** Gets the check behind `/livez` while a node runs. */
  readonly liveness?: { isLive: () => boolean };
};

type ProcessDeps = ServeDeps & { readonly ports: StartingPorts };

/** Runs a node until `signal` aborts. Resolves to the exit code; never rejects. */
export async function serve(config: NodeConfig, deps: ServeDeps): Promise<ExitCode> {
  const ports = new StartingPorts(deps.clock, deps.logger.child({ node: config.name }));
  const serveNode = config.join?.isReplica === true ? serveReplica : serveMember;
  await ports.hold(config, firstWait);
  try {
    return await serveNode(config, { ...deps, logger: ports.logger, ports });
  } finally {
    await ports.release();
  }
}

async function serveMember(config: NodeConfig, deps: ProcessDeps): Promise<ExitCode> {
  const { clock, random, logger, signal, ports } = deps;
  // One for all runs: files that look damaged may be those of a volume that was just mounted.
  const disk = new PinnedDisk(config.dataDirectory, new NodeDisk(), (error) => run.onFatal(error));
  const repairs = new DamageRepairs({ disk, clock, random, logger, signal });
  // If the directory is unreadable, opening the node reports why.
  const isSalvaged = await isSalvaging(config.dataDirectory, disk).catch(() => false);
  let run: Run = new Run(config, { ...deps, isSalvaged, repairs, disk });
  // Any uncaught error is fatal, because it may have interrupted a state change.
  deps.onUncaught((error) => run.onFatal(error));
  // The loop terminates, because the number of repairs is limited.
  for (;;) {
    const result = await run.untilEnd();
    if (typeof result === 'number') return result;
    if (signal.aborted && isUnderRepair(result)) return exitCodes.done;
    await ports.hold(run.config, 'the repair of its data');
    try {
      await repairs.repair(run.config, result);
    } catch (error) {
      logger.error({ err: error }, logLines.cannotStart);
      return exitCodeOfNode(error);
    }
    const current = await withCurrentTokens(run.config, logger);
    if (signal.aborted) return exitCodes.done;
    await ports.hold(current, firstWait);
    run = new Run(current, { ...deps, isSalvaged, repairs, disk });
  }
}

async function serveReplica(config: NodeConfig, deps: ProcessDeps): Promise<ExitCode> {
  const { logger } = deps;
  let scratch: Scratch;
  try {
    scratch = await openScratch(config.dataDirectory, { disk: new NodeDisk(), logger });
  } catch (error) {
    logger.error({ err: error }, logLines.cannotStart);
    return exitCodeOfNode(error);
  }
  const { dataDirectory, remove, unlock } = scratch;
  const exit = (code: ExitCode): void => {
    remove();
    deps.exit(code);
  };
  const run = new Run({ ...config, dataDirectory }, { ...deps, exit, isSalvaged: false });
  deps.onUncaught((error) => run.onFatal(error));
  const result = await run.untilEnd();
  remove();
  await unlock();
  return typeof result === 'number' ? result : exitCodes.otherError;
}

type RunDeps = ProcessDeps & {
  readonly isSalvaged: boolean;
  readonly repairs?: DamageRepairs;
  readonly disk?: Disk;
};

/** One run of the node, from its start until it is stopped, finds its state corrupt, or ends as a replica. */
class Run {
  #config: NodeConfig;
  readonly #deps: RunDeps;
  readonly #failed = new AbortController();
  #damage: CorruptionError | undefined;
  /** Ends `waitForCopy`. */
  readonly #copyWait: Wakeup;

  constructor(config: NodeConfig, deps: RunDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#copyWait = new Wakeup(deps.clock);
  }

  /** Includes reloaded credentials, so that the next run does not restore withdrawn ones. */
  get config(): NodeConfig {
    return this.#config;
  }

  readonly #onRenewed = (renewed: RenewedCredentials): void => {
    this.#config = { ...this.#config, ...renewed };
  };

  #isHealable(error: unknown): error is CorruptionError {
    const { repairs, isSalvaged } = this.#deps;
    const heals = this.#config.autoHeal && repairs !== undefined && !isSalvaged;
    if (error instanceof DamagedLogError) return repairs !== undefined && !isSalvaged;
    return isStateDamage(error) || (heals && needsNewIdentity(error));
  }

  readonly onFatal = (error: unknown): void => {
    const { logger, exit, isSalvaged } = this.#deps;
    if (!this.#isHealable(error)) {
      logger.error({ err: error }, logLines.fatalError);
      exit(exitCodeOfNode(error));
    } else if (isSalvaged) {
      logger.error({ err: error }, 'the state is damaged');
    } else if (
      this.#damage === undefined ||
      (isUnderRepair(this.#damage) && !isUnderRepair(error))
    ) {
      if (error instanceof DamagedLogError) logger.error({ err: error }, logLines.logDamaged);
      else if (error instanceof OutdatedStateError)
        logger.warn({}, 'the outdated state leaves no room for a snapshot');
      else logger.error({ err: error }, 'the state is damaged');
      this.#damage = error;
      this.#copyWait.wake();
      this.#failed.abort();
    }
  };

  readonly #onReplicaEnded = (reason: string): void => {
    this.#deps.logger.error({ reason }, 'the replica stops; start it again to join as a new one');
    this.#failed.abort();
  };

  /** Resolves once everything is closed. Never rejects. */
  async untilEnd(): Promise<ExitCode | CorruptionError> {
    const { clock, random, logger } = this.#deps;
    const signal = AbortSignal.any([this.#deps.signal, this.#failed.signal]);
    let node: RunningNode;
    try {
      node = await openNode(this.#config, {
        clock,
        random,
        logger,
        disk: this.#deps.disk,
        environment: this.#deps.environment,
        onFatal: this.onFatal,
        ...(this.#deps.repairs && { repairs: this.#deps.repairs }),
        onRenewed: this.#onRenewed,
        onReplicaEnded: this.#onReplicaEnded,
        releasePorts: this.#deps.ports.release,
        signal,
      });
    } catch (error) {
      if (this.#isHealable(error)) this.#damage ??= error;
      if (this.#damage !== undefined || signal.aborted) return this.#damage ?? exitCodes.done;
      logger.error({ err: error }, logLines.cannotStart);
      return exitCodeOfNode(error);
    }
    const { liveness } = this.#deps;
    if (liveness !== undefined) liveness.isLive = () => signal.aborted || node.isLive();
    if (!signal.aborted) await once(signal, 'abort');
    if (this.#damage !== undefined) node.stopServing();
    await this.#waitForCopy();
    const code = await this.#stop(node);
    return this.#damage ?? (this.#failed.signal.aborted ? exitCodes.otherError : code);
  }

  /** Meanwhile the peer port stays open, because the peers may need this node's copies of other records. */
  async #waitForCopy(): Promise<void> {
    if (!isUnderRepair(this.#damage)) return;
    void this.#damage.repair.then(() => this.#copyWait.wake());
    await this.#copyWait.wait(Infinity, this.#deps.signal);
  }

  /** A leader first transfers leadership, which also gives its successor the whole log. */
  async #stop(node: RunningNode): Promise<ExitCode> {
    const { clock, logger, exit } = this.#deps;
    logger.info({}, 'stopping');
    const timer = clock.after(stopTimeoutMs, () => {
      logger.error({ stopTimeoutMs }, logLines.stopTimedOut);
      exit(exitCodes.otherError);
    });
    try {
      await node.close();
    } catch (error) {
      logger.error({ err: error }, logLines.stopFailed);
      if (isStateDamage(error)) this.#damage ??= error;
      return exitCodeOfNode(error);
    } finally {
      timer.cancel();
    }
    logger.info({}, 'stopped');
    return exitCodes.done;
  }
}
