/** On a node's host, gives a client command the node's address, CA and admin token. */
import { codeOf } from '../../base/errors.ts';
import { isError } from '../../base/realms.ts';
import { parseConfigFile } from '../config/config-file.ts';
import { defaultPorts, hostDirectory, nodeSettings } from '../config/settings.ts';
import { formatAddress, isBeyondLoopback, parseAddress, parseHost } from '../input/address.ts';
import type { Address } from '../input/address.ts';
import { readTextFile } from '../input/text.ts';
import type { CommandIo } from './command-io.ts';
import type { RawGlobalOptions } from './global-options.ts';

export type HostDefaults = Pick<RawGlobalOptions, 'endpoint' | 'tlsCa' | 'tokenFile'>;
type Io = Pick<CommandIo, 'environment' | 'readFile' | 'canConnect'>;

const configPath = `${hostDirectory}/kvorum.yaml`;
const caPath = `${hostDirectory}/ca.pem`;
const variables = ['KVORUM_ENDPOINT', 'KVORUM_TLS_CA', 'KVORUM_TOKEN_FILE', 'DENO_KV_ACCESS_TOKEN'];

/** A caller who names an endpoint, a CA or a token may mean another cluster, such as a salvaged node on this host. */
function hasChosen({ endpoint, tlsCa, tokenFile }: HostDefaults, { environment }: Io): boolean {
  return [endpoint, tlsCa, tokenFile, ...variables.map((name) => environment[name])].some(
    (value) => value !== undefined,
  );
}

/**
 * Returns no options if the caller has chosen any, or may not read the node's settings. The same goes for a node without
 * TLS, unless it listens on loopback and needs a token.
 */
export async function readHostDefaults(given: HostDefaults, io: Io): Promise<HostDefaults> {
  if (hasChosen(given, io)) return {};
  const text = await readTextFile(configPath, io).catch(() => undefined);
  if (text === undefined) return {};
  const { settings } = parseConfigFile(
    text,
    nodeSettings.map(({ name }) => name),
  );
  const read = (name: string): string => {
    const found = settings?.get(name)?.text;
    return found !== undefined && 'value' in found ? found.value : '';
  };
  const listener = parseHost(read('grpc'), '0.0.0.0');
  const port = ('value' in listener ? listener.value.port : undefined) ?? defaultPorts.grpc;
  const tokenFile = read('admin-token-file');
  if (read('tls-cert') === '') {
    const host = 'value' in listener ? listener.value.host : '127.0.0.1';
    if (tokenFile === '' || isBeyondLoopback({ host, port })) return {};
    return { endpoint: formatAddress({ host, port }), tokenFile };
  }
  const own = parseAddress(read('advertise'), { port });
  if ('problem' in own) return {};
  // The settings name only the first members, which may be gone, so they are a last resort.
  const others = (await io.canConnect(own.value))
    ? []
    : peersOf(`${read('initial-cluster')},${read('join')}`, port);
  const endpoints = [own.value, ...others].map((address) => `https://${formatAddress(address)}`);
  // A certificate from a public CA needs no file.
  const hasCa = await readTextFile(caPath, io).then(Boolean, () => false);
  return {
    endpoint: [...new Set(endpoints)].join(','),
    ...(hasCa && { tlsCa: caPath }),
    ...(tokenFile !== '' && { tokenFile }),
  };
}

/** Returns the options of a command, with the host's defaults. */
export async function withHostDefaults<Raw extends HostDefaults>(given: Raw, io: Io): Promise<Raw> {
  return { ...given, ...(await readHostDefaults(given, io)) };
}

/** Whether the command would have had the host's defaults under sudo. */
export async function needsSudo(given: HostDefaults, io: Io): Promise<boolean> {
  if (hasChosen(given, io)) return false;
  return await readTextFile(configPath, io).then(
    () => false,
    (error: unknown) => isError(error) && codeOf(error.cause) === 'EACCES',
  );
}

/** Takes `NAME=HOST:PORT` and `HOST:PORT` items, and assumes that all nodes have the same gRPC port. */
function peersOf(list: string, port: number): readonly Address[] {
  return list.split(',').flatMap((item) => {
    const peer = parseHost(item.replace(/^.*=/, ''));
    return 'value' in peer ? { host: peer.value.host, port } : [];
  });
}
