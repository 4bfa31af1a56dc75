/** One run of `kvorum up`: starts the nodes, prints the first screen, and serves the keys and the console until it is stopped. */
import { dirname } from 'node:path';
import type { Placement } from '../../base/region.ts';
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import { nodesAreUp } from '../../base/pinned-messages.ts';
import type { ClusterClient, KvorumClientOptions } from '../../client/core/index.ts';
import { viewCluster } from '../../tools/doctor/index.ts';
import type { ClusterView } from '../../tools/doctor/index.ts';
import { buildRoot, findArchiveLauncher } from '../../tools/launcher/index.ts';
import type { NodePlan } from '../../tools/launcher/index.ts';
import type { CommandIo } from '../common/command-io.ts';
import type { OpenClient } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { explainDirectoryError } from './cluster-directory.ts';
import type { ClusterDirectory } from './cluster-directory.ts';
import { LocalControls } from './controls.ts';
import { awaitGroups, describeGroups } from './groups.ts';
import { hasStarted } from './has-started.ts';
import type { Group } from './groups.ts';
import { onKey } from './keys.ts';
import { Links } from './links.ts';
import { LoadDisplay } from './load-display.ts';
import { followLogs } from './log-follower.ts';
import { readLogTail } from './node-logs.ts';
import { settlePlacement } from './placement.ts';
import { findOwnCommand } from './own-command.ts';
import { Printer } from './printer.ts';
import { describeRegions, regionsOf } from './region-screen.ts';
import type { LoadClient } from './sample-load.ts';
import { describeConsole, describeEvent, describeRefusal, welcome } from './screen.ts';
import { Supervisor } from './supervisor.ts';
import type { NodeSpawner } from './supervisor.ts';
import { openUpConsole } from './up-console.ts';
import type { UpConsole, UpConsoleOptions } from './up-console.ts';

const readyTimeoutMs = 60_000;
const readyPollMs = 50;
const quitKeys = ['q', '\u0003', '\u0004'];

/** The options that a run takes from the command line as they are. */
export type CommonOptions = {
  readonly directory: string;
  /** The token for `up`'s own requests and its console; needed if the cluster has an admin token. */
  readonly callerToken: string | undefined;
  /** Prints only warnings. */
  readonly quiet: boolean;
  readonly color: boolean;
  /** Also prints the log lines of all nodes. */
  readonly verbose: boolean;
};

type RunOptions = CommonOptions & {
  /** The default database's token. */
  readonly token: string;
  /** Undefined keeps the cluster's. */
  readonly placement: Partial<Placement> | undefined;
  readonly consoleOptions: Pick<UpConsoleOptions, 'port' | 'secret'> | undefined;
};

export type RunDeps = {
  readonly clock: Clock;
  readonly io: CommandIo;
  readonly spawner: NodeSpawner;
  readonly openClient: OpenClient;
  /** Opens a client of the default database. */
  readonly openLoadClient: (options: KvorumClientOptions) => LoadClient;
  readonly version: string;
  /** Calls `listener` with each key press. Returns a function that unsubscribes. */
  readonly onKey: (listener: (key: string) => void) => () => void;
  readonly directory: ClusterDirectory;
};

export class LocalCluster {
  readonly #options: RunOptions;
  readonly #groups: readonly Group[];
  /** The nodes of the first group. */
  readonly #plans: Group;
  /** The group whose leader the keys hit. */
  #chosen: Group;
  readonly #deps: RunDeps;
  readonly #links: Links;
  readonly #controls: LocalControls;
  readonly #client: ClusterClient;
  readonly #supervisor: Supervisor;
  readonly #printer: Printer;
  readonly #stopped = Promise.withResolvers<void>();
  #isStopping = false;
  #onGiveUp: (code: ExitCode) => void = () => undefined;
  #console: Promise<UpConsole | undefined> | undefined;

