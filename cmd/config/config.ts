/**
 * A node's configuration: read once from flags, environment and file, validated as a whole, then frozen. No other part
 * of the node reads the environment. All errors are reported together, each with the name of its setting.
 */
import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import type { TlsIdentity } from '../../net/index.ts';
import type { PeerCredentials } from '../../rpc/index.ts';
import { localClusterVariable } from '../../tools/launcher/index.ts';
import { formatAddress, isBeyondLoopback, isWildcardHost, parseAddress } from '../input/address.ts';
import type { Address } from '../input/address.ts';
import { parseName, readCluster, readGroup, readJoin } from './cluster-settings.ts';
import type { Advertised, GroupConfig, JoinConfig } from './cluster-settings.ts';
import { byDefault, SettingReader } from './config-sources.ts';
import type { ConfigSources, SettingOrigin } from './config-sources.ts';
import type { PeerCredentialPaths } from './peer-credential-files.ts';
import { defaultPorts, nodeSettings, readPlainSettings, readSwitch } from './settings.ts';
import type { PlainSettings } from './settings.ts';
import type { TlsFiles } from './tls-files.ts';

export type LogLevel = PlainSettings['logLevel'];

/** Besides the plain settings, has what depends on several settings, or is loaded later. */
export type NodeConfig = PlainSettings & {
  /** Unique in the cluster: letters, digits and dashes. */
  readonly name: string;
  /** Absolute path; created if it does not exist. A read replica makes its own directory inside it. */
  readonly dataDirectory: string;
  readonly http: Address;
  /** For the HTTP and gRPC listeners; undefined for clear text. Loaded later, from `tlsFiles`. */
  readonly tls: TlsIdentity | undefined;
  readonly tlsFiles: TlsFiles | undefined;
  readonly grpc: Address;
  readonly peer: Address;
  /** Undefined for clear text between nodes. Loaded from `peerCredentialPaths`, like `tls`. */
  readonly peerCredentials: PeerCredentials | undefined;
  readonly peerCredentialPaths: PeerCredentialPaths | undefined;
  /** True if peers need no credentials: none are configured, or the cluster is migrating to them. */
  readonly peerAcceptsClearText: boolean;
  readonly advertised: Advertised;
  /** Peer address of every initial member, this node included, sorted by name. Empty if the node joins. */
  readonly initialCluster: ReadonlyMap<string, Address>;
  /** Set if the node joins an existing cluster. Ignored once it is a member. */
  readonly join: JoinConfig | undefined;
  /** Set if the node's cluster asks to become a group of another. Ignored once it is one. */
  readonly joinsAsGroup?: GroupConfig | undefined;
  /** With the part of the client threads. Set once the node has chosen `memoryBudgetBytes`. */
  readonly wholeBudgetBytes?: number | undefined;
  readonly isChangeLogSizeFixed?: true | undefined;
  /** SHA-256 of each token in `tokenFile`, set once the file is read. The tokens themselves are not kept. */
  readonly tokenHashes?: readonly string[] | undefined;
  /** The same for `adminTokenFile` and `metricsTokenFile`. */
  readonly adminTokenHashes?: readonly string[] | undefined;
  readonly metricsTokenHashes?: readonly string[] | undefined;
  /** See `localClusterVariable`. */
  readonly isLocalCluster?: true | undefined;
};

const heartbeatsPerElectionTimeoutMin = 10;

export type ResolvedConfig = {
  readonly origins: readonly SettingOrigin[];
  /** The caller loads these into `NodeConfig.tls`. */
  readonly tlsFiles: TlsFiles | undefined;
  readonly peerCredentialPaths: PeerCredentialPaths | undefined;
} & (
  | { readonly kind: 'valid'; readonly config: NodeConfig }
  | { readonly kind: 'invalid'; readonly problems: readonly string[] }
);

