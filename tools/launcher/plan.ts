/** The names, ports, directories and arguments of the nodes of a local cluster. Pure. */
import { join } from 'node:path';

const loopback = '127.0.0.1';
const portStride = 10;

export type ClusterShape = {
  readonly nodes: number;
  readonly basePort: number;
  /** For `placeInRegions`. */
  readonly regions?: readonly string[];
  /** For `planGroups`. Absent means one. */
  readonly groups?: number;
};

type NodePorts = readonly [http: number, grpc: number, peer: number];

/** Where a node listens. The hosts default to 127.0.0.1. */
type Listeners = {
  readonly ports: NodePorts;
  readonly httpHost?: string;
  readonly grpcHost?: string;
};

/** Options for Node.js itself, and extra environment variables. */
export type NodeLaunch = {
  readonly nodeArgs: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
};

export type NodePlan = {
  readonly name: string;
  readonly directory: string;
  readonly logPath: string;
  readonly ports: NodePorts;
  readonly httpUrl: string;
  readonly grpcAddress: string;
  readonly peerAddress: string;
  /** Arguments of `kvorum`. */
  readonly args: readonly string[];
  readonly region?: string;
  /** Absent in a cluster of one group. */
  readonly group?: string;
  readonly launch?: NodeLaunch;
};

/** Returns the ports of the node at `position`, which counts from 0. */
export function portsOf(basePort: number, position: number): NodePorts {
  const first = basePort + portStride * position;
  return [first, first + 1, first + 2];
}

/** Plans a new cluster on the ports that `portsOf` gives. */
export function planNodes(
  { nodes, basePort }: ClusterShape,
  directory: string,
  flags: readonly string[] = [],
): readonly NodePlan[] {
  const listeners = Array.from({ length: nodes }, (_, at) => ({ ports: portsOf(basePort, at) }));
  return planCluster(listeners, directory, flags);
}

/** Plans a new cluster of nodes n1, n2, …, each with its data below `directory` and with `flags` at the end of its arguments. */
export function planCluster(
  listeners: readonly Listeners[],
  directory: string,
  flags: readonly string[],
  firstNumber = 1,
): readonly NodePlan[] {
  const nodes = listeners.map((node, at) => ({ ...node, name: `n${firstNumber + at}` }));
  const members = nodes.map(({ name, ports }) => `${name}=${loopback}:${ports[2]}`).join(',');
  return nodes.map((node) => planNode(node, directory, [`--initial-cluster=${members}`, ...flags]));
}

/** Plans a node that joins a running cluster through `members`. */
export function planJoiningNode(
  node: Listeners & {
    readonly name: string;
    readonly members: readonly Pick<NodePlan, 'peerAddress'>[];
  },
  directory: string,
  flags: readonly string[],
): NodePlan {
  const peers = node.members.map(({ peerAddress }) => peerAddress).join(',');
  return planNode(node, directory, [`--join=${peers}`, ...flags]);
}

function planNode(
  { name, ports, httpHost = loopback, grpcHost = loopback }: Listeners & { readonly name: string },
  parent: string,
  flags: readonly string[],
): NodePlan {
  const directory = join(parent, name);
  const httpAddress = `${httpHost}:${ports[0]}`;
  const grpcAddress = `${grpcHost}:${ports[1]}`;
  const peerAddress = `${loopback}:${ports[2]}`;
  return {
    name,
    directory,
    logPath: join(directory, 'log'),
    ports,
    httpUrl: `http://${httpAddress}`,
    grpcAddress,
    peerAddress,
    args: [
      'start',
      `--name=${name}`,
      `--data=${directory}`,
      `--http=${httpAddress}`,
      `--grpc=${grpcAddress}`,
      `--peer=${peerAddress}`,
      ...flags,
    ],
  };
}
