/** Actions of `kvorum init` and `cert`. Each validates its input, writes files, and returns the next steps. */
import { X509Certificate } from 'node:crypto';
import { join, resolve } from 'node:path';
import { generateToken } from '../access-token.ts';
import type { RandomBytes } from '../access-token.ts';
import { UsageError } from '../common/errors.ts';
import type { ValueInput } from '../kv/value-syntax.ts';
import { initialMembersMax } from '../config/cluster-settings.ts';
import { createCa, issueCertificate } from './certificates.ts';
import type { KeyPair } from './certificates.ts';
import { inGroup, membersOf, parseExtraNames, parseNodeHosts, withLogins } from './hosts.ts';
import type { NodeHost } from './hosts.ts';
import { installScript } from './install-script.ts';
import { isReleasedUnit } from './released-units.ts';
import { inventoryFiles, SetupDirectory } from './setup-directory.ts';
import type { Files } from './setup-directory.ts';
import {
  archiveName,
  installCommand,
  nextSteps,
  nodeConfig,
  operatorEnvironment,
  systemdUnit,
} from './templates.ts';

export type SetupRequest = {
  readonly dir: string;
  readonly hosts: readonly string[];
  /** The values of `--san`. Undefined keeps the current names. */
  readonly san: readonly string[] | undefined;
  /** How many groups the hosts of a new cluster form. */
  readonly groups?: number | undefined;
  /** The group that added hosts join, or form if it is new. */
  readonly group?: string | undefined;
  /** Validity of new certificates. */
  readonly days: number;
  readonly nowMs: number;
  readonly input: Pick<ValueInput, 'readFile'>;
  readonly randomBytes: RandomBytes;
};

/** Included in every certificate, for proxies that verify all upstream servers against one name. */
const sharedName = 'kvorum.internal';
const unitFile = 'kvorum.service';

export async function initCluster(request: SetupRequest): Promise<string> {
  const { dir, randomBytes, groups = 1 } = request;
  if (request.group !== undefined)
    throw new UsageError('--group requires --add; for a new cluster, use --groups');
  const hosts = parseNodeHosts(request.hosts);
  const size = hosts.length / groups;
  if (!Number.isInteger(size))
    throw new UsageError(`${hosts.length} hosts do not form ${groups} groups of equal size`);
  requireVoterLimit(size, groups === 1 ? 'cluster' : 'group');
  const nodes = hosts.map((node, at) => inGroup(node, `g${1 + Math.floor(at / size)}`));
  const extraNames = parseExtraNames(request.san ?? []);
  const ca = await createCa(request.nowMs);
  const secrets = {
    'cluster-secret': `${generateToken(randomBytes)}\n`,
    'admin-token': `${generateToken(randomBytes)}\n`,
    'metrics-token': `${generateToken(randomBytes)}\n`,
  };
  const files: Record<string, string> = {
    ...caCopies(nodes, ca.cert),
    '.gitignore': '*\n',
    'ca-key.pem': ca.key,
    'ca.pem': ca.cert,
    ...secrets,
    ...scripts(dir, nodes),
    [unitFile]: systemdUnit,
  };
  for (const node of nodes) {
    const own = await nodeFiles(node, { ca, secrets, members: nodes, extraNames }, request);
    for (const [name, text] of Object.entries(own)) files[join('nodes', node.name, name)] = text;
  }
  const directory = new SetupDirectory(dir, request.input);
  // The inventory is written last, so that the other commands reject a half-written directory.
  directory.create('.', { ...files, ...inventoryFiles({ nodes, extraNames }) });
  const tolerated = Math.floor((size - 1) / 2);
  return `Wrote ${dir} for ${listNodes(nodes)}.
${groups === 1 ? 'This cluster' : 'Each group'} ${tolerated === 0 ? 'cannot survive the loss of a host; that requires three hosts' : `survives the loss of ${tolerated} of its ${size} hosts`}.
Keep the directory private, and back it up: it holds the cluster secret, the admin token and the CA's key.

${nextSteps(dir)}
Clients need ${join(dir, 'ca.pem')}, and a token from kvorum token create.
The certificates expire on ${await firstExpiry(directory, nodes)}; run kvorum cert renew before then.
`;
}

