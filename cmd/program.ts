/**
 * Defines the `kvorum` command line with commander; the actions live in other files. Nothing here exits the process:
 * `runProgram` prints any failure and returns the exit code.
 */
import { Command, CommanderError, Option } from 'commander';
import type { Clock } from '../base/clock.ts';
import type { RandomBytes } from './access-token.ts';
import { declareBench } from './bench/bench-options.ts';
import type { RawBenchOptions } from './bench/bench-options.ts';
import { databaseCommand, tokenCommand } from './catalog/catalog-commands.ts';
import { issuerCommand } from './catalog/issuer-commands.ts';
import { signingKeyCommand } from './catalog/signing-key-commands.ts';
import { choiceOption } from './common/choice-option.ts';
import { findClientToken } from './common/client-token.ts';
import { clusterCommand, membersCommand } from './cluster/cluster-commands.ts';
import type { CommandIo } from './common/command-io.ts';
import { compactCommand } from './cluster/compact.ts';
import { scrubCommand } from './cluster/scrub.ts';
import { doctorCommand } from './cluster/doctor.ts';
import type { Context, OpenClient, Run } from './common/context.ts';
import { BrokenPipeError, describeFailure, InterruptedError, UsageError } from './common/errors.ts';
import type { Change } from './common/errors.ts';
import {
  defaultEndpoints,
  outputFormats,
  readGlobalOptions,
  requireTextOutput,
} from './common/global-options.ts';
import type { GlobalOptions, RawGlobalOptions } from './common/global-options.ts';
import { isReadOnly, pathOf } from './common/hints.ts';
import { needsSudo, withHostDefaults } from './common/host-defaults.ts';
import { indexCommand } from './index/index-commands.ts';
import { decodeStoredKey } from './kv/key-syntax.ts';
import { kvCommand } from './kv/kv-commands.ts';
import { Output } from './common/output.ts';
import { queueCommand } from './queue/queue-commands.ts';
import { backupCommand } from './backup/commands.ts';
import type { RunBackup } from './backup/context.ts';
import { declareChaos } from './verify/chaos-options.ts';
import type { RawChaosOptions } from './verify/chaos-options.ts';
import { declareSim } from './verify/sim-options.ts';
import type { RawSimOptions } from './verify/sim-options.ts';
import { statusCommand } from './cluster/status-command.ts';
import { groupCommand } from './group/group-commands.ts';
import { inOneGroup } from './group/group-option.ts';
import { topCommand } from './top/command.ts';
import { transferCommands } from './transfer/commands.ts';
import { formatFailure, describeUsageError, requireKnownCommand } from './common/usage-errors.ts';
import {
  isOffline,
  lacksDatabase,
  requireTlsForCa,
  warnOfUnusedDatabase,
} from './common/unused-options.ts';
import { completionCommand, completionRequest } from './completion/command.ts';
import { listCandidates } from './completion/candidates.ts';
import { completionTimeout, listNames } from './completion/names.ts';
import type { NodeConfig } from './config/config.ts';
import { connectCommand } from './connect/command.ts';
import { consoleCommand } from './console/command.ts';
import { exitCodes } from './exit-codes.ts';
import { benchHelp, chaosHelp, simHelp, upHelp } from './help.ts';
import { setupCommands } from './init/commands.ts';
import { hasGarbledArgument } from './input/arguments.ts';
import { expandHome } from './input/path.ts';
import { helpCommand } from './manual/help-command.ts';
import { arrangeHelp } from './manual/help-layout.ts';
import { recoverCommand, resetAdminCommand } from './recover/commands.ts';
import { startCommand } from './serve/start-command.ts';
import { start } from './serve/start.ts';
import { refuseMisspeltVariables, warnOfSimilarVariables } from './config/unknown-variables.ts';
import { readTlsTrust } from './config/tls-files.ts';
import { undoCommand } from './undo/command.ts';
import { defaultBasePort, defaultNodeCount } from './up/plan.ts';
import type { UpOptions } from './up/up.ts';

export type ProgramDeps = {
  readonly io: CommandIo;
  readonly clock: Clock;
  readonly version: string;
  readonly openClient: OpenClient;
  readonly randomBytes: RandomBytes;
  /** Fits this process into the smallest memory budget. */
  readonly limitMemory?: () => Promise<void>;
  /** Runs one node until it is stopped. Like the functions below, resolves to the exit code. */
  readonly serve: (config: NodeConfig) => Promise<number>;
  /** Runs a local cluster until it is stopped. */
  readonly up: (options: UpOptions) => Promise<number>;
  readonly bench: (options: RawBenchOptions, global: GlobalOptions) => Promise<number>;
  readonly sim: (options: RawSimOptions) => Promise<number>;
  readonly chaos: (options: RawChaosOptions) => Promise<number>;
};