  constructor(options: RunOptions, plans: readonly NodePlan[], deps: RunDeps) {
    this.#options = options;
    const names = [...new Set(plans.map(({ group }) => group))];
    this.#groups = names.map((name) => plans.filter(({ group }) => group === name));
    this.#plans = this.#groups[0] ?? [];
    this.#chosen = this.#plans;
    this.#deps = deps;
    this.#links = new Links(plans, deps.spawner);
    this.#printer = new Printer(deps.io, options);
    this.#client = deps.openClient({
      // A placement is set in the group that is called.
      endpoints: this.#plans.map(({ grpcAddress }) => grpcAddress),
      timeoutMs: 1_000,
      token: options.callerToken,
    });
    this.#supervisor = new Supervisor(plans, {
      clock: deps.clock,
      spawner: this.#links,
      report: (event) => {
        const text = describeEvent(event, readLogTail(event.node.logPath));
        if (text !== undefined) this.#printer.warn(text);
        if (event.kind === 'gaveUp') this.#onGiveUp(toExitCode(event.exit.code));
      },
    });
    this.#controls = new LocalControls({
      supervisor: this.#supervisor,
      links: this.#links,
      regions: regionsOf(plans),
      startLoad: () => this.#startLoad(),
    });
  }

  async run(): Promise<ExitCode> {
    const endSignals = this.#deps.io.onInterrupt(() => {
      this.#interrupt();
    });
    const startedAt = this.#deps.clock.monotonic();
    await this.#links.open();
    this.#supervisor.start();
    this.#console = this.#openConsole();
    const { verbose } = this.#options;
    const endLogs = followLogs(this.#groups.flat(), {
      ...this.#deps,
      printer: this.#printer,
      verbose,
    });
    let endKeys: (() => void) | undefined;
    try {
      const problem = await this.#waitUntilReady(startedAt);
      if (problem !== undefined) return problem;
      if (this.#deps.io.stdinIsTerminal && !this.#isStopping) {
        endKeys = this.#deps.onKey((key) => this.#onKey(key));
      }
      await this.#stopped.promise;
      return exitCodes.done;
    } finally {
      this.#isStopping = true;
      endKeys?.();
      this.#printer.print('stopping');
      await (await this.#console)?.close();
      await this.#controls.close();
      await this.#supervisor.stop();
      await this.#links.close();
      endLogs();
      this.#client.close();
      endSignals();
      this.#printer.print('stopped; the data stay where they are');
    }
  }

  /** The first interrupt stops the nodes gracefully, the second kills them. */
  #interrupt(): void {
    if (this.#isStopping) this.#supervisor.killAll();
    this.#isStopping = true;
    this.#stopped.resolve();
  }

  /** Waits until all nodes respond and one leads. Returns an exit code if that fails. */
  async #waitUntilReady(startedAt: number): Promise<ExitCode | undefined> {
    let gaveUp: ExitCode | undefined;
    this.#onGiveUp = (code) => {
      gaveUp = code;
    };
    const { clock } = this.#deps;
    while (!this.#isStopping) {
      const able = this.#plans.filter(({ name }) => this.#supervisor.states.get(name) !== 'failed');
      if (gaveUp !== undefined && able.length < this.#quorum) return gaveUp;
      const view = await this.#view(able.length);
      if (view?.refusal !== undefined) {
        const consoleLine = await this.#announceConsole();
        this.#printer.print([nodesAreUp, this.#refusal, consoleLine ?? []].flat().join('\n'));
        return undefined;
      }
      if (view?.leader !== undefined) {
        await this.#welcome(view, startedAt);
        return undefined;
      }
      if (clock.monotonic() - startedAt > readyTimeoutMs) {
        this.#printer.warn(
          `no leader after ${readyTimeoutMs / 1000} s; see the logs: ` +
            this.#plans.map(({ logPath }) => logPath).join(' '),
        );
        return exitCodes.unavailable;
      }
      await pause(clock, readyPollMs);
    }
    return undefined;
  }

  /** Prints the first screen. `first` is the first view with a leader. */
  async #welcome(first: ClusterView, startedAt: number): Promise<void> {
    const { clock, io } = this.#deps;
    const plans = this.#plans;
    const hasRegions = regionsOf(plans).length > 0;
    const placed = hasRegions ? await this.#place() : first;
    if (hasRegions && this.#isStopping) return;
    const view = placed.leader === undefined ? first : placed;
    const hasGroups = this.#groups.length > 1;
    const mustEnd = (): boolean =>
      this.#isStopping || [...this.#supervisor.states.values()].includes('failed');
    const views = hasGroups
      ? await awaitGroups(this.#groups, { view: this.#viewOf, clock, mustEnd })
      : [view];
    if (hasGroups && this.#isStopping) return;
    const consoleLine = await this.#announceConsole();
    this.#printer.print(
      welcome({
        command: findOwnCommand({
          launcher: findArchiveLauncher(),
          root: dirname(buildRoot),
          cwd: process.cwd(),
          path: io.environment['PATH'],
        }),
        plans: this.#groups.flat(),
        upCount: views.reduce((count, each) => count + this.#countResponding(each), 0),
        leader: view.leader?.name ?? '',
        directory: this.#options.directory,
        tookMs: clock.monotonic() - startedAt,
        hasKeys: io.stdinIsTerminal,
        hasLinks: hasGroups || plans.length > 1,
        groupLines: hasGroups ? describeGroups(this.#groups, views) : undefined,
        regionLines: hasRegions ? describeRegions(plans, view) : undefined,
        consoleLine,
        environment: io.environment,
      }),
    );
  }

  /** Returns the view once the placement is in effect. */
  async #place(): Promise<ClusterView> {
    const failure = await settlePlacement(this.#options.placement, {
      admin: this.#client.admin,
      view: this.#viewNow,
      clock: this.#deps.clock,
      isStopping: () => this.#isStopping,
    });
    if (failure !== undefined && !this.#isStopping) {
      this.#printer.warn(
        `warning: the leader regions and read leases are not set: ${failure.message}`,
      );
    }
    return await this.#viewNow();
  }

  readonly #viewNow = async (): Promise<ClusterView> => await this.#viewOf(this.#plans);

  readonly #viewOf = async (group: Group): Promise<ClusterView> =>
    await viewCluster(
      this.#client,
      group.map(({ grpcAddress }) => grpcAddress),
    );

  /** Nodes that were added by hand, such as read replicas, do not count. */
  #countResponding({ members }: ClusterView): number {
    const own = members.filter(({ name }) => this.#supervisor.states.has(name));
    return own.filter(({ status }) => status !== undefined).length;
  }

  /** Returns the cluster's status once at least `countMin` nodes respond. */
  async #view(countMin: number): Promise<ClusterView | undefined> {
    // A status call that comes too early would make the client back off.
    const started = await Promise.all(
      this.#plans.map(async ({ httpUrl }) => await hasStarted(httpUrl)),
    );
    if (started.filter(Boolean).length < countMin) return undefined;
    const view = await this.#viewNow();
    // A node that rejects the token is up.
    if (view.refusal !== undefined) return view;
    return this.#countResponding(view) < countMin ? undefined : view;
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
    const linkPath = explainDirectoryError(() => directory.storeConsoleUrl(running.loginUrl));
    return describeConsole(running, io.stdoutIsTerminal ? undefined : linkPath);
  }

  #onKey(key: string): void {
    if (quitKeys.includes(key)) return this.#interrupt();
    if (key === 'g' && this.#groups.length > 1) {
      this.#chosen = this.#groups[this.#groups.indexOf(this.#chosen) + 1] ?? this.#plans;
      return this.#printer.print(`k, p, c and s now act on ${this.#chosen[0]?.group}`);
    }
    // Only the first group spans regions.
    const plans = /\d/.test(key) ? this.#plans : this.#chosen;
    void onKey(key, {
      controls: this.#controls,
      plans,
      clock: this.#deps.clock,
      view: async () => await this.#viewOf(plans),
      print: (text) => this.#printer.print(text),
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
      findLeader: async () => (await this.#viewNow()).leader?.name,
    });
  }

  get #refusal(): string {
    return describeRefusal({ hasToken: this.#options.callerToken !== undefined });
  }

  get #quorum(): number {
    return Math.floor(this.#plans.length / 2) + 1;
  }

  get #endpoints(): readonly string[] {
    return this.#groups.flat().map(({ grpcAddress }) => grpcAddress);
  }
}

function toExitCode(code: number | null): ExitCode {
  return Object.values(exitCodes).find((candidate) => candidate === code) ?? exitCodes.otherError;
}
