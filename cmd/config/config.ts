/**
 * A node's configuration: read once from flags, environment and file, validated as a whole, then frozen. No other part
 * of the node reads the environment. All errors are reported together, each with the name of its setting.
 */
import { electionTimeoutMsMax } from '../../base/election-timeout.ts';
import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';
import { resolve } from 'node:path';
import type { TlsIdentity } from '../../net/index.ts';
import type { GrpcServerKind, PeerCredentials } from '../../rpc/index.ts';
import { latestClusterVersion } from '../../api/model/index.ts';
import { localClusterVariable } from '../../tools/launcher/index.ts';
import { memoryBudgetBytesMin } from '../../base/memory-budget.ts';
import { formatAddress, isBeyondLoopback, isWildcardHost, parseAddress } from '../input/address.ts';
import type { Address } from '../input/address.ts';
import { parseBoolean, parseChoice } from '../input/choice.ts';
import { dayMs, parseDuration } from '../input/duration.ts';
import { parseInteger } from '../input/number.ts';
import { parseOrigins } from '../input/origin.ts';
import type { Parsed, Range } from '../input/parsed.ts';
import { parseSize } from '../input/size.ts';
import { parseName, parseRegion, readCluster, readGroup, readJoin } from './cluster-settings.ts';
import type { Advertised, GroupConfig, JoinConfig } from './cluster-settings.ts';
import { byDefault, SettingReader } from './config-sources.ts';
import type { ConfigSources, SettingOrigin } from './config-sources.ts';
import type { PeerCredentialPaths } from './peer-credential-files.ts';
import { defaultPorts, grpcServers, logLevels, nodeSettings } from './settings.ts';
import type { TlsFiles } from './tls-files.ts';

export type LogLevel = (typeof logLevels)[number];

export type NodeConfig = {
  /** Unique in the cluster: letters, digits and dashes. */
  readonly name: string;
  /** Absolute path; created if it does not exist. A read replica makes its own directory inside it. */
  readonly dataDirectory: string;
  readonly http: Address;
  readonly corsOrigins?: readonly string[] | undefined;
  /** For the HTTP and gRPC listeners; undefined for clear text. Loaded later, from `tlsFiles`. */
  readonly tls: TlsIdentity | undefined;
  readonly tlsFiles: TlsFiles | undefined;
  readonly grpc: Address;
  /** The HTTP/2 implementation behind the gRPC listener. */
  readonly grpcServer: GrpcServerKind;
  /** With 0, the main thread serves both listeners. */
  readonly clientThreads?: number | undefined;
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
  /** Where the node runs, in lower case. */
  readonly region?: string | undefined;
  readonly zone?: string | undefined;
  /** Election timeouts are randomized in [this, twice this). */
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
  /** A node whose wall clock is further than this from the voters' median does not act as leader. */
  readonly clockSkewMsMax: number;
  /** As the leader, the node removes a read replica that is silent for this long. */
  readonly replicaTimeoutMs?: number;
  /** See `NodeSettings`. */
  readonly autoHeal?: boolean | undefined;
  readonly replaceDeadAfterMs?: number | undefined;
  readonly exitsIfRemoved?: boolean | undefined;
  /** The setting `bootstrap`. Default: true. */
  readonly mayBootstrap?: boolean | undefined;
  readonly bootstrapMarker?: string | undefined;
  readonly requiresVolume?: boolean | undefined;
  /** Applied entries in the Raft log that trigger compaction. */
  readonly compactAfterEntries: number;
  /** The setting, until `chooseBudget` has also looked at the container's limit. */
  readonly memoryBudgetBytes?: number | undefined;
  /** With the part of the client threads. Set once the node has chosen its budget. */
  readonly wholeBudgetBytes?: number | undefined;
  /** Size and age limits of the change log. 0 in either disables it. */
  readonly changeLogBytesMax: number;
  readonly isChangeLogSizeFixed?: true | undefined;
  readonly changeLogAgeMsMax: number;
  /** The highest cluster version that this node accepts. */
  readonly maxClusterVersion: number;
  /** Absolute path of a file with one or two tokens, of at least 12 characters, for the default database. */
  readonly tokenFile: string | undefined;
  /** SHA-256 of each token, set once the file is read. The tokens themselves are not kept. */
  readonly tokenHashes?: readonly string[] | undefined;
  /** The same for an admin token. */
  readonly adminTokenFile?: string | undefined;
  readonly adminTokenHashes?: readonly string[] | undefined;
  /** The same for the token that opens only `/metrics`. */
  readonly metricsTokenFile?: string | undefined;
  readonly metricsTokenHashes?: readonly string[] | undefined;
  /** See `localClusterVariable`. */
  readonly isLocalCluster?: true | undefined;
  /** See cmd/serve/watchdog.ts. 0 disables it. */
  readonly watchdogMs?: number | undefined;
  /** Requests that take at least this long are logged. 0 disables that. */
  readonly slowRequestMs: number;
  readonly logLevel: LogLevel;
};