export async function addHosts(request: SetupRequest): Promise<string> {
  const { dir } = request;
  if (request.san !== undefined) {
    throw new UsageError('--san applies to all nodes; change it with kvorum cert renew --san');
  }
  if (request.groups !== undefined)
    throw new UsageError('--groups is for a new cluster; add one group with --add --group NAME');
  const directory = new SetupDirectory(dir, request.input);
  const { nodes: existing, retired, extraNames } = await readNodes(directory);
  const first = membersOf(existing, undefined);
  if (first.length === 0)
    throw new UsageError(`${join(dir, 'nodes')} contains no node of g1; restore at least one`);
  if (request.group === undefined && first.length < existing.length)
    throw new UsageError('this cluster has several groups; name one, or a new one, with --group');
  const added = parseNodeHosts(request.hosts, existing, retired).map((node) =>
    inGroup(node, request.group ?? 'g1'),
  );
  const isNewGroup = membersOf(existing, added[0]?.group).length === 0;
  if (isNewGroup) requireVoterLimit(added.length, 'group');
  const members = isNewGroup ? [...existing, ...added] : existing;
  const ca = await directory.readCa(request.nowMs);
  const secrets = {
    'cluster-secret': await directory.read('cluster-secret'),
    'admin-token': await directory.read('admin-token'),
    'metrics-token': await directory.read('metrics-token'),
  };
  const nodes = [...existing];
  for (const node of added) {
    const files = await nodeFiles(node, { ca, secrets, members, extraNames }, request);
    directory.create(join('nodes', node.name), files);
    nodes.push(node);
    directory.replace({
      ...inventoryFiles({ nodes, extraNames }),
      ...scripts(dir, nodes),
    });
  }
  directory.replace(caCopies(added, await directory.read('ca.pem')));
  const next = isNewGroup
    ? 'They form a new group, which joins the cluster once all of them run.'
    : 'A node joins the cluster when it first starts.\nIf it replaces a dead node, first add "replace: NAME" to its kvorum.yaml.';
  return `Wrote ${join(dir, 'nodes')} for ${listNodes(added)}. ${next}

${nextSteps(dir, added)}`;
}

/** Brings a directory of any release up to date. Changes no secret, certificate or setting. */
export async function refreshScripts(request: SetupRequest): Promise<string> {
  const { dir, san, groups, group } = request;
  if ((san ?? groups ?? group) !== undefined)
    throw new UsageError(
      '--refresh changes no certificate or group; omit --san, --groups and --group',
    );
  const directory = new SetupDirectory(dir, request.input);
  const { nodes: existing, retired, extraNames } = await readNodes(directory);
  const nodes = withLogins(existing, request.hosts);
  const isEdited = directory.has(unitFile) && !isReleasedUnit(await directory.read(unitFile));
  directory.replace({
    ...(!isEdited && { [unitFile]: systemdUnit }),
    ...caCopies(nodes, await directory.read('ca.pem')),
    ...inventoryFiles({ nodes: [...nodes, ...retired], extraNames }),
    ...scripts(dir, nodes),
  });
  const kept = isEdited
    ? `Kept ${join(dir, unitFile)}, which was edited. New hosts get that unit.\n`
    : '';
  return `${kept}Rewrote install.sh and env.sh in ${dir}. To upgrade the nodes, run:

  ${installCommand(dir, '--upgrade', archiveName())}
`;
}

export async function renewCertificates(request: SetupRequest): Promise<string> {
  const directory = new SetupDirectory(request.dir, request.input);
  const inventory = await readNodes(directory);
  const { nodes } = inventory;
  const extraNames =
    request.san === undefined ? inventory.extraNames : parseExtraNames(request.san);
  const ca = await directory.readCa(request.nowMs);
  // Retired nodes stay listed, so that `init --add` does not reuse their names.
  if (request.san !== undefined)
    directory.replace(inventoryFiles({ nodes: [...nodes, ...inventory.retired], extraNames }));
  for (const node of nodes) {
    const { cert, key } = await issueFor(node, { ca, extraNames }, request);
    directory.replace({
      [join('nodes', node.name, 'key.pem')]: key,
      [join('nodes', node.name, 'cert.pem')]: cert,
    });
  }
  directory.replace(caCopies(nodes, await directory.read('ca.pem')));
  return `Issued new keys and certificates, valid until ${await firstExpiry(directory, nodes)}.
Copy them; a running node loads them within seconds:

  ${installCommand(directory.path, '--certificates')}
`;
}

