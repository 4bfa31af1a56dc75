/** Templates of `kvorum init`: node configuration, systemd unit, CLI environment and the next commands to run. */
import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { shellWord } from '../../base/format.ts';
import { defaultPorts as ports, hostDirectory } from '../config/settings.ts';
import { formatAddress } from '../input/address.ts';
import { readVersion } from '../version.ts';
import { membersOf } from './hosts.ts';
import type { NodeHost } from './hosts.ts';

const data = '/var/lib/kvorum';
const secretFiles = {
  'cluster-secret-file': `${hostDirectory}/cluster-secret`,
  'admin-token-file': `${hostDirectory}/admin-token`,
  'metrics-token-file': `${hostDirectory}/metrics-token`,
};

const peerOf = ({ host }: NodeHost): string => formatAddress({ host, port: ports.peer });

export const endpointOf = ({ host }: NodeHost): string =>
  `https://${formatAddress({ host, port: ports.grpc })}`;

export function nodeConfig(
  node: NodeHost,
  cluster: {
    /** Of all groups. A node that is among them bootstraps its group, and any other joins it. */
    readonly members: readonly NodeHost[];
    readonly extraNames: readonly string[];
  },
): string {
  const { extraNames } = cluster;
  const { group } = node;
  const members = membersOf(cluster.members, group);
  // `::` accepts IPv4 too, but cannot be bound where IPv6 is turned off.
  const usesIPv6 = [node.host, ...extraNames].some((host) => isIPv6(host));
  const listen = (port: number): string =>
    formatAddress({ host: usesIPv6 ? '::' : '0.0.0.0', port });
  const settings = {
    name: node.name,
    data,
    advertise: node.host,
    http: listen(ports.http),
    grpc: listen(ports.grpc),
    peer: listen(ports.peer),
    ...(members.some(({ name }) => name === node.name)
      ? { 'initial-cluster': new Map(members.map((member) => [member.name, peerOf(member)])) }
      : { join: members.map(peerOf) }),
    ...(group !== undefined && {
      group,
      'first-group': membersOf(cluster.members, undefined).map(peerOf),
    }),
    'auto-heal': true,
    ...secretFiles,
    'tls-cert': `${hostDirectory}/cert.pem`,
    'tls-key': `${hostDirectory}/key.pem`,
  };
  return configOf(settings);
}

/** The first name that `kvorum init` gives, so that this node can become the first of a cluster. */
export const serverNode = 'n1';
/** For `kvorum setup`. By default, every port is on loopback. */
export const serverConfig = configOf({ name: serverNode, data, ...secretFiles });

function configOf(settings: object): string {
  return `# \`kvorum start --help\` lists all settings.\n${stringify(settings)}`;
}

/** deploy/systemd/kvorum.service is generated from this; see test/system/deploy/systemd.test.ts. */
export const systemdUnit = `[Unit]
Description=Kvorum node
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
ExecStart=/usr/bin/env kvorum start --config ${hostDirectory}/kvorum.yaml
# A node that cannot respond to /livez for this long kills itself, and is restarted.
Environment=KVORUM_WATCHDOG_TIMEOUT=1m
# Outside the data volume, so that a member whose volume is missing begins no second cluster.
Environment=KVORUM_BOOTSTRAP_MARKER=/var/lib/kvorum-marker/bootstrapped
# Each further arena of glibc keeps freed memory of its own.
Environment=MALLOC_ARENA_MAX=2
# Optional; for the AWS_* settings of continuous backup.
EnvironmentFile=-${hostDirectory}/environment
User=kvorum
StateDirectory=kvorum kvorum-marker
StateDirectoryMode=0700
Restart=on-failure
RestartSec=1
# A restart cannot fix a wrong configuration (2) or damaged data (9).
RestartPreventExitStatus=2 9
TimeoutStopSec=20
LimitNOFILE=65536

NoNewPrivileges=true
CapabilityBoundingSet=
# Not "strict", under which a node could not write to a backup directory.
ProtectSystem=full
ProtectHome=read-only
PrivateTmp=true
PrivateDevices=true
ProtectControlGroups=true
ProtectKernelLogs=true
ProtectKernelModules=true
ProtectKernelTunables=true
RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX
RestrictNamespaces=true

[Install]
WantedBy=multi-user.target
`;

/** `directory` must be absolute. */
export function operatorEnvironment(directory: string, nodes: readonly NodeHost[]): string {
  const endpoints = nodes.map((node) => endpointOf(node));
  return `# Source this file to administer the cluster with \`kvorum\`. \`kvorum init --add\` and \`--refresh\` rewrite it.
export KVORUM_ENDPOINT=${shellWord(endpoints.join(','))}
export KVORUM_TLS_CA=${shellWord(join(directory, 'ca.pem'))}
export KVORUM_TOKEN_FILE=${shellWord(join(directory, 'admin-token'))}
`;
}

/** Names the ports to open, and the commands that start the `added` nodes, or else a new cluster. */
export function nextSteps(directory: string, added: readonly NodeHost[] = []): string {
  const install = installCommand(directory, archiveName(), ...added.map(({ name }) => name));
  const backup = added.length === 0 ? ['kvorum backup start s3://BUCKET/PREFIX'] : [];
  return `Open these TCP ports on each host:

  ${ports.http}  to Deno programs, HTTP clients and load balancers
  ${ports.grpc}  to Kvorum's client, and to this machine
  ${ports.peer}  to the other hosts only

For backups to S3, write the AWS_* variables to ${join(directory, 'environment')}. Then install the archive over SSH:

${indent([install, `. ${local(directory, 'env.sh')}`, ...backup, 'kvorum status'])}
To install the npm package instead, see docs/operations/deploy.md#install-by-hand.
`;
}

export function installCommand(directory: string, ...args: readonly string[]): string {
  return ['sh', local(directory, 'install.sh'), ...args].join(' ');
}

export function releaseName(): string {
  return `kvorum-${readVersion()}-linux-${process.platform === 'linux' ? process.arch : 'x64'}`;
}

export function archiveName(): string {
  return `${releaseName()}.tar.gz`;
}

function local(...parts: readonly string[]): string {
  // A path with a leading dash would be taken for an option.
  const path = join(...parts);
  return shellWord(path.startsWith('-') ? `./${path}` : path);
}

function indent(lines: readonly string[]): string {
  return lines.map((line) => `  ${line}\n`).join('');
}
