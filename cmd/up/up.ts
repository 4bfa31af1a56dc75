/** `kvorum up`: a local cluster with one process per node, under a supervisor. Keys and the console inject faults. */
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import { isListening } from '../../launcher/index.ts';
import type { NodePlan } from '../../launcher/index.ts';
import { generateToken, findTokenProblem } from '../access-token.ts';
import type { RandomBytes } from '../access-token.ts';
import type { ClientOptions, KvClient, OpenClient } from '../cli/client-port.ts';
import { viewCluster } from '../../doctor/index.ts';
import type { ClusterView } from '../../doctor/index.ts';
import type { CommandIo } from '../cli/command-io.ts';
import { CommandError, reasonOf, UsageError } from '../cli/errors.ts';
import { findConsoleSecret } from '../console/options.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { valueOf } from '../input/parsed.ts';
import { ClusterDirectory } from './cluster-directory.ts';
import { LocalControls } from './controls.ts';
import { onKey } from './keys.ts';
import { Links } from './links.ts';
import { LoadDisplay } from './load-display.ts';
import { followLogs } from './log-follower.ts';
import { readLogTail } from './node-logs.ts';
import type { ShapeFlags } from './plan.ts';
import { decideConsolePort, decideShape, tokenPathIn } from './plan.ts';
import { Printer } from './printer.ts';
import type { LoadClient } from './sample-load.ts';
import { describeConsole, describeEvent, describeRefusal, welcome } from './screen.ts';
import { Supervisor } from './supervisor.ts';
import type { NodeSpawner } from './supervisor.ts';
import { openUpConsole } from './up-console.ts';
import type { UpConsole, UpConsoleOptions } from './up-console.ts';

const readyTimeoutMs = 60_000;
const readyPollMs = 50;
const quitKeys = ['q', '\u0003', '\u0004'];

export type UpOptions = ShapeFlags & {
  readonly directory: string;
  /** The default database's token. Undefined: the stored one, or a new one. */
  readonly token: string | undefined;
  /** The token for `up`'s own status requests and its console; needed if the cluster has an admin token. */
  readonly callerToken: string | undefined;
  /** Prints only warnings. */
  readonly quiet: boolean;
  readonly color: boolean;
  /** Also prints the log lines of all nodes. */
  readonly verbose: boolean;
  /** Has no effect: every cluster of several nodes can be partitioned. Release 0.1.0 needed it for that. */
  readonly chaos: boolean;
  readonly hasConsole: boolean;
  /** The flag as given. */
  readonly consolePort: string | undefined;
};

export type UpDeps = {
  readonly clock: Clock;
  readonly io: CommandIo;
  readonly spawner: NodeSpawner;
  readonly openClient: OpenClient;
  /** Opens a client of the default database. */
  readonly openLoadClient: (options: ClientOptions) => LoadClient;
  readonly version: string;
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
  if (!options.hasConsole && options.consolePort !== undefined) {
    throw new UsageError('--console-port and --no-console exclude each other');
  }
  const consoleOptions = options.hasConsole
    ? {
        port: valueOf('--console-port', decideConsolePort(options.consolePort, decided.shape)),
        secret: findConsoleSecret(deps.io.environment),
      }
    : undefined;
  const logLevel = options.verbose ? 'debug' : 'info';
  const tokenPath = tokenPathIn(options.directory);
  const flags = [
    `--log-level=${logLevel}`,
    `--token-file=${tokenPath}`,
    `--metrics-token-file=${tokenPath}`,
  ];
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
  try {
    return await new LocalCluster({ ...options, token, consoleOptions }, plans, {
      ...deps,
      directory,
    }).run();
  } finally {
    directory.release();
  }
}

function claim(make: () => string): string {
  try {
    return make();
  } catch (error) {
    const message = `--dir: the directory can't be used: ${reasonOf(error)}`;
    throw new UsageError(message, { cause: error });
  }
}

type RunOptions = UpOptions & {
  readonly token: string;
  readonly consoleOptions: Pick<UpConsoleOptions, 'port' | 'secret'> | undefined;
};
type RunDeps = UpDeps & { readonly directory: ClusterDirectory };

/** One run of `up`. */
class LocalCluster {
  readonly #options: RunOptions;
  readonly #plans: readonly NodePlan[];
  readonly #deps: RunDeps;
  readonly #links: Links;
  readonly #controls: LocalControls;
  readonly #client: KvClient;
  readonly #supervisor: Supervisor;
  readonly #printer: Printer;
  readonly #stopped: Promise<void>;
  #requestStop: () => void = () => undefined;
  #isStopping = false;
  #onGiveUp: (code: ExitCode) => void = () => undefined;
  #console: Promise<UpConsole | undefined> | undefined;