/** Creates a new CA. The old CA's key is not required, because it may be lost. */
export async function addCa(request: SetupRequest): Promise<string> {
  const directory = new SetupDirectory(request.dir, request.input);
  await directory.readInventory();
  const old = await directory.readCertificates('ca.pem');
  const hasKey = directory.has('ca-key.pem');
  if (old.length > 1 && hasKey) {
    throw new UsageError(
      'ca.pem already holds a new CA; finish with kvorum cert renew and kvorum cert drop-old-ca',
    );
  }
  const ca = await createCa(request.nowMs);
  // With this order, ca-key.pem matches a certificate in ca.pem even after a crash between two writes.
  directory.replace({
    ...(hasKey && { 'old-ca-key.pem': await directory.read('ca-key.pem') }),
    'ca.pem': [ca.cert, ...old.map((cert) => cert.toString())].join(''),
    'ca-key.pem': ca.key,
  });
  return `${join(request.dir, 'ca.pem')} now holds a new CA and the old one. Next:

  1. Give every client this file.
  2. Run kvorum cert renew, and copy the certificates to the nodes.
  3. Run kvorum cert drop-old-ca, and give every client the file again.
`;
}

export async function dropOldCa(request: SetupRequest): Promise<string> {
  const directory = new SetupDirectory(request.dir, request.input);
  const { nodes } = await readNodes(directory);
  const ca = await directory.readCa(request.nowMs);
  const { publicKey } = new X509Certificate(ca.cert);
  for (const { name } of nodes) {
    const [cert] = await directory.readCertificates(join('nodes', name, 'cert.pem'));
    if (cert?.verify(publicKey) === true) continue;
    throw new UsageError(
      `the certificate of ${name} is not from the new CA; run kvorum cert renew, and copy the certificates first`,
    );
  }
  directory.replace({ 'ca.pem': ca.cert, ...caCopies(nodes, ca.cert) });
  directory.remove('old-ca-key.pem');
  return `${join(request.dir, 'ca.pem')} holds only the current CA. Give it to every client once kvorum status reaches all nodes with it.
This gives it to the hosts:

  ${installCommand(directory.path, '--certificates')}
`;
}

function scripts(dir: string, nodes: readonly NodeHost[]): Files {
  return { 'env.sh': operatorEnvironment(resolve(dir), nodes), 'install.sh': installScript(nodes) };
}

/** With its copy, the command on a host can reach the nodes. */
function caCopies(nodes: readonly NodeHost[], trusted: string): Files {
  return Object.fromEntries(nodes.map(({ name }) => [join('nodes', name, 'ca.pem'), trusted]));
}

function requireVoterLimit(count: number, unit: 'cluster' | 'group'): void {
  if (count <= initialMembersMax) return;
  throw new UsageError(
    `${count} hosts were given, but a ${unit} has at most ${initialMembersMax} voters`,
  );
}

async function readNodes(directory: SetupDirectory): ReturnType<SetupDirectory['readInventory']> {
  const inventory = await directory.readInventory();
  if (inventory.nodes.length > 0) return inventory;
  throw new UsageError(
    `${join(directory.path, 'nodes')} contains no node directory; restore at least one`,
  );
}

async function nodeFiles(
  node: NodeHost,
  cluster: {
    readonly ca: KeyPair;
    readonly secrets: Files;
    readonly members: readonly NodeHost[];
    readonly extraNames: readonly string[];
  },
  request: SetupRequest,
): Promise<Files> {
  const { cert, key } = await issueFor(node, cluster, request);
  return {
    'kvorum.yaml': nodeConfig(node, cluster),
    ...cluster.secrets,
    'cert.pem': cert,
    'key.pem': key,
  };
}

async function issueFor(
  node: NodeHost,
  { ca, extraNames }: { readonly ca: KeyPair; readonly extraNames: readonly string[] },
  { nowMs, days }: SetupRequest,
): Promise<KeyPair> {
  const hosts = [node.host, ...extraNames, sharedName];
  return await issueCertificate(ca, { nodeName: node.name, hosts, nowMs, days });
}

/** Returns the earliest expiry of the nodes' certificates as YYYY-MM-DD. */
async function firstExpiry(directory: SetupDirectory, nodes: readonly NodeHost[]): Promise<string> {
  const certs = await Promise.all(
    nodes.map(
      async ({ name }) => await directory.readCertificates(join('nodes', name, 'cert.pem')),
    ),
  );
  const firstMs = Math.min(...certs.flat().map(({ validTo }) => Date.parse(validTo)));
  return new Date(firstMs).toISOString().slice(0, 10);
}

function listNodes(nodes: readonly NodeHost[]): string {
  return nodes
    .map(({ name, host, group }) => `${name} on ${host}${group === undefined ? '' : ` (${group})`}`)
    .join(', ');
}
