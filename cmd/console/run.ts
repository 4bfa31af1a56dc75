/** `kvorum console`: opens the cluster or the directory, and serves the console until a signal stops it. */
import { existsSync } from 'node:fs';
import { join, resolve as resolvePath } from 'node:path';
import type { Command } from 'commander';
import { KvorumError, reasonOf } from '../../base/errors.ts';
import { SystemRandom } from '../../base/system.ts';
import { connectToCluster, connectToEmbedded, startConsole } from '../../tools/console/index.ts';
import type { Backend, ConsoleOptions, RunningConsole } from '../../tools/console/index.ts';
import { findClientToken } from '../common/client-token.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { readGlobalOptions, requireTextOutput } from '../common/global-options.ts';
import { withHostDefaults } from '../common/host-defaults.ts';
import type { GlobalOptions, RawGlobalOptions } from '../common/global-options.ts';
import { requireTlsForCa } from '../common/unused-options.ts';
import { readTlsTrust } from '../config/tls-files.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatAddress } from '../input/address.ts';
import { expandHome } from '../input/path.ts';
import { readConsoleOptions } from './options.ts';
import type { ConsoleDeps, RawConsoleOptions } from './options.ts';

type Opened = { readonly backend: Backend; readonly stopNode?: () => Promise<void> };

export async function runConsole(
  command: Command,
  directory: string | undefined,
  deps: ConsoleDeps,
): Promise<void> {
  const { io } = deps;
  requireTextOutput(command);
  const raw = command.optsWithGlobals<RawGlobalOptions & RawConsoleOptions>();
  const global = readGlobalOptions(
    directory === undefined ? await withHostDefaults(raw, io) : raw,
    io,
  );
  const options = await readConsoleOptions(raw, deps);
  if (directory !== undefined) rejectClusterOptions(raw);
  const { backend, stopNode } = await (directory === undefined
    ? openCluster(global, raw, deps)
    : openDirectory(expandHome(directory), global, deps));
  let running: RunningConsole | undefined;
  const { promise: interrupted, resolve } = Promise.withResolvers<void>();
  const endInterrupts = io.onInterrupt(resolve);
  try {
    running = await listen(backend, options);
    if (options.tls === undefined && !running.isLoopback) io.writeError(clearTextWarning);
    if (!global.quiet) io.writeError(describeStart(backend, options));
    // A secret that the user chose outlives this run, so it stays out of logs.
    await io.writeOut(`${options.secret === undefined ? running.loginUrl : running.url}\n`);
    await interrupted;
  } finally {
    await running?.close();
    backend.close();
    await stopNode?.();
    endInterrupts();
  }
}

const clearTextWarning =
  'warning: the console is open to the network without TLS, so its secret and your data can be read on the way; ' +
  'use --tls-cert and --tls-key, a proxy with TLS, or an SSH tunnel to 127.0.0.1\n';

function describeStart({ target }: Backend, { secret }: ConsoleOptions): string {
  const shown = target.kind === 'cluster' ? target.endpoints.join(',') : target.directory;
  const link = secret === undefined ? 'this link signs you in' : 'sign in there with your secret';
  return `the console of ${shown} runs until you press Ctrl-C; ${link}:\n`;
}

async function listen(backend: Backend, options: ConsoleOptions): Promise<RunningConsole> {
  try {
    return await startConsole(backend, options);
  } catch (error) {
    const message = `cannot listen on ${formatAddress(options)}: ${reasonOf(error)}; choose another --listen`;
    throw new CommandError(message, { exitCode: exitCodes.otherError, code: 'IN_USE' });
  }
}

async function openCluster(
  options: GlobalOptions,
  { backupSource: source, identity: identityFiles }: RawConsoleOptions,
  { io, clock }: ConsoleDeps,
): Promise<Opened> {
  const { endpoints, timeoutMs, database, tokenFile, caFile } = options;
  const token = await findClientToken(tokenFile, io);
  const tls = await readTlsTrust(caFile, io);
  requireTlsForCa(options, token, io);
  if (identityFiles !== undefined) {
    // A wrong file is reported now, and not in the middle of an emergency.
    const { readIdentities } = await import('../backup/inputs.ts');
    await readIdentities(identityFiles, io);
  }
  const backups = { source, identityFiles, caFile, environment: io.environment };
  const trusted = caFile ?? io.environment['NODE_EXTRA_CA_CERTS'] ?? '';
  const files = { backups, caFile: trusted === '' ? undefined : resolvePath(expandHome(trusted)) };
  return {
    backend: connectToCluster({ endpoints, timeoutMs, database, token, tls, ...files }, clock),
  };
}

/** The variables of the environment are ignored instead, since they are set for other commands. */
function rejectClusterOptions(raw: RawGlobalOptions & RawConsoleOptions): void {
  const { endpoint, tokenFile, tlsCa, db, backupSource, identity } = raw;
  const given = {
    endpoint,
    'token-file': tokenFile,
    'tls-ca': tlsCa,
    db,
    'backup-source': backupSource,
    identity,
  };
  const [name] = Object.entries(given).find(([, value]) => value !== undefined) ?? [];
  if (name !== undefined) throw new UsageError(`--${name} is for a cluster, not for a directory`);
}

async function openDirectory(
  directory: string,
  { timeoutMs }: GlobalOptions,
  { clock }: ConsoleDeps,
): Promise<Opened> {
  // Imported here, so that the console of a cluster loads no storage engine.
  const { isDataDirectory, openEmbeddedNode } = await import('../../node/index.ts');
  // Opening would create a database where the path is mistyped.
  if (directory === '' || !isDataDirectory(directory)) throw new UsageError(explainPath(directory));
  try {
    const node = await openEmbeddedNode(directory, {
      clock,
      random: new SystemRandom(),
      keepsVersion: true,
    });
    const backend = connectToEmbedded({ directory, connect: node.connect }, { clock, timeoutMs });
    return { backend, stopNode: node.close };
  } catch (error) {
    if (!(error instanceof KvorumError)) throw error;
    if (error.code === 'WRONG_OWNER') {
      const message = `${directory} belongs to a node of a cluster; start that node, and use --endpoint`;
      throw new UsageError(message, { cause: error });
    }
    if (error.code !== 'LOCKED') throw error;
    const message = `${directory} is open in another process; stop that program first, or, if it is a node, use --endpoint`;
    throw new CommandError(message, { exitCode: exitCodes.unavailable, code: error.code });
  }
}

function explainPath(path: string): string {
  if (path !== '' && existsSync(join(path, 'cluster.json'))) {
    return `${path} holds a cluster; kvorum up --dir ${path} starts it, with a console`;
  }
  if (existsSync(path)) return `${path} is not the data directory of an embedded database`;
  const hint = /:\d+$|^https?:/.test(path) ? '; for a cluster, use --endpoint' : '';
  return `there is no directory "${path}"${hint}`;
}