/** The commands that write in one commit. Another command may fail after its first step. */
const oneCommit =
  /^(?:kv|queue (?:send|cancel|schedule)|db (?:create|drop)|token create|signing-key|issuer)/;

/** These read a whole backup or change log, and may run in the container of a node with the smallest budget. */
const readingAll = new Set(['backup restore', 'kv history', 'undo']);

/** Runs one command. `args` excludes the program name. Never throws on user error. */
export async function runProgram(args: readonly string[], deps: ProgramDeps): Promise<number> {
  const run = new ProgramRun(deps);
  const program = run.program();
  try {
    if (hasGarbledArgument(args))
      throw new UsageError('an argument is not UTF-8; set the terminal or script to UTF-8');
    if (args[0] === completionRequest) await run.complete(program, args.slice(1));
    else await program.parseAsync([...args], { from: 'user' });
    return run.exitCode;
  } catch (error) {
    if (error instanceof BrokenPipeError) return exitCodes.done;
    if (error instanceof CommanderError && error.exitCode === 0) return exitCodes.done;
    // No command was given, and commander has printed the help.
    if (error instanceof CommanderError && error.code === 'commander.help') return exitCodes.usage;
    const failure =
      error instanceof CommanderError
        ? describeUsageError(error, program)
        : describeFailure(error, run);
    const message =
      failure.code === 'HANDSHAKE_FAILED' && (await needsSudo(program.opts(), deps.io))
        ? `${failure.message}; to use the address and token of this host's node, run the command with sudo`
        : failure.message;
    deps.io.writeError(formatFailure({ ...failure, message }, args));
    return failure.exitCode;
  }
}

/** Returns the tree of commands without running one, for the manual's reference. */
export function declareProgram(deps: ProgramDeps): Command {
  return new ProgramRun(deps).program();
}

/** One invocation of the CLI. Holds the result of the selected action. */
class ProgramRun {
  readonly #deps: ProgramDeps;
  exitCode: number = exitCodes.done;
  /** True if the command changes data, so that a failure may leave the outcome unknown. */
  writes = false;
  /** What the command changes, if `writes` is true. */
  change: Change = 'entries';
  writesOnce = false;

  constructor(deps: ProgramDeps) {
    this.#deps = deps;
  }

