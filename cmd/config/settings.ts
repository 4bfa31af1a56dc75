/** Declares a node's settings. Each is a flag, a KVORUM_* variable and a YAML key. */
import { resolve } from 'node:path';
import { latestClusterVersion, oldestClusterVersion } from '../../api/model/index.ts';
import { electionTimeoutMsMax } from '../../base/election-timeout.ts';
import { memoryBudgetBytesMin } from '../../base/memory-budget.ts';
import { parseRegionName, regionNameRule } from '../../base/region.ts';
import { parseBoolean, parseChoice } from '../input/choice.ts';
import { dayMs, parseDuration } from '../input/duration.ts';
import { parseInteger } from '../input/number.ts';
import { parseOrigins } from '../input/origin.ts';
import type { Parsed, Range } from '../input/parsed.ts';
import { parseSize } from '../input/size.ts';
import { byDefault, type SettingReader } from './config-sources.ts';

export const defaultPorts = { http: 4512, grpc: 4513, peer: 4514 } as const;
/** Where install.sh puts a node's settings and secrets. */
export const hostDirectory = '/etc/kvorum';
const logLevels = ['error', 'warn', 'info', 'debug'] as const;
const grpcServers = ['own', 'library'] as const;

type Kind<Value> = {
  readonly argument: string;
  readonly parse: (text: string) => Parsed<Value>;
  readonly choices?: readonly string[];
};

/** A setting whose value depends on no other setting. With `field`, the value becomes that field of `NodeConfig`. */
type PlainRow = {
  readonly field?: string;
  readonly kind: Kind<unknown>;
  readonly default?: string;
  /** Follows the default in the help. */
  readonly defaultNote?: string;
  readonly help: string;
};

/** Any other setting is read in config.ts or cluster-settings.ts. */
type Row = PlainRow | { readonly argument: string; readonly help: string };

const boolean = { argument: '[true|false]', parse: parseBoolean };
/** `readRow` makes the path absolute. */
const file: Kind<string> = { argument: '<file>', parse: (value) => ({ value }) };
const place = { argument: '<name>', parse: parseRegion };

