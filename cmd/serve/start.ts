/** The `start` command: loads and validates the configuration, then runs the node. */
import type { Clock } from '../../base/clock.ts';
import { reasonOf } from '../../base/errors.ts';
import type { CommandIo } from '../common/command-io.ts';
import { UsageError } from '../common/errors.ts';
import { maySuggestSetting } from '../common/hints.ts';
import { resolveNodeConfig } from '../config/config.ts';
import type { NodeConfig } from '../config/config.ts';
import type { SettingOrigin } from '../config/config-sources.ts';
import { loadCredential } from '../config/credential-files.ts';
import type { CredentialFiles } from '../config/credential-files.ts';
import { exitCodes } from '../exit-codes.ts';
import { readTokenFiles, tokenFiles } from '../config/token-files.ts';
import { nodeSettings } from '../config/settings.ts';
import { tlsIdentityFiles } from '../config/tls-files.ts';
import { suggest } from '../../base/suggest.ts';
import { warnOfSimilarVariables } from '../config/unknown-variables.ts';
import { readTextFile } from '../input/text.ts';

export type StartArguments = {
  readonly flags: ReadonlyMap<string, string>;
  readonly configPath: string | undefined;
  readonly printConfig: false | 'table' | 'json';
  /** Unrecognized command-line arguments. */
  readonly excess: readonly string[];
};

export async function start(
  given: StartArguments,
  deps: {
    readonly io: CommandIo;
    readonly clock: Clock;
    readonly serve: (config: NodeConfig) => Promise<number>;
  },
): Promise<number> {
  const { io } = deps;
  const file = await findConfigFile(given.configPath, io);
  const resolved = resolveNodeConfig({ flags: given.flags, environment: io.environment, file });
  const { tlsFiles, peerCredentialPaths: paths } = resolved;
  const tls = await load(tlsFiles && tlsIdentityFiles(tlsFiles), io);
  // Imported lazily, because it loads the server, which client commands do not need.
  const { peerCredentialFiles } = await import('../config/peer-credential-files.ts');
  const peer = await load(paths && peerCredentialFiles(paths, () => deps.clock.wall()), io);
  const tokens = resolved.kind === 'valid' ? await readTokenFiles(resolved.config, io) : undefined;
  const metricsPath = resolved.kind === 'valid' ? resolved.config.metricsTokenFile : undefined;
  const metrics = await load(
    metricsPath === undefined ? undefined : tokenFiles('metrics-token-file', metricsPath),
    io,
  );
  const problems = [
    ...given.excess.map((text) => describeExcess(text)),
    ...(resolved.kind === 'invalid' ? resolved.problems : []),
    ...tls.problems,
    ...peer.problems,
    ...(tokens?.problems ?? []),
    ...metrics.problems,
  ];
  const { printConfig } = given;
  if (printConfig !== false || problems.length > 0) warnOfSimilarVariables(io);
  if (printConfig === 'json') await io.writeOut(`${JSON.stringify(resolved.origins)}\n`);
  else if (printConfig === 'table') await io.writeOut(formatOrigins(resolved.origins));
  if (problems.length > 0 || resolved.kind === 'invalid') {
    const count = problems.length === 1 ? '1 error' : `${problems.length} errors`;
    throw new UsageError(`the configuration has ${count}:\n  ${problems.join('\n  ')}`);
  }
  if (printConfig !== false) return exitCodes.done;
  const config = { ...resolved.config, tls: tls.value, peerCredentials: peer.value };
  return await deps.serve(
    Object.freeze({ ...config, ...tokens?.hashes, metricsTokenHashes: metrics.value }),
  );
}

function describeExcess(argument: string): string {
  const flags = nodeSettings.map(({ name }) => `--${name}`).filter(maySuggestSetting);
  const hint = argument.startsWith('--') ? suggest(argument.replace(/=.*/s, ''), flags) : '';
  return `${argument}: unknown option${hint || '; see kvorum start --help'}`;
}

async function load<T>(
  files: CredentialFiles<T> | undefined,
  io: CommandIo,
): Promise<{ readonly value?: T; readonly problems: readonly string[] }> {
  return { problems: [], ...(files !== undefined && (await loadCredential(files, io))) };
}

/** Formats one line per setting: name, value and source. */
function formatOrigins(origins: readonly SettingOrigin[]): string {
  const nameWidth = Math.max(...origins.map(({ name }) => name.length));
  const valueWidth = Math.max(...origins.map(({ value }) => value.length));
  return origins
    .map(({ name, value, source }) => {
      return `${name.padEnd(nameWidth)}  ${value.padEnd(valueWidth)}  (${source})\n`;
    })
    .join('');
}

/** Reads the file of `--config`, or else of KVORUM_CONFIG. */
export async function findConfigFile(
  given: string | undefined,
  io: CommandIo,
): Promise<{ readonly path: string; readonly text: string } | undefined> {
  const path = given ?? (io.environment['KVORUM_CONFIG'] || undefined);
  if (path === undefined) return undefined;
  try {
    return { path, text: await readTextFile(path, io) };
  } catch (error) {
    throw new UsageError(`config: ${reasonOf(error)}`, { cause: error });
  }
}
