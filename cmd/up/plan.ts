/** The shape of the cluster that `up` starts. Its directory records it, because the node count, the ports and the regions cannot change once there is data. */
import { join } from 'node:path';
import { type Placement } from '../../base/region.ts';
import { planGroups, portsOf } from '../../tools/launcher/index.ts';
import type { ClusterShape } from '../../tools/launcher/index.ts';
import { initialMembersMax } from '../config/cluster-settings.ts';
import { parseRegion } from '../config/settings.ts';
import { parseInteger } from '../input/number.ts';
import { parseList } from '../input/parsed.ts';
import type { Parsed } from '../input/parsed.ts';

const portMax = 65_535;
const groupRange = { min: 1, max: 9 };
export const defaultNodeCount = 3;
export const defaultBasePort = 4512;

/** The flags as given; undefined if absent. */
export type ShapeFlags = {
  readonly nodes: string | undefined;
  readonly basePort: string | undefined;
  readonly groups?: string | undefined;
  readonly regions?: string | undefined;
};

/** Chooses the shape from the flags, else the recorded shape, else the defaults. */
export function decideShape(
  requested: ShapeFlags,
  recorded: ClusterShape | undefined,
): { readonly shape: ClusterShape } | { readonly problems: readonly string[] } {
  const problems: string[] = [];
  const decided = decideRegions(requested.regions, recorded);
  if ('problem' in decided) problems.push(`--regions: ${decided.problem}`);
  const regions = 'value' in decided ? decided.value : [];
  const nodes = decideNumber(requested.nodes, recorded?.nodes ?? nodeCountFor(regions.length));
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
  } else if (nodes < regions.length) {
    problems.push(`--nodes: ${regions.length} regions need at least ${regions.length} nodes`);
  }
  const counted = parseInteger(requested.groups ?? String(recorded?.groups ?? 1), groupRange);
  if ('problem' in counted) problems.push(`--groups: ${counted.problem}`);
  const groups = 'value' in counted ? counted.value : 1;
  const basePortMax = portMax - Math.max(...portsOf(0, groups * initialMembersMax - 1));
  if (!(basePort >= 1 && basePort <= basePortMax)) {
    problems.push(
      `--base-port: "${requested.basePort ?? basePort}" is not a whole number from 1 to ${basePortMax}`,
    );
  } else if (recorded !== undefined && basePort !== recorded.basePort) {
    problems.push(
      `--base-port: the nodes of these data know each other at ports from ${recorded.basePort} on; ` +
        'leave out --base-port, or choose another --dir',
    );
  }
  if (problems.length > 0) return { problems };
  return {
    shape: {
      nodes,
      basePort,
      ...(regions.length > 0 && { regions }),
      ...(groups > 1 && { groups }),
    },
  };
}

/** An odd number. From three regions on, the cluster survives the loss of any of them. */
function nodeCountFor(regions: number): number {
  if (regions < 3) return defaultNodeCount;
  return regions <= 5 ? 5 : 7;
}

/** Each node stays in its region, so the recorded order counts even if the flag has another. */
function decideRegions(
  flag: string | undefined,
  recorded: ClusterShape | undefined,
): Parsed<readonly string[]> {
  const kept = recorded?.regions ?? [];
  if (flag === undefined) return { value: kept };
  const parsed = parseRegions(flag);
  if ('problem' in parsed || recorded === undefined) return parsed;
  const given = parsed.value;
  if (given.toSorted().join() === kept.toSorted().join()) return { value: kept };
  const had = kept.length === 0 ? 'without regions' : `in ${kept.join(', ')}`;
  return {
    problem:
      `the data are those of a cluster ${had}; ` +
      `leave out --regions, or choose another --dir for a cluster in ${given.join(', ')}`,
  };
}

function parseRegions(text: string): Parsed<readonly string[]> {
  const parsed = parseList(text, parseRegion);
  if ('problem' in parsed) return parsed;
  const twice = parsed.value.find((region, at) => parsed.value.indexOf(region) < at);
  if (twice !== undefined) {
    return { problem: `${twice} is listed twice; for more nodes in each region, use --nodes` };
  }
  if (parsed.value.length <= initialMembersMax) return parsed;
  return { problem: `a local cluster has at most ${initialMembersMax} regions` };
}

/** Returns the placement that the flags ask for. Without them, a cluster keeps the one that it has. */
export function decidePlacement(
  flags: Pick<ShapeFlags, 'regions'> & { readonly hasReadLeases: boolean },
  shape: ClusterShape,
): Parsed<Partial<Placement> | undefined> {
  if (flags.regions === undefined) {
    if (flags.hasReadLeases) return { value: undefined };
    if (shape.regions !== undefined) return { value: { readLeaseRegions: [] } };
    return { problem: 'only a cluster with --regions has read leases' };
  }
  const parsed = parseRegions(flags.regions);
  if ('problem' in parsed) return parsed;
  const { value: regions } = parsed;
  return {
    value: { leaderRegions: regions, readLeaseRegions: flags.hasReadLeases ? regions : [] },
  };
}

/** The default is the last port before the second node's, so that a cluster needs no wider range of ports. */
export function decideConsolePort(flag: string | undefined, shape: ClusterShape): Parsed<number> {
  if (flag === undefined) return { value: portsOf(shape.basePort, 1)[0] - 1 };
  const parsed = parseInteger(flag, { max: portMax });
  const ofNodes = planGroups(shape, '')
    .flat()
    .map(({ ports }) => ports);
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
export function encodeShape({ nodes, basePort, regions, groups }: ClusterShape): string {
  return `${JSON.stringify({ version: 1, nodes, basePort, regions, groups })}\n`;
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
  const { version, nodes, basePort, regions, groups = 1 } = fields;
  if (version !== 1 || typeof nodes !== 'number' || typeof basePort !== 'number') return undefined;
  if (!Number.isInteger(nodes) || !Number.isInteger(basePort)) return undefined;
  if (typeof groups !== 'number' || 'problem' in parseInteger(String(groups), groupRange))
    return undefined;
  const shape = { nodes, basePort, ...(groups > 1 && { groups }) };
  if (regions === undefined) return shape;
  if (!Array.isArray(regions) || regions.some((name) => typeof name !== 'string')) return undefined;
  const parsed = parseRegions(regions.join(','));
  if ('problem' in parsed || parsed.value.length > nodes) return undefined;
  return { ...shape, regions: parsed.value };
}
