/** Parses the hosts and certificate names given to `kvorum init`, and normalizes them as TLS clients do. */
import { isIP, isIPv6 } from 'node:net';
import { domainToASCII } from 'node:url';
import { isWildcardHost } from '../input/address.ts';
import { UsageError } from '../common/errors.ts';
import { parseGroupName } from '../config/cluster-settings.ts';
import { valueOf } from '../input/parsed.ts';
import type { Parsed } from '../input/parsed.ts';

export type NodeHost = {
  readonly name: string;
  readonly host: string;
  /** Who logs in over SSH. Absent for root. */
  readonly user?: string;
  /** Absent in the first group. */
  readonly group?: string;
};

const hostCharactersMax = 253;
/** Keeps a certificate within one TLS record. */
const extraNamesMax = 32;

/**
 * Parses `[NAME=][USER@]HOST` items, which may be separated by commas. An unnamed node is called `n` plus a number
 * above those of `existing` and `retired` nodes, because a retired node may still be a member. Throws one `UsageError`
 * that lists every invalid item.
 */
export function parseNodeHosts(
  args: readonly string[],
  existing: readonly NodeHost[] = [],
  retired: readonly NodeHost[] = [],
): readonly NodeHost[] {
  const items = splitItems(args).map((item) => {
    const [, name, login = ''] = /^(?:([^=]*)=)?(.*)$/s.exec(item) ?? [];
    return { item, name: name?.trim(), login: login.trim() };
  });
  const problems = items.length === 0 ? ['at least one host is required'] : [];
  const named = new Set(items.map(({ name }) => name?.toLowerCase()));
  let number = Math.max(
    0,
    ...[...existing, ...retired].map(({ name }) => Number(/^n(\d{1,9})$/i.exec(name)?.[1] ?? 0)),
  );
  const nextName = (): string => {
    do number += 1;
    while (named.has(`n${number}`));
    return `n${number}`;
  };
  const nodes = [...existing];
  for (const { item, name = nextName(), login } of items) {
    const parsed = parseLogin(login);
    const problem =
      'problem' in parsed ? parsed.problem : findConflict(name, parsed.value.host, nodes);
    if (problem !== undefined) problems.push(`${JSON.stringify(item)}: ${problem}`);
    else if ('value' in parsed) nodes.push({ name, ...parsed.value });
  }
  for (const { host } of nodes.length > 1 ? nodes : []) {
    if (!/^(?:localhost|.*\.localhost|127\.[\d.]+|::1)$/.test(host)) continue;
    problems.push(`other hosts cannot reach ${host}; for a cluster on one machine run kvorum up`);
  }
  if (problems.length > 0) throw new UsageError(problems.join('\n  '));
  return nodes.slice(existing.length);
}

/** Applies `USER@HOST` items to the nodes on those hosts. Throws `UsageError`. */
export function withLogins(
  nodes: readonly NodeHost[],
  args: readonly string[],
): readonly NodeHost[] {
  const logins = splitItems(args).map((item) => {
    const login = valueOf(JSON.stringify(item), parseLogin(item));
    if (!item.includes('@')) throw new UsageError(`${JSON.stringify(item)}: expected USER@HOST`);
    if (nodes.some(({ host }) => host === login.host)) return login;
    throw new UsageError(
      `no node is on ${login.host}; the hosts are ${nodes.map(({ host }) => host).join(', ')}`,
    );
  });
  return nodes.map((node) => {
    const login = logins.findLast(({ host }) => host === node.host);
    const { user: _, ...rest } = node;
    return login === undefined ? node : { ...rest, ...login };
  });
}

export function inGroup(node: NodeHost, name: string): NodeHost {
  const group = valueOf('--group', parseGroupName(name));
  return group === 'g1' ? node : { ...node, group };
}

export function membersOf(
  nodes: readonly NodeHost[],
  group: string | undefined,
): readonly NodeHost[] {
  return nodes.filter((node) => node.group === group);
}

