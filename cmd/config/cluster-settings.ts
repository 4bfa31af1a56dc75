/** The settings that place a node in its cluster: its name, region and addresses, and whether it bootstraps or joins. */
import { groupNameRule, isGroupName } from '../../api/index.ts';
import { formatAddress, isWildcardHost, parseAddress, parseHost } from '../input/address.ts';
import type { Address } from '../input/address.ts';
import { parseList } from '../input/parsed.ts';
import type { Parsed } from '../input/parsed.ts';
import { byDefault } from './config-sources.ts';
import type { SettingReader } from './config-sources.ts';
import { defaultPorts, readSwitch } from './settings.ts';

/** How a new node joins an existing cluster. */
export type JoinConfig = {
  /** Peer addresses of members, at least one of which must be reachable. */
  readonly members: readonly Address[];
  /** Stays a learner instead of being promoted automatically. */
  readonly learner: boolean;
  /** Name or id of the voter to replace. */
  readonly replaces: string | undefined;
  readonly isReplica?: true;
};

/** The name of a further Raft group, and the peer addresses of the first. */
export type GroupConfig = { readonly name: string; readonly peerAddresses: readonly string[] };

/** Where clients and peers reach this node. */
export type Advertised = { readonly grpc: Address; readonly peer: Address };

/** Equal to the voter limit, because a cluster bootstrapped with more voters could not change its membership. */
export const initialMembersMax = 7;
const joinAddressesMax = 16;

/** Resolves the initial members and the advertised addresses together, because each can default from the other. */
export function readCluster(
  reader: SettingReader,
  own: {
    readonly name: string | undefined;
    readonly grpc: Address | undefined;
    readonly peer: Address | undefined;
    readonly joins: boolean;
  },
): {
  readonly advertised: Advertised | undefined;
  readonly initialCluster: ReadonlyMap<string, Address> | undefined;
} {
  const given = reader.has('initial-cluster')
    ? reader.read('initial-cluster', parseMembers)
    : undefined;
  const ownEntry = own.name === undefined ? undefined : given?.get(own.name);
  const advertised = readAdvertised(reader, { ...own, ownEntry });
  if (own.name === undefined || advertised === undefined) {
    return { advertised, initialCluster: given };
  }
  if (own.joins) return { advertised, initialCluster: new Map() };
  const ownAddress = formatAddress(advertised.peer);
  if (!reader.has('initial-cluster')) {
    reader.refuseBlank(['join', 'initial-cluster'], 'start a cluster of its own');
    const text = `${own.name}=${ownAddress}`;
    const initialCluster = reader.read('initial-cluster', parseMembers, byDefault(text));
    return { advertised, initialCluster };
  }
  if (given === undefined) return { advertised, initialCluster: undefined };
  if (ownEntry === undefined) {
    const names = [...given.keys()].join(', ');
    reader.report(`initial-cluster: does not contain this node, ${own.name} (it has ${names})`);
  } else if (formatAddress(ownEntry) !== ownAddress) {
    const cause = reader.has('advertise-peer')
      ? `advertise-peer resolves to ${ownAddress}`
      : `advertise and peer resolve to ${ownAddress}; for a mapped port, set advertise-peer`;
    reader.report(`initial-cluster: lists this node at ${formatAddress(ownEntry)}, but ${cause}`);
  }
  return { advertised, initialCluster: given };
}

/** An advertised port defaults to the listener's port. */
function readAdvertised(
  reader: SettingReader,
  { grpc, peer, ownEntry }: Readonly<Record<'grpc' | 'peer' | 'ownEntry', Address | undefined>>,
): Advertised | undefined {
  const forPeers = reader.read('advertise-peer', parseAdvertised);
  const fallback = [
    { text: ownEntry?.host, source: 'initial-cluster' },
    { text: forPeers?.host, source: 'advertise-peer' },
    { text: peer?.host, source: 'peer' },
  ].flatMap(({ text, source }) =>
    text === undefined || isWildcardHost(text) ? [] : { text, source },
  )[0];
  const forClients = reader.read('advertise', parseAdvertised, fallback);
  if (!reader.has('advertise') && fallback === undefined && peer !== undefined) {
    reader.report(
      `advertise: is required, because peer listens on the wildcard address ${peer.host}`,
    );
  }
  if (forClients === undefined || grpc === undefined || peer === undefined) return undefined;
  return {
    grpc: { host: forClients.host, port: forClients.port ?? grpc.port },
    peer: { host: forPeers?.host ?? forClients.host, port: forPeers?.port ?? peer.port },
  };
}