const rows = {
  name: { argument: '<name>', help: 'name of this node, unique in the cluster' },
  data: { argument: '<dir>', help: 'data directory of this node' },
  http: { argument: '<host:port>', help: 'HTTP listen address (default: 127.0.0.1:4512)' },
  'cors-origins': {
    field: 'corsOrigins',
    kind: { argument: '<origins>', parse: parseOrigins },
    help: 'origins whose pages may call the HTTP port, such as https://app.example.com, or * (default: none)',
  },
  'tls-cert': {
    argument: '<file>',
    help: 'PEM certificate chain for the HTTP and gRPC ports (default: no TLS)',
  },
  'tls-key': { argument: '<file>', help: 'PEM private key for --tls-cert' },
  grpc: {
    argument: '<host:port>',
    help: 'gRPC listen address; beyond loopback, every call needs a token (default: 127.0.0.1:4513)',
  },
  'grpc-server': {
    field: 'grpcServer',
    kind: choice('<kind>', grpcServers),
    default: 'own',
    help: 'gRPC server; library is grpc-js, a slower fallback for incompatible clients',
  },
  'client-threads': {
    field: 'clientThreads',
    kind: integer('<count>', { max: 16 }),
    default: '0',
    help: 'threads that serve the HTTP and gRPC ports beside the main thread, to use more cores',
  },
  peer: {
    argument: '<host:port>',
    help: 'peer listen address; beyond loopback, it needs a peer credential (default: 127.0.0.1:4514)',
  },
  'cluster-secret-file': {
    argument: '<file>',
    help: 'file with the secret that authenticates and encrypts peer connections (default: no TLS)',
  },
  'peer-tls-cert': {
    argument: '<file>',
    help: 'PEM certificate chain for peer connections, instead of a secret',
  },
  'peer-tls-key': { argument: '<file>', help: 'PEM private key for --peer-tls-cert' },
  'peer-tls-ca': {
    argument: '<file>',
    help: 'PEM certificates of the CAs that sign peer certificates',
  },
  'peer-allow-clear-text': {
    kind: boolean,
    default: 'false',
    help: 'also allow peer connections without TLS, while migrating a cluster',
  },
  advertise: {
    argument: '<host[:port]>',
    help: 'host to advertise, with the gRPC port if it is mapped (default: from --initial-cluster)',
  },
  'advertise-peer': {
    argument: '<host[:port]>',
    help: 'address to advertise to peers (default: the --advertise host and the --peer port)',
  },
  'initial-cluster': {
    argument: '<members>',
    help: 'members that bootstrap the cluster: n1=host:4514,n2=... (default: only this node)',
  },
  bootstrap: {
    field: 'mayBootstrap',
    kind: boolean,
    default: 'true',
    help: 'allow a new cluster to begin on an empty data directory',
  },
  'bootstrap-marker': {
    field: 'bootstrapMarker',
    kind: file,
    help: 'a file outside the data volume, which a member creates; while it exists, --bootstrap is false',
  },
  'require-volume': {
    field: 'requiresVolume',
    kind: boolean,
    default: 'false',
    help: 'on Linux, exit if the data directory is on the root file system; the image sets it',
  },
  join: {
    argument: '<addresses>',
    help: 'join an existing cluster through these peer addresses: host:4514,...',
  },
  learner: {
    kind: boolean,
    default: 'false',
    help: 'with --join: stay a learner, which votes only if --auto-heal uses it as a spare',
  },
  replace: { argument: '<member>', help: 'with --join: name or id of a dead voter to replace' },
  'auto-heal': {
    field: 'autoHeal',
    kind: boolean,
    default: 'false',
    help: 'rejoin after a lost or damaged disk, rebuild a diverged state, and let spares replace dead voters',
  },
  'replace-dead-after': {
    field: 'replaceDeadAfterMs',
    kind: duration({ min: 1000, max: 365 * dayMs }),
    default: '5m',
    help: 'with --auto-heal: a spare replaces a voter that is dead for this long',
  },
  'exit-if-removed': {
    field: 'exitsIfRemoved',
    kind: boolean,
    default: 'false',
    help: 'exit with 2 if started on the directory of a removed member',
  },
  replica: {
    kind: boolean,
    default: 'false',
    help: 'with --join: be a read replica, which needs no name or data directory, and leaves when it stops',
  },
  'replica-timeout': {
    field: 'replicaTimeoutMs',
    kind: duration({ min: 1000, max: dayMs }),
    default: '1m',
    help: 'as the leader, remove a read replica that is silent for this long',
  },
  group: {
    argument: '<name>',
    help: 'Raft group of this node; any but g1 needs --first-group (default: g1)',
  },
  'first-group': {
    argument: '<addresses>',
    help: 'peer addresses of g1, which a new group asks to add it: host:4514,...',
  },
  region: {
    field: 'region',
    kind: place,
    help: 'region in which this node runs, such as us-east (default: default)',
  },
  zone: {
    field: 'zone',
    kind: place,
    help: 'zone within that region, such as us-east-1a (default: none)',
  },
  'election-timeout': {
    field: 'electionTimeoutMs',
    kind: duration({ min: 1, max: electionTimeoutMsMax }),
    default: '500ms',
    help: 'time without contact from the leader before an election starts',
  },
  heartbeat: {
    field: 'heartbeatMs',
    kind: duration({ min: 10, max: dayMs }),
    default: '50ms',
    help: "interval between the leader's heartbeats",
  },
  'max-clock-skew': {
    field: 'clockSkewMsMax',
    kind: duration({ min: 1000, max: dayMs }),
    default: '10s',
    help: 'a node whose clock differs from the others by more than this cannot be leader',
  },
  'compact-after': {
    field: 'compactAfterEntries',
    kind: integer('<entries>', { min: 100, max: 1e9 }),
    default: '100000',
    help: 'compact the Raft log at this many applied entries, keeping a fifth of them',
  },
  'memory-budget': {
    field: 'memoryBudgetBytes',
    kind: size({ min: memoryBudgetBytesMin, max: 2 ** 44 }),
    help: "memory that sizes the heap, caches and buffers; at least 256MiB (default: from the container's limit, or the memory of a small machine)",
  },
  'change-log-size': {
    field: 'changeLogBytesMax',
    kind: size({ max: 2 ** 40 }),
    default: '256MiB',
    defaultNote: 'less on a small volume',
    help: 'size of the change history kept for range watches; 0 disables it',
  },
  'change-log-age': {
    field: 'changeLogAgeMsMax',
    kind: duration({ max: dayMs }),
    default: '24h',
    help: 'how long to keep the change history, up to 24h; 0 disables it',
  },
  'max-cluster-version': {
    field: 'maxClusterVersion',
    kind: integer('<number>', { min: oldestClusterVersion, max: latestClusterVersion }),
    default: String(latestClusterVersion),
    help: 'cap the cluster version, so that an upgrade can be rolled back',
  },
  'token-file': {
    field: 'tokenFile',
    kind: file,
    help: 'file with an access token for the default database; every call then needs a token',
  },
  'admin-token-file': {
    field: 'adminTokenFile',
    kind: file,
    help: 'file with an admin token; every call then needs a token',
  },
  'metrics-token-file': {
    field: 'metricsTokenFile',
    kind: file,
    help: 'file with a token that only opens /metrics; every call then needs a token (default: /metrics needs an admin token)',
  },
  'watchdog-timeout': {
    field: 'watchdogMs',
    kind: durationOrZero({ min: 1000, max: dayMs }),
    default: '0',
    defaultNote: 'never',
    help: 'kill the process once it has been frozen for this long',
  },
  'slow-request-threshold': {
    field: 'slowRequestMs',
    kind: duration({ max: dayMs }),
    default: '500ms',
    help: 'log requests that take at least this long; 0 disables it',
  },
  'log-level': {
    field: 'logLevel',
    kind: choice('<level>', logLevels),
    default: 'info',
    help: 'least severe level to log',
  },
} as const satisfies Readonly<Record<string, Row>>;