/** Parses the values of `--san`: hosts, or wildcards such as `*.kv.example.com`. Throws `UsageError`. */
export function parseExtraNames(args: readonly string[]): readonly string[] {
  const problems: string[] = [];
  const names = new Set<string>();
  for (const item of splitItems(args)) {
    const wildcard = /^\*\.(?=.*\.[a-z])/i.exec(item)?.[0] ?? '';
    const parsed = parseHost(item.slice(wildcard.length));
    if ('problem' in parsed) problems.push(`--san ${JSON.stringify(item)}: ${parsed.problem}`);
    else names.add(`${wildcard}${parsed.value}`);
  }
  if (names.size > extraNamesMax) problems.push(`--san: more than ${extraNamesMax} names`);
  if (problems.length > 0) throw new UsageError(problems.join('\n  '));
  return [...names];
}

function splitItems(args: readonly string[]): readonly string[] {
  return args.flatMap((arg) => arg.split(/[,\n]/).map((item) => item.trim())).filter(Boolean);
}

function findConflict(name: string, host: string, nodes: readonly NodeHost[]): string | undefined {
  if (!/^[A-Za-z0-9][A-Za-z0-9-]{0,62}$/.test(name)) {
    return 'a node name must be 1 to 63 letters, digits and dashes';
  }
  // Names become directories, and some file systems ignore case.
  const sameName = nodes.find((node) => node.name.toLowerCase() === name.toLowerCase());
  if (sameName !== undefined) return `the name ${name} is taken by the node on ${sameName.host}`;
  const sameHost = nodes.find((node) => node.host === host);
  return sameHost && `${host} is already the host of ${sameHost.name}`;
}

function parseLogin(text: string): Parsed<Pick<NodeHost, 'host' | 'user'>> {
  // The users of a directory service have an @ in their names.
  const [, user = 'root', rest = text] = /^([^/]*)@(.*)$/s.exec(text) ?? [];
  if (!/^\w[\w.@-]{0,127}$/.test(user))
    return {
      problem:
        'a user name must be letters, digits, ".", "_", "@" and "-", and begin with a letter, digit or "_"',
    };
  const parsed = parseHost(rest);
  if ('problem' in parsed) return parsed;
  return { value: { host: parsed.value, ...(user !== 'root' && { user }) } };
}

function parseHost(text: string): Parsed<string> {
  if (text.includes('://')) return { problem: 'expected a host name or IP address, not a URL' };
  if (text.includes('@')) return { problem: 'specify the host without a user' };
  if (/^(?:\[.*\]|[^:]*):\d+$/.test(text)) {
    return { problem: 'specify the host without a port; nodes use ports 4512 to 4514' };
  }
  const bare = text.replace(/^\[(.*)\]$/, '$1');
  if (isIP(bare) !== 0) return parseIp(bare);
  if (/^[\d.]+$/.test(text)) return { problem: 'not a valid IPv4 address' };
  // `domainToASCII` would silently drop a path or decode an escape.
  const host = /[\s/\\?#%]/.test(text) ? '' : domainToASCII(text.replace(/\.$/, ''));
  const isName =
    host.length <= hostCharactersMax &&
    isIP(host) === 0 &&
    host.split('.').every((label) => /^(?!-)[a-z0-9_-]{1,63}(?<!-)$/.test(label));
  return isName ? { value: host } : { problem: 'not a host name or an IP address' };
}

function parseIp(text: string): Parsed<string> {
  if (text.includes('%')) return { problem: 'a certificate cannot name an address with a zone' };
  const host = isIPv6(text) ? new URL(`http://[${text}]`).hostname.slice(1, -1) : text;
  if (host.startsWith('::ffff:'))
    return { problem: 'write an IPv4 address in dotted form, not mapped to IPv6' };
  return isWildcardHost(host) ? { problem: `no node can be reached at ${host}` } : { value: host };
}
