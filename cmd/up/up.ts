/** `kvorum up`: a local cluster with one process per node, under a supervisor. This file checks the options and claims the directory. */
import { generateToken, findTokenProblem } from '../access-token.ts';
import type { RandomBytes } from '../access-token.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { findConsoleSecret } from '../console/options.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { parseOrigins } from '../input/origin.ts';
import { valueOf } from '../input/parsed.ts';
import { findGitWarning } from '../common/git-ignore.ts';
import { divideMemory, type HostMemory } from '../serve/choose-budget.ts';
import { ClusterDirectory, explainDirectoryError } from './cluster-directory.ts';
import { LocalCluster } from './local-cluster.ts';
import type { CommonOptions, RunDeps } from './local-cluster.ts';
import type { ShapeFlags } from './plan.ts';
import { decideConsolePort, decidePlacement, decideShape, tokenPathIn } from './plan.ts';
import { encodeEnvFile } from './variables.ts';

export type UpOptions = ShapeFlags &
  CommonOptions & {
    /** The default database's token. Undefined: the stored one, or a new one. */
    readonly token: string | undefined;
    /** False with `--no-read-leases`. */
    readonly hasReadLeases: boolean;
    readonly hasConsole: boolean;
    /** The flag as given. */
    readonly consolePort: string | undefined;
    readonly corsOrigins?: string | undefined;
  };

type UpDeps = Omit<RunDeps, 'directory'> & {
  readonly randomBytes: RandomBytes;
  readonly memory?: HostMemory;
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
  if (recorded.shape !== undefined) directory.requireAllGroups(decided.shape, recorded.shape);
  const placement = valueOf('--no-read-leases', decidePlacement(options, decided.shape));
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
  if (options.corsOrigins !== undefined) {
    const origins = valueOf('--cors-origins', parseOrigins(options.corsOrigins));
    flags.push(`--cors-origins=${origins.join(',')}`);
  }
  flags.push(...budgetFlags(directory.planNodes(decided.shape, []).length, deps));
  const plans = directory.planNodes(decided.shape, flags);
  const obstacles = await directory.findProblems(plans);
  if (obstacles.length > 0) {
    throw new CommandError(obstacles.join('\n'), {
      exitCode: exitCodes.otherError,
      code: 'IN_USE',
    });
  }
  const token = explainDirectoryError(() => {
    directory.claim(decided.shape, plans);
    const kept = directory.loadOrCreateToken(options.token, () => generateToken(deps.randomBytes));
    const conflict = directory.storeEnvFile(encodeEnvFile(plans, kept, deps.io.environment));
    if (conflict !== undefined) deps.io.writeError(conflict);
    return kept;
  });
  const warning = findGitWarning(tokenPath);
  if (warning !== undefined) deps.io.writeError(warning);
  try {
    return await new LocalCluster({ ...options, token, placement, consoleOptions }, plans, {
      ...deps,
      directory,
    }).run();
  } finally {
    directory.release();
  }
}

/** By itself, each node would take the memory of the whole host for its own. */
function budgetFlags(nodes: number, { memory, io }: UpDeps): readonly string[] {
  if (memory === undefined || io.environment['KVORUM_MEMORY_BUDGET']) return [];
  const threads = Number(io.environment['KVORUM_CLIENT_THREADS']) || 0;
  const bytes = divideMemory(memory, { nodes, threads });
  return bytes === undefined ? [] : [`--memory-budget=${Math.floor(bytes / 1024)}KiB`];
}