  program(): Command {
    const program = new Command('kvorum')
      .description('Deno KV that survives the loss of a machine')
      .version(this.#deps.version)
      .option(
        '--endpoint <addresses>',
        `gRPC endpoints, [https://]host:port[,…] (env: KVORUM_ENDPOINT, default: ${defaultEndpoints})`,
      )
      .addOption(choiceOption('--output <format>', 'output format (default: table)', outputFormats))
      .addOption(new Option('--json', 'the same as --output json').implies({ output: 'json' }))
      .option(
        '--timeout <duration>',
        'timeout for each request, or each chunk of a list, such as 500ms (default: 5s)',
      )
      .option(
        '--token-file <file>',
        'file with an access token (env: KVORUM_TOKEN_FILE, or the token itself in DENO_KV_ACCESS_TOKEN)',
      )
      .option(
        '--tls-ca <file>',
        "PEM certificates of the CAs to trust (env: KVORUM_TLS_CA, default: Node.js's CAs)",
      )
      .option('--db <name>', `database to use (default: the token's database, or "default")`)
      .option('--quiet', 'print only data and errors')
      .option('--no-color', 'disable colored output')
      .option('-v, --verbose', 'print more detail')
      .exitOverride()
      .configureOutput({
        writeOut: (text) => {
          // A closed pipe does not matter for help text.
          this.#deps.io.writeOut(text).catch(() => undefined);
        },
        writeErr: (text) => this.#deps.io.writeError(text),
        // Commander also throws its errors, and `runProgram` prints them like other failures.
        outputError: () => undefined,
      })
      .helpCommand(false)
      .hook('preAction', (_, command) => warnOfUnusedDatabase(command, this.#deps.io))
      .hook('preAction', (root, command) => {
        // A shell runs `completion` at its start, and neither command reads a variable.
        if (/^(?:help|completion)\b/.test(pathOf(command))) return;
        refuseMisspeltVariables(this.#deps.io.environment, lacksDatabase(command));
        // A node warns in its log.
        const isNode = command.parent === root && command.name() === 'start';
        if (!isNode && root.opts<RawGlobalOptions>().quiet !== true)
          warnOfSimilarVariables(this.#deps.io);
      })
      .hook('preAction', async (_, command) => {
        if (readingAll.has(pathOf(command))) await this.#deps.limitMemory?.();
      })
      .on('beforeAllHelp', requireKnownCommand);
    const startNode = startCommand(async (given) => {
      this.exitCode = await start(given, this.#deps);
    });
    const groups = {
      'Get started:': [
        this.#upCommand(),
        connectCommand(this.#run, this.#deps.openClient),
        consoleCommand(this.#deps),
      ],
      'Work with data:': [
        kvCommand(this.#run, this.#deps),
        indexCommand(this.#run),
        queueCommand(this.#run),
        undoCommand(this.#runUntilInterrupt),
        ...transferCommands(this.#deps),
      ],
      'Manage databases and access:': [
        databaseCommand(this.#run),
        tokenCommand(this.#run).addCommand(resetAdminCommand(this.#offlineContext)),
        signingKeyCommand(this.#run),
        issuerCommand(this.#run),
      ],
      'Deploy a cluster:': [...setupCommands(this.#deps), startNode],
      'Operate a cluster:': [
        statusCommand(this.#run),
        doctorCommand(this.#run),
        topCommand(this.#run),
        backupCommand(this.#runUntilInterrupt),
        inOneGroup(membersCommand, this.#run),
        inOneGroup(clusterCommand, this.#run).addCommand(recoverCommand(this.#offlineContext)),
        groupCommand(this.#run),
        inOneGroup(compactCommand, this.#run),
        inOneGroup(scrubCommand, this.#run),
      ],
      'Measure and test:': [this.#benchCommand(), this.#simCommand(), this.#chaosCommand()],
      'Get help:': [helpCommand(program, this.#deps.io), completionCommand(this.#deps.io)],
    };
    for (const [heading, commands] of Object.entries(groups))
      for (const command of commands)
        program.addCommand(inherit(command, program).helpGroup(heading));
    arrangeHelp(program, this.#deps.io);
    // `start` reports unknown arguments together with its other errors. This must follow `inherit`, which resets it.
    startNode.allowExcessArguments();
    return program;
  }

  /** Prints nothing but candidates. If the cluster cannot be asked, there are none. */
  async complete(program: Command, words: readonly string[]): Promise<void> {
    const text = await listCandidates(program, words, async (kind, typed) => {
      let names: readonly string[] = [];
      program.setOptionValue('timeout', completionTimeout);
      await this.#run(program, async (context) => {
        names = await listNames(context, kind, typed);
        return exitCodes.done;
      }).catch(() => undefined);
      return names;
    });
    await this.#deps.io.writeOut(text);
  }

  #upCommand(): Command {
    return new Command('up')
      .description('start a local cluster, one process per node')
      .option(
        '--nodes <count>',
        `number of nodes (default: as in the existing data, or ${defaultNodeCount}; 5 for 3 to 5 regions)`,
      )
      .option(
        '--groups <count>',
        'number of Raft groups, each of --nodes nodes (default: as in the existing data, or 1)',
      )
      .option(
        '--regions <names...>',
        'spread the nodes over regions, such as us,eu,asia, with delays between them',
      )
      .option('--no-read-leases', 'with regions: send strong reads to the leader')
      .option('--dir <dir>', 'data directory', './kvorum-data')
      .option('--base-port <port>', `first port of the first node (default: ${defaultBasePort})`)
      .option(
        '--token <token>',
        'token for the default database (default: the existing one, or random)',
      )
      .option(
        '--console-port <port>',
        'port of the web console; if it is 0 or in use, a free one (default: the base port + 9)',
      )
      .option(
        '--cors-origins <origins...>',
        'origins whose pages may call the nodes, such as http://localhost:5173',
      )
      .option('--no-console', 'do not start the web console')
      .addHelpText('after', upHelp)
      .action(async (options: Readonly<Record<string, string>>, command: Command) => {
        const { io } = this.#deps;
        const raw = command.optsWithGlobals<RawGlobalOptions>();
        const { verbose, quiet, color, tokenFile } = readGlobalOptions(raw, io);
        // DENO_KV_ACCESS_TOKEN is ignored: it belongs to some other database, not to the cluster being started.
        const callerFile = tokenFile ?? io.environment['KVORUM_TOKEN_FILE'] ?? '';
        this.exitCode = await this.#deps.up({
          token: options['token'],
          callerToken: callerFile === '' ? undefined : await findClientToken(callerFile, io),
          nodes: options['nodes'],
          groups: options['groups'],
          basePort: options['basePort'],
          regions: command.opts<{ readonly regions?: readonly string[] }>().regions?.join(','),
          corsOrigins: command
            .opts<{ readonly corsOrigins?: readonly string[] }>()
            .corsOrigins?.join(','),
          hasReadLeases: command.getOptionValue('readLeases') === true,
          directory: expandHome(options['dir'] ?? ''),
          quiet,
          color,
          verbose,
          hasConsole: command.getOptionValue('console') === true,
          consolePort: options['consolePort'],
        });
      });
  }

  readonly #offlineContext = (
    command: Command,
    raw = command.optsWithGlobals<RawGlobalOptions>(),
  ): Omit<Context, 'client' | 'exactlyOnce' | 'onSending'> => {
    const { io, clock, randomBytes } = this.#deps;
    const options = readGlobalOptions(raw, io);
    return { io, clock, randomBytes, options, output: new Output(io, options, decodeStoredKey) };
  };

  readonly #runUntilInterrupt: RunBackup = async (command, action) => {
    const interrupt = new AbortController();
    const { signal } = interrupt;
    const onInterrupt = (): number | undefined => {
      if (signal.aborted) return exitCodes.interrupted;
      interrupt.abort(new InterruptedError());
      return undefined;
    };
    await this.#run(command, (context) => action({ ...context, signal }), { onInterrupt });
  };

  #benchCommand(): Command {
    return declareBench(new Command('bench'))
      .addHelpText('after', benchHelp)
      .action(async (options: RawBenchOptions, command: Command) => {
        const { io } = this.#deps;
        const raw = await withHostDefaults(command.optsWithGlobals<RawGlobalOptions>(), io);
        const global = readGlobalOptions(raw, io);
        this.exitCode = await this.#deps.bench(options, global);
      });
  }

  #simCommand(): Command {
    return declareSim(new Command('sim'))
      .addHelpText('after', simHelp)
      .action(async (options: RawSimOptions, command: Command) => {
        requireTextOutput(command);
        this.exitCode = await this.#deps.sim(options);
      });
  }

  #chaosCommand(): Command {
    return declareChaos(new Command('chaos'))
      .addHelpText('after', chaosHelp)
      .action(async (options: RawChaosOptions, command: Command) => {
        requireTextOutput(command);
        this.exitCode = await this.#deps.chaos(options);
      });
  }

  readonly #run: Run = async (command, action, { onInterrupt } = {}) => {
    const { io, clock, openClient } = this.#deps;
    const raw = command.optsWithGlobals<RawGlobalOptions>();
    const given = isOffline(command) ? raw : await withHostDefaults(raw, io);
    const offline = this.#offlineContext(command, given);
    const { options } = offline;
    const { endpoints, timeoutMs, database, caFile } = options;
    this.writesOnce = !isReadOnly(command) && oneCommit.test(pathOf(command));
    const token = await findClientToken(options.tokenFile, io);
    const tls = await readTlsTrust(caFile, io);
    if (!isOffline(command)) requireTlsForCa(options, token, io);
    const client = openClient({ endpoints, timeoutMs, database, token, tls });
    const startedAt = clock.monotonic();
    const { promise: interrupted, resolve, reject } = Promise.withResolvers<number>();
    const endInterrupts = io.onInterrupt(() => {
      if (onInterrupt === undefined) {
        reject(new InterruptedError());
        return;
      }
      const exitCode = onInterrupt();
      if (exitCode !== undefined) resolve(exitCode);
    });
    try {
      const { exactlyOnce = false } = command.opts<{ readonly exactlyOnce?: boolean }>();
      const onSending = (change: Change): void => {
        this.writes = true;
        this.change = change;
      };
      const context = { ...offline, client, exactlyOnce, onSending };
      this.exitCode = await Promise.race([action(context), interrupted]);
    } finally {
      endInterrupts();
      client.close();
      if (options.verbose) {
        const tookMs = Math.round(clock.monotonic() - startedAt);
        io.writeError(`took ${tookMs} ms with ${endpoints.join(',')}\n`);
      }
    }
  };
}

/** Copies the program's error handling and output settings to `command` and its subcommands. */
function inherit(command: Command, program: Command): Command {
  command.copyInheritedSettings(program);
  for (const child of command.commands) inherit(child, program);
  return command;
}
