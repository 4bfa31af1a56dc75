/** The names and help texts of a node's settings. Each is a flag, a KVORUM_* variable and a YAML key. */
import { latestClusterVersion } from '../../api/model/index.ts';

export const defaultPorts = { http: 4512, grpc: 4513, peer: 4514 } as const;
/** Where install.sh puts a node's settings and secrets. */
export const hostDirectory = '/etc/kvorum';
export const logLevels = ['error', 'warn', 'info', 'debug'] as const;
export const grpcServers = ['own', 'library'] as const;

/** The settings of `kvorum start`, in the order of its help. */
export const nodeSettings: readonly {
  readonly name: string;
  readonly argument: string;
  readonly description: string;
  readonly choices?: readonly string[];
}[] = [
  { name: 'name', argument: '<name>', description: 'name of this node, unique in the cluster' },
  { name: 'data', argument: '<dir>', description: 'data directory of this node' },
  {
    name: 'http',
    argument: '<host:port>',
    description: 'HTTP listen address (default: 127.0.0.1:4512)',
  },
  {
    name: 'cors-origins',
    argument: '<origins>',
    description:
      'origins whose pages may call the HTTP port, such as https://app.example.com, or * (default: none)',
  },
  {
    name: 'tls-cert',
    argument: '<file>',
    description: 'PEM certificate chain for the HTTP and gRPC ports (default: no TLS)',
  },
  { name: 'tls-key', argument: '<file>', description: 'PEM private key for --tls-cert' },
  {
    name: 'grpc',
    argument: '<host:port>',
    description:
      'gRPC listen address; beyond loopback, every call needs a token (default: 127.0.0.1:4513)',
  },
  {
    name: 'grpc-server',
    argument: '<kind>',
    description:
      'gRPC server; library is grpc-js, a slower fallback for incompatible clients (default: own)',
    choices: grpcServers,
  },
  {
    name: 'client-threads',
    argument: '<count>',
    description:
      'threads that serve the HTTP and gRPC ports beside the main thread, to use more cores (default: 0)',
  },
  {
    name: 'peer',
    argument: '<host:port>',
    description:
      'peer listen address; beyond loopback, it needs a peer credential (default: 127.0.0.1:4514)',
  },
  {
    name: 'cluster-secret-file',
    argument: '<file>',
    description:
      'file with the secret that authenticates and encrypts peer connections (default: no TLS)',
  },
  {
    name: 'peer-tls-cert',
    argument: '<file>',
    description: 'PEM certificate chain for peer connections, instead of a secret',
  },
  { name: 'peer-tls-key', argument: '<file>', description: 'PEM private key for --peer-tls-cert' },
  {
    name: 'peer-tls-ca',
    argument: '<file>',
    description: 'PEM certificates of the CAs that sign peer certificates',
  },
  {
    name: 'peer-allow-clear-text',
    argument: '[true|false]',
    description:
      'also allow peer connections without TLS, while migrating a cluster (default: false)',
  },
  {
    name: 'advertise',
    argument: '<host[:port]>',
    description:
      'host to advertise, with the gRPC port if it is mapped (default: from --initial-cluster)',
  },
  {
    name: 'advertise-peer',
    argument: '<host[:port]>',
    description:
      'address to advertise to peers (default: the --advertise host and the --peer port)',
  },
  {
    name: 'initial-cluster',
    argument: '<members>',
    description:
      'members that bootstrap the cluster: n1=host:4514,n2=... (default: only this node)',
  },
  {
    name: 'bootstrap',
    argument: '[true|false]',
    description: 'allow a new cluster to begin on an empty data directory (default: true)',
  },
  {
    name: 'bootstrap-marker',
    argument: '<file>',
    description:
      'a file outside the data volume, which a member creates; while it exists, --bootstrap is false',
  },
  {
    name: 'require-volume',
    argument: '[true|false]',
    description:
      'on Linux, exit if the data directory is on the root file system; the image sets it (default: false)',
  },
  {
    name: 'join',
    argument: '<addresses>',
    description: 'join an existing cluster through these peer addresses: host:4514,...',
  },
  {
    name: 'learner',
    argument: '[true|false]',
    description:
      'with --join: stay a learner, which votes only if --auto-heal uses it as a spare (default: false)',
  },
  {
    name: 'replace',
    argument: '<member>',
    description: 'with --join: name or id of a dead voter to replace',
  },
  {
    name: 'auto-heal',
    argument: '[true|false]',
    description:
      'rejoin after a lost or damaged disk, rebuild a diverged state, and let spares replace dead voters (default: false)',
  },
  {
    name: 'replace-dead-after',
    argument: '<duration>',
    description:
      'with --auto-heal: a spare replaces a voter that is dead for this long (default: 5m)',
  },
  {
    name: 'exit-if-removed',
    argument: '[true|false]',
    description: 'exit with 2 if started on the directory of a removed member (default: false)',
  },
  {
    name: 'replica',
    argument: '[true|false]',
    description:
      'with --join: be a read replica, which needs no name or data directory, and leaves when it stops (default: false)',
  },
  {
    name: 'replica-timeout',
    argument: '<duration>',
    description: 'as the leader, remove a read replica that is silent for this long (default: 1m)',
  },
  {
    name: 'group',
    argument: '<name>',
    description: 'Raft group of this node; any but g1 needs --first-group (default: g1)',
  },
  {
    name: 'first-group',
    argument: '<addresses>',
    description: 'peer addresses of g1, which a new group asks to add it: host:4514,...',
  },
  {
    name: 'region',
    argument: '<name>',
    description: 'region in which this node runs, such as us-east (default: default)',
  },
  {
    name: 'zone',
    argument: '<name>',
    description: 'zone within that region, such as us-east-1a (default: none)',
  },
  {
    name: 'election-timeout',
    argument: '<duration>',
    description: 'time without contact from the leader before an election starts (default: 500ms)',
  },
  {
    name: 'heartbeat',
    argument: '<duration>',
    description: "interval between the leader's heartbeats (default: 50ms)",
  },
  {
    name: 'max-clock-skew',
    argument: '<duration>',
    description:
      'a node whose clock differs from the others by more than this cannot be leader (default: 10s)',
  },
  {
    name: 'compact-after',
    argument: '<entries>',
    description:
      'compact the Raft log at this many applied entries, keeping a fifth of them (default: 100000)',
  },
  {
    name: 'memory-budget',
    argument: '<size>',
    description:
      "memory that sizes the heap, caches and buffers; at least 256MiB (default: from the container's limit, or the memory of a small machine)",
  },
  {
    name: 'change-log-size',
    argument: '<size>',
    description:
      'size of the change history kept for range watches; 0 disables it (default: 256MiB, less on a small volume)',
  },
  {
    name: 'change-log-age',
    argument: '<duration>',
    description: 'how long to keep the change history, up to 24h; 0 disables it (default: 24h)',
  },
  {
    name: 'max-cluster-version',
    argument: '<number>',
    description: `cap the cluster version, so that an upgrade can be rolled back (default: ${latestClusterVersion})`,
  },
  {
    name: 'token-file',
    argument: '<file>',
    description:
      'file with an access token for the default database; every call then needs a token',
  },
  {
    name: 'admin-token-file',
    argument: '<file>',
    description: 'file with an admin token; every call then needs a token',
  },
  {
    name: 'metrics-token-file',
    argument: '<file>',
    description:
      'file with a token that only opens /metrics; every call then needs a token (default: /metrics needs an admin token)',
  },
  {
    name: 'watchdog-timeout',
    argument: '<duration>',
    description: 'kill the process once it has been frozen for this long (default: 0, never)',
  },
  {
    name: 'slow-request-threshold',
    argument: '<duration>',
    description: 'log requests that take at least this long; 0 disables it (default: 500ms)',
  },
  {
    name: 'log-level',
    argument: '<level>',
    description: 'least severe level to log (default: info)',
    choices: logLevels,
  },
];