/** The parser, default and range of each numeric setting. */
const numbers = {
  'client-threads': [parseInteger, '0', { max: 16 }],
  'replica-timeout': [parseDuration, '1m', { min: 1000, max: dayMs }],
  'max-clock-skew': [parseDuration, '10s', { min: 1000, max: dayMs }],
  'compact-after': [parseInteger, '100000', { min: 100, max: 1e9 }],
  'change-log-size': [parseSize, '256MiB', { max: 2 ** 40 }],
  'change-log-age': [parseDuration, '24h', { max: dayMs }],
  'max-cluster-version': [
    parseInteger,
    String(latestClusterVersion),
    { min: 1, max: latestClusterVersion },
  ],
  'slow-request-threshold': [parseDuration, '500ms', { max: dayMs }],
  'replace-dead-after': [parseDuration, '5m', { min: 1000, max: 365 * dayMs }],
  'election-timeout': [parseDuration, '500ms', { min: 1, max: electionTimeoutMsMax }],
  heartbeat: [parseDuration, '50ms', { min: 10, max: dayMs }],
  'watchdog-timeout': [parseDurationOrZero, '0', { min: 1000, max: dayMs }],
} as const;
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
  const reader = new SettingReader(
    sources,
    nodeSettings.map(({ name }) => name),
  );
  const { isReplica, name, data } = readIdentity(reader);
  const http = readListener(reader, 'http');
  const corsOrigins = reader.read('cors-origins', parseOrigins);
  const tlsFiles = readTls(reader);
  const grpc = readListener(reader, 'grpc');
  const grpcServer = reader.read(
    'grpc-server',
    (text) => parseChoice(text, grpcServers),
    byDefault('own'),
  );
  const clientThreads = readClientThreads(reader, grpcServer);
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
  const mayBootstrap = reader.read('bootstrap', parseBoolean, byDefault('true'));
  const bootstrapMarker = reader.readPath('bootstrap-marker');
  const requiresVolume = reader.read('require-volume', parseBoolean, byDefault('false'));
  const join = readJoin(reader, advertised?.peer, isReplica);
  const joinsAsGroup = readGroup(reader, initialCluster?.values() ?? []);
  const autoHeal = reader.read('auto-heal', parseBoolean, byDefault('false'));
  const replaceDeadAfterMs = readNumber(reader, 'replace-dead-after');
  const exitsIfRemoved = reader.read('exit-if-removed', parseBoolean, byDefault('false'));
  const replicaTimeoutMs = readNumber(reader, 'replica-timeout');
  const region = reader.read('region', parseRegion);
  const zone = reader.read('zone', parseRegion);
  checkListeners(reader, { http, grpc, peer });
  const { electionTimeoutMs, heartbeatMs } = readTimes(reader);
  const clockSkewMsMax = readNumber(reader, 'max-clock-skew');
  const compactAfterEntries = readNumber(reader, 'compact-after');
  const memoryBudgetBytes = reader.read('memory-budget', (text) =>
    parseSize(text, { min: memoryBudgetBytesMin, max: 2 ** 44 }),
  );
  const changeLogBytesMax = readNumber(reader, 'change-log-size');
  const changeLogAgeMsMax = readNumber(reader, 'change-log-age');
  const maxClusterVersion = readNumber(reader, 'max-cluster-version');
  const tokenFile = reader.readPath('token-file');
  const adminTokenFile = reader.readPath('admin-token-file');
  reader.refuseBlank(['admin-token-file'], 'accept gRPC calls without a token');
  const metricsTokenFile = reader.readPath('metrics-token-file');
  const watchdogMs = readNumber(reader, 'watchdog-timeout');
  const slowRequestMs = readNumber(reader, 'slow-request-threshold');
  const logLevel = reader.read(
    'log-level',
    (text) => parseChoice(text, logLevels),
    byDefault('info'),
  );

  const { problems, origins } = reader;
  if (
    problems.length > 0 ||
    name === undefined ||
    data === undefined ||
    http === undefined ||
    grpc === undefined ||
    grpcServer === undefined ||
    peer === undefined ||
    advertised === undefined ||
    initialCluster === undefined ||
    logLevel === undefined
  ) {
    return { kind: 'invalid', problems, origins, tlsFiles, peerCredentialPaths };
  }
  const config = Object.freeze({
    name,
    dataDirectory: resolve(data),
    http,
    corsOrigins,
    tls: undefined,
    tlsFiles,
    grpc,
    grpcServer,
    clientThreads,
    peer,
    peerCredentials: undefined,
    peerCredentialPaths,
    peerAcceptsClearText,
    advertised,
    initialCluster,
    join,
    joinsAsGroup,
    region,
    zone,
    electionTimeoutMs,
    heartbeatMs,
    clockSkewMsMax,
    replicaTimeoutMs,
    autoHeal,
    replaceDeadAfterMs,
    exitsIfRemoved,
    mayBootstrap,
    bootstrapMarker: bootstrapMarker === undefined ? undefined : resolve(bootstrapMarker),
    requiresVolume,
    compactAfterEntries,
    memoryBudgetBytes,
    changeLogBytesMax,
    isChangeLogSizeFixed: reader.has('change-log-size') || undefined,
    changeLogAgeMsMax,
    maxClusterVersion,
    tokenFile: tokenFile === undefined ? undefined : resolve(tokenFile),
    adminTokenFile: adminTokenFile === undefined ? undefined : resolve(adminTokenFile),
    metricsTokenFile: metricsTokenFile === undefined ? undefined : resolve(metricsTokenFile),
    isLocalCluster: sources.environment[localClusterVariable] === '1' || undefined,
    watchdogMs,
    slowRequestMs,
    logLevel,
  });
  return { kind: 'valid', config, origins, tlsFiles, peerCredentialPaths };
}