  constructor(options: RunOptions, plans: readonly NodePlan[], deps: RunDeps) {
    this.#options = options;
    this.#plans = plans;
    this.#deps = deps;
    this.#links = new Links(plans, deps.spawner);
    this.#printer = new Printer(deps.io, options);
    this.#client = deps.openClient({
      endpoints: this.#endpoints,
      timeoutMs: 1_000,
      token: options.callerToken,
    });
    this.#stopped = new Promise((settle) => {
      this.#requestStop = settle;
    });
    this.#supervisor = new Supervisor(plans, {
      clock: deps.clock,
      spawner: this.#links,
      report: (event) => {
        const text = describeEvent(event, readLogTail(event.node.logPath));
        if (text !== undefined) this.#warn(text);
        if (event.kind === 'gaveUp') this.#onGiveUp(toExitCode(event.exit.code));
      },
    });
    this.#controls = new LocalControls({
      supervisor: this.#supervisor,
      links: this.#links,
      startLoad: () => this.#startLoad(),
    });
  }

  async run(): Promise<ExitCode> {
    const endSignals = this.#deps.io.onInterrupt(() => {
      this.#interrupt();
    });
    const startedAt = this.#deps.clock.monotonic();
    this.#supervisor.start();
    this.#console = this.#openConsole();
    const { verbose } = this.#options;
    const endLogs = followLogs(this.#plans, { ...this.#deps, printer: this.#printer, verbose });
    let endKeys: (() => void) | undefined;
    try {
      const problem = await this.#waitUntilReady(startedAt);
      if (problem !== undefined) return problem;
      if (this.#deps.io.stdinIsTerminal && !this.#isStopping) {
        endKeys = this.#deps.onKey((key) => this.#onKey(key));
      }
      await this.#stopped;
      return exitCodes.done;
    } finally {
      this.#isStopping = true;
      endKeys?.();
      this.#print('stopping');
      await (await this.#console)?.close();
      await this.#controls.close();
      await this.#supervisor.stop();
      await this.#links.close();
      endLogs();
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
        const consoleLine = await this.#announceConsole();
        this.#print(['the nodes are up', this.#refusal, consoleLine ?? []].flat().join('\n'));
        return undefined;
      }
      if (view?.leader !== undefined) {
        const consoleLine = await this.#announceConsole();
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
            hasLinks: this.#plans.length > 1,
            consoleLine,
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
      await pause(clock, readyPollMs);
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

  async #openConsole(): Promise<UpConsole | undefined> {
    const { consoleOptions, callerToken, token } = this.#options;
    if (consoleOptions === undefined) return undefined;
    const { clock, version } = this.#deps;
    return await openUpConsole(
      {
        ...consoleOptions,
        endpoints: this.#endpoints,
        token: callerToken ?? token,
        version,
        environment: this.#deps.io.environment,
      },
      { controls: this.#controls, printer: this.#printer, clock },
    );
  }

  /** Stores the console's link, and returns its line of the first screen. */
  async #announceConsole(): Promise<string | undefined> {
    const running = await this.#console;
    if (running === undefined) return undefined;
    const { directory, io } = this.#deps;
    const linkPath = claim(() => directory.storeConsoleUrl(running.loginUrl));
    return describeConsole(running, io.stdoutIsTerminal ? undefined : linkPath);
  }

  #onKey(key: string): void {
    if (quitKeys.includes(key)) return this.#interrupt();
    void onKey(key, {
      controls: this.#controls,
      clock: this.#deps.clock,
      view: async () => await viewCluster(this.#client, this.#endpoints),
      print: (text) => this.#print(text),
      isStopping: () => this.#isStopping,
      refusal: this.#refusal,
      color: this.#options.color,
    });
  }

  #startLoad(): LoadDisplay {
    const { clock, io, openLoadClient } = this.#deps;
    const { token } = this.#options;
    return new LoadDisplay({
      client: openLoadClient({ endpoints: this.#endpoints, timeoutMs: 1_000, token }),
      clock,
      printer: this.#printer,
      isTerminal: io.stdoutIsTerminal,
      findLeader: async () => (await viewCluster(this.#client, this.#endpoints)).leader?.name,
    });
  }

  #warn(text: string): void {
    this.#printer.warn(text);
  }

  #print(text: string): void {
    this.#printer.print(text);
  }

  get #refusal(): string {
    return describeRefusal({ hasToken: this.#options.callerToken !== undefined });
  }

  get #quorum(): number {
    return Math.floor(this.#plans.length / 2) + 1;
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