/** Returns undefined if the node does not join, or if `join` is invalid, in which case a problem is recorded. */
export function readJoin(
  reader: SettingReader,
  ownAddress: Address | undefined,
  isReplica: boolean,
): JoinConfig | undefined {
  const members = reader.read('join', parsePeers);
  const learner = readSwitch(reader, 'learner');
  const replaces = reader.read('replace', parseMember);
  if (!reader.has('join')) {
    if (learner) reader.report('learner: requires join');
    if (isReplica) reader.report('replica: requires join');
    if (reader.has('replace')) reader.report('replace: requires join');
    return undefined;
  }
  if (reader.has('initial-cluster')) {
    reader.report('join and initial-cluster: a node either joins a cluster or bootstraps one');
  }
  if (learner && replaces !== undefined) {
    reader.report('learner and replace: a permanent learner cannot replace a voter');
  }
  if (isReplica && replaces !== undefined) {
    reader.report('replica and replace: a read replica cannot replace a voter');
  }
  if (members === undefined) return undefined;
  if (ownAddress !== undefined) {
    const address = formatAddress(ownAddress);
    if (members.some((member) => formatAddress(member) === address)) {
      reader.report(`join: ${address} is this node's own address`);
    }
  }
  return { members, learner, replaces, ...(isReplica && { isReplica }) };
}

/** Returns undefined for a node of the first group, and for one whose group is added by command. */
export function readGroup(
  reader: SettingReader,
  ownMembers: Iterable<Address>,
): GroupConfig | undefined {
  const name = reader.read('group', parseGroupName);
  const peerAddresses = reader.read('first-group', parsePeers)?.map(formatAddress);
  if (reader.has('first-group') && !reader.has('group')) {
    reader.report('first-group: requires group');
  }
  if (name === undefined || name === 'g1') return undefined;
  if (!reader.has('first-group')) {
    reader.report(`group: ${name} requires first-group, the peer addresses of g1`);
  }
  const own = [...ownMembers].map(formatAddress).find((each) => peerAddresses?.includes(each));
  if (own !== undefined) reader.report(`first-group: ${own} is a member of ${name}, not of g1`);
  return peerAddresses && { name, peerAddresses };
}

export function parseGroupName(text: string): Parsed<string> {
  const value = text.trim();
  return isGroupName(value) ? { value } : { problem: `"${text}" is not ${groupNameRule}` };
}

export function parseName(text: string): Parsed<string> {
  const value = text.trim();
  if (/^[A-Za-z0-9][A-Za-z0-9-]{0,62}$/.test(value)) return { value };
  return { problem: `"${text}" is not 1 to 63 letters, digits and dashes` };
}

/** Also reads a zone. */
function parseMember(text: string): Parsed<string> {
  const name = parseName(text);
  return 'value' in name ? name : { problem: `"${text}" is not the name or id of a member` };
}

function parseAdvertised(text: string): ReturnType<typeof parseHost> {
  const parsed = parseHost(text);
  if ('problem' in parsed || !isWildcardHost(parsed.value.host)) return parsed;
  return { problem: `cannot advertise the wildcard address ${parsed.value.host}` };
}

/** Parses the address of another node's peer port. */
export function parsePeer(text: string): Parsed<Address> {
  const parsed = parseAddress(text, { port: defaultPorts.peer });
  if ('problem' in parsed || !isWildcardHost(parsed.value.host)) return parsed;
  return { problem: `cannot connect to the wildcard address ${parsed.value.host}` };
}

function parsePeers(text: string): Parsed<readonly Address[]> {
  const parsed = parseList(text, parsePeer);
  if ('problem' in parsed || parsed.value.length <= joinAddressesMax) return parsed;
  return { problem: `more than ${joinAddressesMax} addresses` };
}

/** Parses `n1=host:port,n2=host:port`. Names and addresses must be unique. */
function parseMembers(text: string): Parsed<ReadonlyMap<string, Address>> {
  const parsed = parseList(text, parseNamedPeer);
  if ('problem' in parsed) return parsed;
  const members = new Map<string, Address>();
  const addresses = new Set<string>();
  const problems: string[] = [];
  for (const [name, address] of parsed.value.toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    if (members.has(name)) problems.push(`${name} is listed twice`);
    if (addresses.has(formatAddress(address))) {
      problems.push(`two members have the address ${formatAddress(address)}`);
    }
    members.set(name, address);
    addresses.add(formatAddress(address));
  }
  if (members.size > initialMembersMax) problems.push(`more than ${initialMembersMax} members`);
  return problems.length > 0 ? { problem: problems.join('; ') } : { value: members };
}

function parseNamedPeer(text: string): Parsed<readonly [string, Address]> {
  const [, name = '', location = ''] = /^(.*?)=(.+)$/.exec(text) ?? [];
  if ('problem' in parseName(name)) return { problem: `"${text}" is not NAME=HOST:PORT` };
  const address = parsePeer(location);
  if ('problem' in address) return { problem: `${name}: ${address.problem}` };
  return { value: [name, address.value] };
}