/** Returns NaN if the setting is invalid, in which case a problem is recorded. */
function readNumber(reader: SettingReader, name: keyof typeof numbers): number {
  const [parse, fallback, range] = numbers[name];
  return reader.read(name, (text) => parse(text, range), byDefault(fallback)) ?? NaN;
}

function parseDurationOrZero(text: string, range: Range): Parsed<number> {
  return parseDuration(text, /[1-9]/.test(text) ? range : {});
}

/** A read replica needs neither a name nor a directory. */
function readIdentity(reader: SettingReader): {
  readonly isReplica: boolean;
  readonly name: string | undefined;
  readonly data: string | undefined;
} {
  const isReplica = reader.read('replica', parseBoolean, byDefault('false')) === true;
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
  const allowsClearText = reader.read('peer-allow-clear-text', parseBoolean, byDefault('false'));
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
    peerAcceptsClearText: allowsClearText === true,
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

function readTimes(reader: SettingReader): Pick<NodeConfig, 'electionTimeoutMs' | 'heartbeatMs'> {
  const electionTimeoutMs = readNumber(reader, 'election-timeout');
  const heartbeatMs = readNumber(reader, 'heartbeat');
  const leastMs = heartbeatsPerElectionTimeoutMin * heartbeatMs;
  if (electionTimeoutMs < leastMs) {
    reader.report(
      `election-timeout: must be at least ${heartbeatsPerElectionTimeoutMin} heartbeats ` +
        `(${leastMs}ms), but is ${electionTimeoutMs}ms`,
    );
  }
  return { electionTimeoutMs, heartbeatMs };
}

function readClientThreads(reader: SettingReader, grpcServer: GrpcServerKind | undefined): number {
  const count = readNumber(reader, 'client-threads');
  if (!(count > 0)) return count;
  // Elsewhere, several sockets cannot share the connections of a port.
  if (process.platform !== 'linux')
    reader.report(`client-threads: needs Linux, not ${process.platform}`);
  if (grpcServer === 'library')
    reader.report('client-threads: cannot be used with grpc-server library');
  return count;
}
