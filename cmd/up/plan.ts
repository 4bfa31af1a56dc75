/** The shape of the cluster that `up` starts. Its directory records it, because neither the node count nor the ports may change once there is data. */
import { join } from 'node:path';
import { portsOf } from '../../launcher/index.ts';
import type { ClusterShape } from '../../launcher/index.ts';
import { initialMembersMax } from '../config/cluster-settings.ts';
import { parseInteger } from '../input/number.ts';
import type { Parsed } from '../input/parsed.ts';

const portMax = 65_535;
export const defaultNodeCount = 3;
export const defaultBasePort = 4512;

/** The flags as given; undefined if absent. */
export type ShapeFlags = {
  readonly nodes: string | undefined;
  readonly basePort: string | undefined;
};

/** Chooses the shape from the flags, else the recorded shape, else the defaults. */
export function decideShape(
  requested: ShapeFlags,
  recorded: ClusterShape | undefined,
): { readonly shape: ClusterShape } | { readonly problems: readonly string[] } {
  const problems: string[] = [];
  const nodes = decideNumber(requested.nodes, recorded?.nodes ?? defaultNodeCount);
  const basePort = decideNumber(requested.basePort, recorded?.basePort ?? defaultBasePort);
  if (!(nodes >= 1 && nodes <= initialMembersMax)) {
    problems.push(
      `--nodes: "${requested.nodes}" is not a whole number from 1 to ${initialMembersMax}`,
    );
  } else if (recorded !== undefined && nodes !== recorded.nodes) {
    problems.push(
      `--nodes: the data are those of a cluster of ${recorded.nodes}; ` +
        `leave out --nodes, or choose another --dir for a cluster of ${nodes}`,
    );
  }
  const basePortMax = portMax - Math.max(...portsOf(0, initialMembersMax - 1));
  if (!(basePort >= 1 && basePort <= basePortMax)) {
    problems.push(
      `--base-port: "${requested.basePort}" is not a whole number from 1 to ${basePortMax}`,
    );
  } else if (recorded !== undefined && basePort !== recorded.basePort) {
    problems.push(
      `--base-port: the nodes of these data know each other at ports from ${recorded.basePort} on; ` +
        'leave out --base-port, or choose another --dir',
    );
  }
  return problems.length > 0 ? { problems } : { shape: { nodes, basePort } };
}

/** The default is the last port before the second node's, so that a cluster needs no wider range of ports. */
export function decideConsolePort(flag: string | undefined, shape: ClusterShape): Parsed<number> {
  if (flag === undefined) return { value: portsOf(shape.basePort, 1)[0] - 1 };
  const parsed = parseInteger(flag, { max: portMax });
  const ofNodes = Array.from({ length: shape.nodes }, (_, at) => portsOf(shape.basePort, at));
  const isTaken = 'value' in parsed && ofNodes.flat().includes(parsed.value);
  return isTaken ? { problem: `${flag} is a port of a node` } : parsed;
}

/** Returns the path of the default database's token. */
export function tokenPathIn(directory: string): string {
  return join(directory, 'token');
}

function decideNumber(text: string | undefined, fallback: number): number {
  if (text === undefined) return fallback;
  const parsed = parseInteger(text);
  return 'value' in parsed ? parsed.value : Number.NaN;
}

/** Encodes the content of cluster.json. */
export function encodeShape(shape: ClusterShape): string {
  return `${JSON.stringify({ version: 1, nodes: shape.nodes, basePort: shape.basePort })}\n`;
}

/** Returns undefined if the text is malformed. */
export function decodeShape(text: string): ClusterShape | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (typeof value !== 'object' || value === null) return undefined;
  const fields: Readonly<Record<string, unknown>> = Object.fromEntries(Object.entries(value));
  const { version, nodes, basePort } = fields;
  if (version !== 1 || typeof nodes !== 'number' || typeof basePort !== 'number') return undefined;
  if (!Number.isInteger(nodes) || !Number.isInteger(basePort)) return undefined;
  return { nodes, basePort };
}
