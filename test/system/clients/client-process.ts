/**
 * Starts the real clients as child processes: unmodified Deno from its npm package, and Node. They load no remote
 * modules and inherit no environment variables.
 */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { Client } from './case.ts';
import type { CaseResult, Step } from './case-runner.ts';
import { bunEnv, findBun } from '../../support/runtimes.ts';
import { share } from '../../support/share.ts';

export const root = findRoot(import.meta.dirname);

/**
 * The Deno binary itself, since the package's command would wrap it in a Node process. The installer finds or installs
 * it, so this works even if npm skipped install scripts.
 */
export const denoPath = (
  createRequire(import.meta.url)('deno/install_api.cjs') as { readonly runInstall: () => string }
).runInstall();

/** The timeout for all cases of one client. */
const clientMsMax = 1_200_000;

/** A database to run against. */
export type Target = {
  /** `:memory:`, a file path, or a URL. */
  readonly path: string;
  /** The same database for Kvorum's client: comma-separated gRPC URLs, or a data directory. */
  readonly grpc?: string;
  readonly token?: string;
  /** Replaces /etc/hosts. */
  readonly hostsFile?: string;
  /** The certificate to trust for `https:`. */
  readonly certificateFile?: string;
  /** Runs Deno with Kvorum's preload, which connects to `grpc`. */
  readonly preload?: boolean;
};

type Output = {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
};

/** Finds the repository root from test/system/clients or dist/test/system/clients. */
function findRoot(here: string): string {
  const above = join(here, '../../..');
  return above.endsWith('dist') ? dirname(above) : above;
}

/** Runs a Deno program, given by its path from the root, and kills it after `msMax`. */
export async function runDeno(
  program: string,
  args: readonly string[],
  options: {
    readonly environment?: Readonly<Record<string, string>>;
    readonly flags?: readonly string[];
    readonly msMax?: number;
  } = {},
): Promise<Output> {
  return await run(denoPath, denoArgs(program, args).toSpliced(1, 0, ...(options.flags ?? [])), {
    environment: options.environment ?? {},
    msMax: options.msMax ?? clientMsMax,
  });
}

export const runtimes = ['Node.js', 'Bun', 'Deno'] as const;
export type Runtime = (typeof runtimes)[number];

/** Runs a program for Deno, given by its path from the root, with `kvorum/deno-kv` in the place of Deno's API. */
export async function runThroughModule(
  runtime: Runtime,
  program: string,
  args: readonly string[],
  token: string,
): Promise<Output> {
  const preload = join(root, 'dist/test/system/clients/deno-kv/global-main.js');
  const compiled = join('dist', program.replace(/ts$/, 'js'));
  const options = { environment: { ...bunEnv, DENO_KV_ACCESS_TOKEN: token }, msMax: 150_000 };
  if (runtime === 'Deno') {
    const flags = ['--preload', preload, '--node-modules-dir=manual'];
    return await runDeno(compiled, args, { ...options, flags });
  }
  return runtime === 'Bun'
    ? await run(findBun(), ['--no-install', '--preload', preload, compiled, ...args], options)
    : await run(process.execPath, ['--import', preload, compiled, ...args], options);
}

function denoArgs(program: string, args: readonly string[]): readonly string[] {
  const flags = [
    'run',
    '-A',
    '--unstable-kv',
    '--no-remote',
    '--no-config',
    '--no-lock',
    '--no-prompt',
  ];
  return [...flags, join(root, program), ...args];
}

/** Type-checks programs with `deno check`. */
export async function checkDeno(programs: readonly string[]): Promise<Output> {
  const paths = programs.map((program) => join(root, program));
  const args = ['check', '--unstable-kv', '--no-remote', '--no-config', ...paths];
  return await run(denoPath, args, { environment: {}, msMax: clientMsMax });
}

/**
 * Runs one client's cases, or those numbered in `only`, and returns their results.
 *
 * @throws Error with the client's output if it does not exit with code 0.
 */
export async function runCases(
  client: Client,
  target: Target,
  { step = 'run', only = [] }: { readonly step?: Step; readonly only?: readonly number[] } = {},
): Promise<readonly CaseResult[]> {
  const path = client === 'kvorum' ? (target.grpc ?? '') : target.path;
  const args = ['--target', path, '--step', step, '--only', only.join(',')];
  const { command, args: all } = commandOf(client, 'test/system/clients', args);
  const output = await run(command, all, {
    environment: environmentOf(target),
    msMax: clientMsMax,
  });
  if (output.exitCode !== 0) {
    throw new Error(`${client} exited with ${output.exitCode}: ${output.stdout}${output.stderr}`);
  }
  const lines = output.stdout.split('\n').filter((line) => line !== '');
  return lines.map((line) => JSON.parse(line) as CaseResult);
}

/**
 * Starts a client's program from the subfolder `name`, with the database as its argument. The program exits when its
 * stdin closes; the caller must wait for it.
 */
export function startClient(client: Client, name: string, target: Target): ChildProcess {
  const { command, args: plain } = commandOf(client, `test/system/clients/${name}`, [target.path]);
  const preload = ['--preload', join(root, 'dist/client/deno.js'), '--node-modules-dir=manual'];
  const args = target.preload === true ? plain.toSpliced(1, 0, ...preload) : plain;
  const options = { cwd: root, env: environment(environmentOf(target)) };
  if (target.hostsFile === undefined) return spawn(command, args, options);
  // An unprivileged mount namespace gives the client its own /etc/hosts.
  const script = 'mount --bind "$0" /etc/hosts && exec "$@"';
  const inNamespace = ['--user', '--map-root-user', '--mount', 'sh', '-c', script];
  return spawn('unshare', [...inNamespace, target.hostsFile, command, ...args], options);
}

/** Returns the command line of a client's program in `folder`. */
function commandOf(
  client: Client,
  folder: string,
  args: readonly string[],
): { readonly command: string; readonly args: readonly string[] } {
  if (client === 'deno') {
    return { command: denoPath, args: denoArgs(`${folder}/deno-main.ts`, args) };
  }
  const compiled = join(root, 'dist', folder, `${client}-main.js`);
  return { command: process.execPath, args: [compiled, ...args] };
}

function environmentOf({
  token,
  certificateFile,
  preload,
  grpc = '',
}: Target): Readonly<Record<string, string>> {
  return {
    ...(preload === true && { KVORUM_ENDPOINT: grpc }),
    ...(token === undefined ? {} : { DENO_KV_ACCESS_TOKEN: token }),
    ...(certificateFile === undefined
      ? {}
      : {
          DENO_CERT: certificateFile,
          ...(preload !== true && { NODE_EXTRA_CA_CERTS: certificateFile }),
        }),
  };
}

/** Returns a client's whole environment; nothing is inherited. */
function environment(given: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return {
    DENO_DIR: join(root, '.tmp', 'deno'),
    DENO_NO_UPDATE_CHECK: '1',
    NO_COLOR: '1',
    ...(share !== undefined && { TEST_SHARE: share }),
    ...given,
  };
}

type RunOptions = {
  readonly environment: Readonly<Record<string, string>>;
  readonly msMax: number;
};

async function run(command: string, args: readonly string[], options: RunOptions): Promise<Output> {
  const child = spawn(command, args, {
    cwd: root,
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: options.msMax,
    killSignal: 'SIGKILL',
    env: environment(options.environment),
  });
  let [stdout, stderr] = ['', ''];
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  const exitCode = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  return { exitCode, stdout, stderr };
}