type Rows = typeof rows;
type SwitchName = {
  [Name in keyof Rows]: Rows[Name] extends { readonly kind: Kind<boolean> } ? Name : never;
}[keyof Rows];
type ValueOf<Each> = Each extends { readonly kind: Kind<infer Value> } ? Value : never;

/** The fields that the rows name. Only a setting without a default can be undefined. */
export type PlainSettings = {
  readonly [Each in Extract<Rows[keyof Rows], { readonly field: string }> as Each['field']]:
    | ValueOf<Each>
    | (Each extends { readonly default: string } ? never : undefined);
};

/** The settings of `kvorum start`, in the order of its help. */
export const nodeSettings: readonly {
  readonly name: string;
  readonly argument: string;
  readonly description: string;
  readonly choices?: readonly string[] | undefined;
}[] = Object.entries<Row>(rows).map(([name, row]) => {
  if (!('kind' in row)) return { name, argument: row.argument, description: row.help };
  const { argument, choices } = row.kind;
  const note = row.defaultNote === undefined ? '' : `, ${row.defaultNote}`;
  const fallback = row.default === undefined ? '' : ` (default: ${row.default}${note})`;
  return { name, argument, description: row.help + fallback, choices };
});

/** For a boolean setting without a field. Returns false if the value is invalid, which `reader` then records. */
export function readSwitch(reader: SettingReader, name: SwitchName): boolean {
  return readRow(reader, name, rows[name]) === true;
}

/** The field of an invalid setting is undefined, whatever its type says. So check `reader.problems`. */
export function readPlainSettings(reader: SettingReader): PlainSettings {
  const fields = Object.entries<Row>(rows).flatMap(([name, row]) =>
    'field' in row ? [[row.field, readRow(reader, name, row)] as const] : [],
  );
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the type is derived from the same rows.
  return Object.fromEntries(fields) as PlainSettings;
}

function readRow(reader: SettingReader, name: string, row: PlainRow): unknown {
  if (row.kind === file) {
    const path = reader.readPath(name);
    return path && resolve(path);
  }
  return reader.read(
    name,
    row.kind.parse,
    row.default === undefined ? undefined : byDefault(row.default),
  );
}

export function parseRegion(text: string): Parsed<string> {
  const value = parseRegionName(text);
  return value === undefined ? { problem: `"${text}" is not ${regionNameRule}` } : { value };
}

function choice<const Value extends string>(
  argument: string,
  choices: readonly Value[],
): Kind<Value> {
  return { argument, choices, parse: (text) => parseChoice(text, choices) };
}

function integer(argument: string, range: Range): Kind<number> {
  return { argument, parse: (text) => parseInteger(text, range) };
}

function size(range: Range): Kind<number> {
  return { argument: '<size>', parse: (text) => parseSize(text, range) };
}

function duration(range: Range): Kind<number> {
  return { argument: '<duration>', parse: (text) => parseDuration(text, range) };
}

function durationOrZero(range: Range): Kind<number> {
  return {
    argument: '<duration>',
    parse: (text) => parseDuration(text, /[1-9]/.test(text) ? range : {}),
  };
}