/** Reads and validates every setting. Never throws on invalid input. */
export function resolveNodeConfig(sources: ConfigSources): ResolvedConfig {
  const names = nodeSettings.map(({ name }) => name);
  const reader = new SettingReader(sources, names);
  const { isReplica, name, data } = readIdentity(reader);
  const http = readListener(reader, 'http');
  const tlsFiles = readTls(reader);
  const grpc = readListener(reader, 'grpc');
  const peer = readListener(reader, 'peer');
  for (const [setting, value] of Object.entries({ name, data })) {
    if (value === undefined && !reader.has(setting)) {
      reader.report(`${setting}: is required; pass --${setting}`);
    }
  }
  const joins = reader.has('join');
  const { peerCredentialPaths, peerAcceptsClearText } = readPeerSecurity(reader);
  if (peerCredentialPaths === undefined) requireLoopback(reader, peer);
  const { advertised, initialCluster } = readCluster(reader, { name, grpc, peer, joins });
  const join = readJoin(reader, advertised?.peer, isReplica);
  const joinsAsGroup = readGroup(reader, initialCluster?.values() ?? []);
  checkListeners(reader, { http, grpc, peer });
  const plain = readPlainSettings(reader);
  checkClientThreads(reader, plain);
  checkTimes(reader, plain);
  reader.refuseBlank(['admin-token-file'], 'accept gRPC calls without a token');

  const { problems } = reader;
  const origins = reader.origins.toSorted((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
  if (
    problems.length > 0 ||
    name === undefined ||
    data === undefined ||
    http === undefined ||
    grpc === undefined ||
    peer === undefined ||
    advertised === undefined ||
    initialCluster === undefined
  ) {
    return { kind: 'invalid', problems, origins, tlsFiles, peerCredentialPaths };
  }
  const config = Object.freeze({
    ...plain,
    name,
    dataDirectory: resolve(data),
    http,
    tls: undefined,
    tlsFiles,
    grpc,
    peer,
    peerCredentials: undefined,
    peerCredentialPaths,
    peerAcceptsClearText,
    advertised,
    initialCluster,
    join,
    joinsAsGroup,
    isChangeLogSizeFixed: reader.has('change-log-size') || undefined,
    isLocalCluster: sources.environment[localClusterVariable] === '1' || undefined,
  });
  return { kind: 'valid', config, origins, tlsFiles, peerCredentialPaths };
}

/** A read replica needs neither a name nor a directory. */
function readIdentity(reader: SettingReader): {
  readonly isReplica: boolean;
  readonly name: string | undefined;
  readonly data: string | undefined;
} {
  const isReplica = readSwitch(reader, 'replica');
  if (!isReplica) {
    return { isReplica, name: reader.read('name', parseName), data: reader.readPath('data') };
  }
  const generated = { text: `replica-${randomBytes(4).toString('hex')}`, source: 'generated' };
  const name = reader.read('name', parseName, generated);
  return { isReplica, name, data: reader.readPath('data') ?? tmpdir() };
}

function readTls(reader: SettingReader): TlsFiles | undefined {
  const certPath = reader.readPath('tls-cert');
  const keyPath = reader.readPath('tls-key');
  if (reader.has('tls-cert') !== reader.has('tls-key')) {
    reader.report('tls-cert and tls-key: must be set together');
  }
  return certPath === undefined || keyPath === undefined ? undefined : { certPath, keyPath };
}

export function readPeerSecurity(
  reader: SettingReader,
): Pick<NodeConfig, 'peerCredentialPaths' | 'peerAcceptsClearText'> {
  const secretPath = reader.readPath('cluster-secret-file');
  const names = ['peer-tls-cert', 'peer-tls-key', 'peer-tls-ca'];
  const [certPath, keyPath, caPath] = names.map((name) => reader.readPath(name));
  const allowsClearText = readSwitch(reader, 'peer-allow-clear-text');
  const missing = names.filter((name) => !reader.has(name));
  if (missing.length > 0 && missing.length < names.length) {
    reader.report(`${missing.join(' and ')}: missing; peer certificates need ${names.join(', ')}`);
  }
  const certificates =
    certPath === undefined || keyPath === undefined || caPath === undefined
      ? undefined
      : { certPath, keyPath, caPath };
  if (secretPath === undefined && certificates === undefined) {
    reader.refuseBlank(['cluster-secret-file', ...names], 'talk to its peers in clear text');
    return { peerCredentialPaths: undefined, peerAcceptsClearText: true };
  }
  return {
    peerCredentialPaths: { secretPath, certificates },
    peerAcceptsClearText: allowsClearText,
  };
}

/** Whoever reaches a peer port without a credential can join the cluster, and gets all data. */
function requireLoopback(reader: SettingReader, peer: Address | undefined): void {
  if (peer === undefined || !isBeyondLoopback(peer)) return;
  reader.report(
    `peer: ${formatAddress(peer)} needs a credential, or any host could join the cluster and read all data. ` +
      'Run "openssl rand -base64 32 > cluster-secret", and give every node that file as cluster-secret-file. ' +
      'In a running cluster, also set peer-allow-clear-text until all nodes have the secret',
  );
}

/** `HOST` has the default port, and `:PORT` means every interface. */
export function readListener(
  reader: SettingReader,
  name: keyof typeof defaultPorts,
): Address | undefined {
  const port = defaultPorts[name];
  return reader.read(
    name,
    (text) => parseAddress(text, { host: '0.0.0.0', port }),
    byDefault(`127.0.0.1:${port}`),
  );
}

function checkListeners(
  reader: SettingReader,
  listeners: Readonly<Record<'http' | 'grpc' | 'peer', Address | undefined>>,
): void {
  const known = Object.entries(listeners).flatMap(([name, address]) =>
    address === undefined ? [] : [{ name, address }],
  );
  for (const [position, first] of known.entries()) {
    for (const second of known.slice(position + 1)) {
      const sameHost =
        first.address.host === second.address.host ||
        isWildcardHost(first.address.host) ||
        isWildcardHost(second.address.host);
      if (first.address.port === second.address.port && sameHost) {
        reader.report(`${first.name} and ${second.name}: both use port ${first.address.port}`);
      }
    }
  }
}

function checkTimes(
  reader: SettingReader,
  { electionTimeoutMs, heartbeatMs }: PlainSettings,
): void {
  const leastMs = heartbeatsPerElectionTimeoutMin * heartbeatMs;
  if (electionTimeoutMs < leastMs) {
    reader.report(
      `election-timeout: must be at least ${heartbeatsPerElectionTimeoutMin} heartbeats ` +
        `(${leastMs}ms), but is ${electionTimeoutMs}ms`,
    );
  }
}

function checkClientThreads(
  reader: SettingReader,
  { clientThreads, grpcServer }: PlainSettings,
): void {
  if (!(clientThreads > 0)) return;
  // Elsewhere, several sockets cannot share the connections of a port.
  if (process.platform !== 'linux')
    reader.report(`client-threads: needs Linux, not ${process.platform}`);
  if (grpcServer === 'library')
    reader.report('client-threads: cannot be used with grpc-server library');
}
