/** The variables that lead a program to a local cluster. Pure. */
import { join } from 'node:path';
import type { NodePlan } from '../../tools/launcher/index.ts';
import { regionsOf } from './region-screen.ts';

export type Variables = Readonly<Record<string, string>>;
export type Environment = Readonly<Record<string, string | undefined>>;

export const envFileName = 'kvorum.env';
/** The file's first line, which tells it from a user's own file of that name. */
export const envFileMarker = '# kvorum up rewrites this file.';

export function envPathIn(directory: string): string {
  return join(directory, envFileName);
}

/** The last region is the least preferred for the leader, so it shows best what read leases do. */
export function nodeToTry(plans: readonly NodePlan[]): NodePlan | undefined {
  const last = regionsOf(plans).at(-1);
  return plans.find(({ region }) => region === last);
}

/** The gRPC addresses of the first group. */
export function endpointsOf(plans: readonly NodePlan[]): string {
  return plans
    .filter(({ group = 'g1' }) => group === 'g1')
    .map(({ grpcAddress }) => grpcAddress)
    .join(',');
}

/** Returns `NO_PROXY` if it needs a change: Deno sends even calls to this machine through a proxy. */
export function bypassProxy(environment: Environment): Variables {
  const read = (name: string): string => environment[name] || environment[name.toLowerCase()] || '';
  const hosts = read('NO_PROXY').match(/[^\s,]+/g) ?? [];
  const isProxied =
    read('HTTP_PROXY') + read('ALL_PROXY') !== '' &&
    !hosts.some((host) => host === '127.0.0.1' || host === '*');
  return isProxied ? { NO_PROXY: [...hosts, '127.0.0.1'].join(',') } : {};
}

/** `--env-file` does not replace a variable that is set. */
export function describeBypass(environment: Environment): readonly string[] {
  return 'NO_PROXY' in bypassProxy(environment) && environment['NO_PROXY'] !== undefined
    ? ['  proxy add 127.0.0.1 to NO_PROXY, or Deno sends its calls to your proxy']
    : [];
}

/** Encodes a file for `--env-file` of Deno and Node.js, which works alike in every shell. */
export function encodeEnvFile(
  plans: readonly NodePlan[],
  token: string,
  environment: Environment,
): string {
  const variables = {
    DENO_KV_DEFAULT_PATH: nodeToTry(plans)?.httpUrl ?? '',
    DENO_KV_ACCESS_TOKEN: token,
    KVORUM_ENDPOINT: endpointsOf(plans),
    ...bypassProxy(environment),
  };
  const lines = Object.entries(variables).map(([name, value]) => encodeLine(name, value));
  return [envFileMarker, ...lines].join('\n');
}

/** The two runtimes share no escapes. */
function encodeLine(name: string, value: string): string {
  if (/^[\w+,./:=@-]*$/.test(value)) return `${name}=${value}`;
  if (!/['\\]/.test(value)) return `${name}='${value}'`;
  if (!/["$\\]/.test(value)) return `${name}="${value}"`;
  return `# Set ${name} yourself: this file cannot hold its quotes or backslashes.`;
}
