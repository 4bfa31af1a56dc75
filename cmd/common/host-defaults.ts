/** On a node's host, gives a client command the node's address, CA and admin token. */
import { codeOf } from '../../base/errors.ts';
import { isError } from '../../base/realms.ts';
import { parseConfigFile } from '../config/config-file.ts';
import { defaultPorts, hostDirectory, nodeSettings } from '../config/settings.ts';
import { formatAddress, parseAddress, parseHost } from '../input/address.ts';
import type { Address } from '../input/address.ts';
import { readTextFile } from '../input/text.ts';
import type { CommandIo } from './command-io.ts';
import type { RawGlobalOptions } from './global-options.ts';

export type HostDefaults = Pick<RawGlobalOptions, 'endpoint' | 'tlsCa' | 'tokenFile'>;
type Io = Pick<CommandIo, 'environment' | 'readFile' | 'canConnect'>;

const configPath = `${hostDirectory}/kvorum.yaml`;
const caPath = `${hostDirectory}/ca.pem`;

/**
 * Returns the options that neither `given` nor a variable sets. It returns none if the caller chose an endpoint, so that
 * the token goes to no other cluster; if the caller may not read the node's settings; or if the node has no TLS, because
 * the usual defaults may then reach it.
 */
export async function readHostDefaults(given: HostDefaults, io: Io): Promise<HostDefaults> {
  const { environment } = io;
  if ((given.endpoint ?? environment['KVORUM_ENDPOINT']) !== undefined) return {};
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
  const own = parseAddress(read('advertise'), { port });
  if (read('tls-cert') === '' || 'problem' in own) return {};
  // The settings name only the first members, which may be gone, so they are a last resort.
  const others = (await io.canConnect(own.value))
    ? []
    : peersOf(`${read('initial-cluster')},${read('join')}`, port);
  const endpoints = [own.value, ...others].map((address) => `https://${formatAddress(address)}`);
  const hasCa = (given.tlsCa ?? environment['KVORUM_TLS_CA']) !== undefined;
  const hasToken =
    (given.tokenFile ?? environment['KVORUM_TOKEN_FILE'] ?? environment['DENO_KV_ACCESS_TOKEN']) !==
    undefined;
  const tokenFile = read('admin-token-file');
  return {
    endpoint: [...new Set(endpoints)].join(','),
    // A certificate from a public CA needs no file.
    ...(!hasCa && (await readTextFile(caPath, io).then(Boolean, () => false)) && { tlsCa: caPath }),
    ...(!hasToken && tokenFile !== '' && { tokenFile }),
  };
}

/** Returns the options of a command, with the host's defaults. */
export async function withHostDefaults<Raw extends HostDefaults>(given: Raw, io: Io): Promise<Raw> {
  return { ...given, ...(await readHostDefaults(given, io)) };
}

/** Whether the command would have had the host's defaults under sudo. */
export async function needsSudo(given: HostDefaults, io: Io): Promise<boolean> {
  if ((given.endpoint ?? io.environment['KVORUM_ENDPOINT']) !== undefined) return false;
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
