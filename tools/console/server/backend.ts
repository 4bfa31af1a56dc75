/** How routes reach the cluster or the embedded node. No route sees the console's one token. */
import type { NodeStatus } from '../../../api/index.ts';
import type { Clock } from '../../../base/clock.ts';
import {
  Channel,
  ClusterClient,
  ClusterPin,
  KvorumClient,
  QueueCalls,
} from '../../../client/core/index.ts';
import type {
  CatalogClient,
  GroupClient,
  KvorumClientOptions,
} from '../../../client/core/index.ts';
import type { ClientConnection } from '../../../net/index.ts';
import { salvageOf } from '../../transfer/index.ts';
import type { ControlAction, ControlsState } from './cluster/types.ts';
import { commandRunner } from './command.ts';
import type { BackupSettings, RunCommand } from './command.ts';
import { invalidRequest, notApplicable } from './errors.ts';
import type { Target } from './session/types.ts';

/** Beyond this, the clients of the least recently used database are closed. */
const openDatabasesMax = 32;

/** The clients of one database. They connect on demand, and belong to the backend: do not close or keep them. */
type Database = {
  readonly kv: KvorumClient;
  readonly queues: QueueCalls;
  readonly salvage?: ReturnType<typeof salvageOf>;
};

/** What only a cluster has. */
export type Cluster = {
  readonly endpoints: readonly string[];
  readonly catalog: CatalogClient;
  readonly groups: GroupClient;
  readonly listGroups: ClusterClient['listGroupsAt'];
  /** Asks the one node at `endpoint`, which need not be among `endpoints`. */
  status(endpoint: string, timeoutMs: number): Promise<NodeStatus>;
  httpPort(endpoint: string, timeoutMs: number): Promise<number>;
  /** The absolute path of a private CA's certificate. */
  readonly caFile: string | undefined;
  /** The CAs that replace the default ones, in PEM. */
  readonly ca: string | Uint8Array | undefined;
  readonly backups: { readonly source: string | undefined; readonly run: RunCommand };
};

/** The load and the faults of `kvorum up`. */
export interface Controls {
  state(): ControlsState;
  /** Returns what was done, or why it cannot be done, in a phrase for the user. */
  act(action: ControlAction): Promise<{ readonly done: string } | { readonly problem: string }>;
}

export type Backend = {
  readonly clock: Clock;
  readonly target: Target;
  /** What `database(undefined)` opens. Undefined: the token's database, or else the default one. */
  readonly defaultDatabase: string | undefined;
  /** Takes the name as the request gave it. Throws an `ApiError` if no database can have that name. */
  database(name: string | undefined): Database;
  /** Throws an `ApiError` (`NOT_APPLICABLE`) for an embedded directory. */
  cluster(): Cluster;
  readonly controls?: Controls;
  close(): void;
};

type ClusterOptions = KvorumClientOptions & {
  readonly backups?: BackupSettings;
  readonly caFile?: string | undefined;
};

/** Connects to nothing until a route needs it, so the console starts while the cluster is unreachable. */
export function connectToCluster(options: ClusterOptions, clock: Clock): Backend {
  const { endpoints, database: defaultDatabase } = options;
  const deps = { clock, pin: new ClusterPin(endpoints) };
  const cluster = new ClusterClient(options, deps);
  /** In order of last use. */
  const databases = new Map<string | undefined, Database>();
  const open = (database: string | undefined): Database => {
    const kv = new ClusterClient({ ...options, database }, deps);
    return { kv, queues: kv.queues, salvage: salvageOf(kv, { ...options, database }) };
  };
  const status: Cluster['status'] = (endpoint, timeoutMs) =>
    cluster.statusNow(endpoint, { timeoutMs, details: true });
  const backups = {
    source: options.backups?.source,
    run: commandRunner(options, options.backups ?? {}),
  };
  return {
    clock,
    target: { kind: 'cluster', endpoints },
    defaultDatabase,
    database: (given) => {
      const name = given === undefined ? defaultDatabase : requireDatabaseName(given);
      const database = databases.get(name) ?? open(name);
      databases.delete(name);
      databases.set(name, database);
      for (const [oldest, clients] of databases) {
        if (databases.size <= openDatabasesMax) break;
        clients.kv.close();
        databases.delete(oldest);
      }
      return database;
    },
    cluster: () => ({
      endpoints,
      catalog: cluster.catalog,
      groups: cluster.groups,
      listGroups: async (group) => await cluster.listGroupsAt(group),
      status,
      httpPort: async (endpoint, timeoutMs) => await cluster.httpPort(endpoint, timeoutMs),
      caFile: options.caFile,
      ca: options.tls?.ca,
      backups,
    }),
    close: () => {
      cluster.close();
      for (const { kv } of databases.values()) kv.close();
    },
  };
}

/** `connect` reaches a node in this process, which the caller stops after it has closed the backend. */
export function connectToEmbedded(
  node: { readonly directory: string; readonly connect: () => ClientConnection },
  { clock, timeoutMs }: { readonly clock: Clock; readonly timeoutMs: number },
): Backend {
  const { directory } = node;
  const options = { endpoints: [directory], timeoutMs };
  const dial = async (): Promise<ClientConnection> => await Promise.resolve(node.connect());
  const openChannel = (): Channel => new Channel(directory, {}, { clock, dial });
  const kv = new KvorumClient(options, { clock, openChannel });
  return {
    clock,
    target: { kind: 'embedded', directory },
    defaultDatabase: undefined,
    database: (name = 'default') => {
      if (name === 'default') return { kv, queues: new QueueCalls(kv) };
      throw notApplicable('an embedded directory has only the default database');
    },
    cluster: () => {
      throw notApplicable('this needs a cluster, and the console shows an embedded directory');
    },
    close: () => kv.close(),
  };
}

/** The name becomes a request header. */
function requireDatabaseName(name: string): string {
  if (/^[a-z0-9._-]{1,64}$/.test(name)) return name;
  throw invalidRequest('db: a database name has 1 to 64 of a-z, 0-9, ".", "_" and "-"');
}
