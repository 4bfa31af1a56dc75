/** `kvorum up`: a local cluster with one process per node, under a supervisor. On a terminal, keys inject faults. */
import type { Clock } from '../../base/clock.ts';
import type { LinkedNode, NodeLinks } from '../../chaos/index.ts';
import { isListening } from '../../launcher/index.ts';
import type { NodePlan } from '../../launcher/index.ts';
import { generateToken, findTokenProblem } from '../access-token.ts';
import type { RandomBytes } from '../access-token.ts';
import type { ClientOptions, KvClient, OpenClient } from '../cli/client-port.ts';
import { viewCluster } from '../../doctor/index.ts';
import type { ClusterView } from '../../doctor/index.ts';
import type { CommandIo } from '../cli/command-io.ts';
import { CommandError, UsageError } from '../cli/errors.ts';
import { formatView } from '../cli/cluster/status.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { ClusterDirectory } from './cluster-directory.ts';
import { LoadDisplay } from './load-display.ts';
import { boundLog, readLogSince, readLogTail } from './node-logs.ts';
import type { ShapeFlags } from './plan.ts';
import { decideShape, tokenPathIn } from './plan.ts';
import { Printer } from './printer.ts';
import type { LoadClient } from './sample-load.ts';
import { describeEvent, describeRefusal, describeFault, welcome } from './screen.ts';
import type { LeaderFault } from './screen.ts';
import { Supervisor } from './supervisor.ts';
import type { NodeSpawner } from './supervisor.ts';

const readyTimeoutMs = 60_000;
const readyPollMs = 50;
const logPollMs = 500;
/** How long `up` polls for a new leader after a fault. */
const successorTimeoutMs = 10_000;

export type UpOptions = ShapeFlags & {
  readonly directory: string;
  /** The default database's token. Undefined: the stored one, or a new one. */
  readonly token: string | undefined;
  /** The token for `up`'s own status requests; needed if the cluster has an admin token. */
  readonly callerToken: string | undefined;
  /** Prints only warnings. */
  readonly quiet: boolean;
  readonly color: boolean;
  /** Also prints the log lines of all nodes. */
  readonly verbose: boolean;
  /** Puts proxies between the nodes, so that the leader can be partitioned. */
  readonly chaos: boolean;
};

export type Links = Pick<NodeLinks, 'launchOf' | 'isolated' | 'isolate' | 'heal' | 'close'>;

export type UpDeps = {
  readonly clock: Clock;
  readonly io: CommandIo;
  readonly spawner: NodeSpawner;
  readonly openClient: OpenClient;
  /** Opens a client of the default database. */
  readonly openLoadClient: (options: ClientOptions) => LoadClient;
  readonly openLinks: (nodes: readonly LinkedNode[]) => Promise<Links>;
  readonly randomBytes: RandomBytes;
  /** Calls `listener` with each key press. Returns a function that unsubscribes. */
  readonly onKey: (listener: (key: string) => void) => () => void;
};

/** Runs until a key or a signal stops it. Starts nothing if the directory or a port is in use. */
export async function up(options: UpOptions, deps: UpDeps): Promise<ExitCode> {
  if (options.directory === '') throw new UsageError('--dir: must not be empty');
  const problem = options.token === undefined ? undefined : findTokenProblem(options.token);
  if (problem !== undefined) throw new UsageError(`--token: ${problem}`);
  const directory = new ClusterDirectory(options.directory);
  const recorded = directory.readShape();
  if ('problem' in recorded) throw new UsageError(recorded.problem);
  const decided = decideShape(options, recorded.shape);
  if ('problems' in decided) throw new UsageError(decided.problems.join('\n'));
  if (options.chaos && decided.shape.nodes === 1) {
    throw new UsageError('--chaos: a cluster of one node has no links; use it with more nodes');
  }
  const logLevel = options.verbose ? 'debug' : 'info';
  const flags = [`--log-level=${logLevel}`, `--token-file=${tokenPathIn(options.directory)}`];
  const plans = directory.planNodes(decided.shape, flags);
  const obstacles = await directory.findProblems(plans);
  if (obstacles.length > 0) {
    throw new CommandError(obstacles.join('\n'), {
      exitCode: exitCodes.otherError,
      code: 'IN_USE',
    });
  }
  const token = claim(() => {
    directory.claim(decided.shape, plans);
    return directory.loadOrCreateToken(options.token, () => generateToken(deps.randomBytes));
  });
  let links: Links | undefined;
  try {
    if (options.chaos) {
      const nodes = plans.map(({ name, ports }) => ({ name, peerPort: ports[2] }));
      links = await deps.openLinks(nodes);
    }
    return await new LocalCluster({ ...options, token }, plans, deps, links).run();
  } finally {
    await links?.close();
    directory.release();
  }
}

function claim(make: () => string): string {
  try {
    return make();
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new UsageError(`--dir: the directory can't be used: ${reason}`, { cause: error });
  }
}

/** One run of `up`. */
class LocalCluster {
  readonly #options: UpOptions & { readonly token: string };
  readonly #plans: readonly NodePlan[];
  readonly #deps: UpDeps;
  /** Undefined without `--chaos`. */
  readonly #links: Links | undefined;
  readonly #client: KvClient;
  readonly #supervisor: Supervisor;
  readonly #printer: Printer;
  readonly #logOffsets = new Map<string, number>();
  /** The nodes whose logs could not be read at the last poll. */
  readonly #lostLogs = new Set<string>();
  readonly #stopped: Promise<void>;
  #requestStop: () => void = () => undefined;
  #isStopping = false;
  #onGiveUp: (code: ExitCode) => void = () => undefined;
  #load: LoadDisplay | undefined;

  constructor(
    options: UpOptions & { readonly token: string },
    plans: readonly NodePlan[],
    deps: UpDeps,
    links: Links | undefined,
  ) {
    this.#options = options;
    this.#plans = plans;
    this.#deps = deps;
    this.#links = links;
    this.#printer = new Printer(deps.io, options);
    this.#client = deps.openClient({
      endpoints: this.#endpoints,
      timeoutMs: 1_000,
      token: options.callerToken,
    });
    this.#stopped = new Promise((settle) => {
      this.#requestStop = settle;
    });
    const linked = plans.map((plan) =>
      links === undefined ? plan : { ...plan, launch: links.launchOf(plan.name) },
    );
    this.#supervisor = new Supervisor(linked, {
      clock: deps.clock,
      spawner: deps.spawner,
      report: (event) => {
        const text = describeEvent(event, readLogTail(event.node.logPath));
        if (text !== undefined) this.#warn(text);
        if (event.kind === 'gaveUp') this.#onGiveUp(toExitCode(event.exit.code));
      },
    });
  }

  async run(): Promise<ExitCode> {
    const endSignals = this.#deps.io.onInterrupt(() => {
      this.#interrupt();
    });
    const startedAt = this.#deps.clock.monotonic();
    this.#supervisor.start();
    this.#followLogs();
    let endKeys: (() => void) | undefined;
    try {
      const problem = await this.#waitUntilReady(startedAt);
      if (problem !== undefined) return problem;
      if (this.#deps.io.stdinIsTerminal && !this.#isStopping) {
        endKeys = this.#deps.onKey((key) => {
          void this.#onKey(key);
        });
      }
      await this.#stopped;
      return exitCodes.done;
    } finally {
      this.#isStopping = true;
      endKeys?.();
      this.#print('stopping');
      await this.#endLoad();
      await this.#supervisor.stop();
      this.#client.close();
      endSignals();
      this.#print('stopped; the data stay where they are');
    }
  }

  /** The first interrupt stops the nodes gracefully, the second kills them. */
  #interrupt(): void {
    if (this.#isStopping) this.#supervisor.killAll();
    this.#isStopping = true;
    this.#requestStop();
  }

  /** Waits until all nodes respond and one leads. Returns an exit code if that fails. */
  async #waitUntilReady(startedAt: number): Promise<ExitCode | undefined> {
    let gaveUp: ExitCode | undefined;
    this.#onGiveUp = (code) => {
      gaveUp = code;
    };
    const { clock } = this.#deps;
    while (!this.#isStopping) {
      const able = [...this.#supervisor.states.values()].filter((state) => state !== 'failed');
      if (gaveUp !== undefined && able.length < this.#quorum) return gaveUp;
      const view = await this.#view(able.length);
      if (view?.refusal !== undefined) {
        this.#print(`the nodes are up\n${this.#refusal}`);
        return undefined;
      }
      if (view?.leader !== undefined) {
        this.#print(
          welcome({
            plans: this.#plans,
            upCount: countResponding(view),
            leader: view.leader.name,
            directory: this.#options.directory,
            // Output that is not a terminal may end up in a log, so it gets no secret.
            token: this.#deps.io.stdoutIsTerminal ? this.#options.token : undefined,
            tookMs: clock.monotonic() - startedAt,
            hasKeys: this.#deps.io.stdinIsTerminal,
            hasLinks: this.#links !== undefined,
          }),
        );
        return undefined;
      }
      if (clock.monotonic() - startedAt > readyTimeoutMs) {
        this.#warn(
          `no leader after ${readyTimeoutMs / 1000} s; see the logs: ` +
            this.#plans.map(({ logPath }) => logPath).join(' '),
        );
        return exitCodes.unavailable;
      }
      await this.#pause(readyPollMs);
    }
    return undefined;
  }

  /** Returns the cluster's status once at least `countMin` nodes respond. */
  async #view(countMin: number): Promise<ClusterView | undefined> {
    const listening = await Promise.all(
      this.#plans.map(async ({ ports }) => await isListening(ports[1])),
    );
    if (listening.filter(Boolean).length < countMin) return undefined;
    const view = await viewCluster(this.#client, this.#endpoints);
    // A node that rejects the token is up.
    if (view.refusal !== undefined) return view;
    return countResponding(view) < countMin ? undefined : view;
  }

  async #onKey(key: string): Promise<void> {
    switch (key) {
      case 'k':
      case 'p':
        await this.#injectLeaderFault(key === 'k' ? 'kill' : 'pause');
        return;
      case 'c':
        if (this.#links !== undefined) await this.#injectLeaderFault('cut off');
        else this.#print('to cut the leader off from the others, start again with --chaos');
        return;
      case 'l':
        if (this.#load === undefined) this.#beginLoad();
        else await this.#endLoad();
        return;
      case 's':
        await this.#showStatus();
        return;
      case 'h':
        this.#heal();
        return;
      case 'q':
      case '\u0003':
      case '\u0004':
        this.#interrupt();
        return;
      default:
    }
  }

  #heal(): void {
    const healed = new Set([...(this.#links?.isolated ?? []), ...this.#supervisor.heal()]);
    this.#links?.heal();
    this.#print(healed.size === 0 ? 'every node runs' : `healed ${[...healed].join(', ')}`);
  }

  async #injectLeaderFault(fault: LeaderFault): Promise<void> {
    const view = await viewCluster(this.#client, this.#endpoints);
    const name = view.leader?.name;
    if (name === undefined) {
      const noLeader = 'there is no leader now; press h to heal, or wait for an election';
      this.#print(view.refusal === undefined ? noLeader : this.#refusal);
      return;
    }
    if (fault === 'cut off') this.#links?.isolate(name);
    else if (!this.#supervisor[fault](name)) return;
    this.#load?.onFault(`${fault} ${name}`);
    const hasQuorum = this.#connectedCount >= this.#quorum;
    this.#print(describeFault({ fault, name, hasQuorum }));
    if (hasQuorum) await this.#announceSuccessor(name);
  }

  async #announceSuccessor(formerLeader: string): Promise<void> {
    const { clock } = this.#deps;
    const deadline = clock.monotonic() + successorTimeoutMs;
    while (!this.#isStopping && clock.monotonic() < deadline) {
      const { leader } = await viewCluster(this.#client, this.#endpoints);
      if (leader !== undefined && leader.name !== formerLeader) {
        this.#print(`${leader.name} leads now`);
        return;
      }
      await this.#pause(readyPollMs);
    }
  }

  #beginLoad(): void {
    const { clock, io, openLoadClient } = this.#deps;
    const { token } = this.#options;
    this.#print('clients write and read from now on; press l to end them');
    this.#load = new LoadDisplay({
      client: openLoadClient({ endpoints: this.#endpoints, timeoutMs: 1_000, token }),
      clock,
      printer: this.#printer,
      isTerminal: io.stdoutIsTerminal,
      findLeader: async () => (await viewCluster(this.#client, this.#endpoints)).leader?.name,
    });
  }

  /** Stops the load, which deletes its entries. */
  async #endLoad(): Promise<void> {
    const load = this.#load;
    this.#load = undefined;
    await load?.stop();
  }

  async #showStatus(): Promise<void> {
    const view = await viewCluster(this.#client, this.#endpoints);
    const notRunning = [...this.#supervisor.states]
      .filter(([, state]) => state !== 'running')
      .map(([name, state]) => `${name} is ${state}`);
    const cutOff = [...(this.#links?.isolated ?? [])].map((name) => `${name} is cut off`);
    const isRefused = view.refusal !== undefined && view.leader === undefined;
    const table = isRefused ? this.#refusal : formatView(view, { color: this.#options.color });
    this.#print([table, ...notRunning, ...cutOff].join('\n'));
  }

  /** Bounds the log files, and prints new lines in verbose mode. */
  #followLogs(): void {
    this.#deps.clock.after(logPollMs, () => {
      for (const plan of this.#plans) this.#followLog(plan);
      if (!this.#isStopping) this.#followLogs();
    });
  }

  /** Warns once about a log that cannot be read or copied. The cluster keeps running. */
  #followLog({ name, logPath }: NodePlan): void {
    try {
      if (this.#options.verbose) this.#showLog(name, logPath);
      boundLog(logPath);
      this.#lostLogs.delete(name);
    } catch (error) {
      if (this.#lostLogs.has(name)) return;
      this.#lostLogs.add(name);
      const reason = error instanceof Error ? error.message : String(error);
      this.#warn(`the log of ${name} can't be followed: ${reason}`);
    }
  }

  #showLog(name: string, logPath: string): void {
    const { text, offset } = readLogSince(logPath, this.#logOffsets.get(name) ?? 0);
    this.#logOffsets.set(name, offset);
    const lines = text.trimEnd();
    if (lines !== '') this.#print(lines.replace(/^/gm, `${name}  `));
  }

  #warn(text: string): void {
    this.#printer.warn(text);
  }

  #print(text: string): void {
    this.#printer.print(text);
  }

  async #pause(delayMs: number): Promise<void> {
    await new Promise<void>((settle) => {
      this.#deps.clock.after(delayMs, settle);
    });
  }

  get #refusal(): string {
    return describeRefusal({ hasToken: this.#options.callerToken !== undefined });
  }

  get #quorum(): number {
    return Math.floor(this.#plans.length / 2) + 1;
  }

  /** How many nodes run and are not partitioned. */
  get #connectedCount(): number {
    return [...this.#supervisor.states].filter(
      ([name, state]) => state === 'running' && this.#links?.isolated.has(name) !== true,
    ).length;
  }

  get #endpoints(): readonly string[] {
    return this.#plans.map(({ grpcAddress }) => grpcAddress);
  }
}

function countResponding(view: ClusterView): number {
  return view.members.filter(({ status }) => status !== undefined).length;
}

function toExitCode(code: number | null): ExitCode {
  return Object.values(exitCodes).find((candidate) => candidate === code) ?? exitCodes.otherError;
}
