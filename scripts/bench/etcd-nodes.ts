/** etcd nodes on loopback: their arguments, leader discovery and compaction. */
import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';

import type { UnaryResult } from '../../net/grpc/load-client.ts';
import { waitFor } from '../../tools/launcher/index.ts';
import { encodeEtcd, etcdSchema } from './load/etcd-dialect.ts';
import { tryAt } from './load/grpc-load.ts';

const noFields = new Uint8Array();

export type EtcdNode = {
  readonly name: string;
  /** Address for clients. */
  readonly client: string;
  readonly peerPort: number;
  /** Where its peers dial it. */
  readonly advertisedPort: number;
  readonly command: readonly string[];
};

/** Returns the newest etcd on `PATH`. Throws if there is none. */
function findEtcd(): { readonly program: string; readonly version: string } {
  // oxlint-disable-next-line node/no-process-env -- a shell would only find the first.
  const [newest] = (process.env['PATH'] ?? '')
    .split(delimiter)
    .flatMap((folder) => {
      const program = join(folder, 'etcd');
      const { status, stdout } = spawnSync(program, ['--version'], { encoding: 'utf8' });
      const version = status === 0 ? /Version: (\S+)/.exec(stdout)?.[1] : undefined;
      return version === undefined ? [] : [{ program, version }];
    })
    .toSorted((a, b) => compareVersions(b.version, a.version));
  if (newest === undefined) {
    throw new Error(
      'etcd was not found; install it: apt-get update && apt-get install etcd-server',
    );
  }
  return newest;
}

function compareVersions(a: string, b: string): number {
  return a.localeCompare(b, 'en', { numeric: true });
}

/** Returns a version such as `3.5.16`. Throws if etcd is not installed. */
export function etcdVersion(): string {
  return findEtcd().version;
}

/**
 * Before 3.5, etcd copies a buffer for each read that is as large as the biggest write burst since its start
 * (https://github.com/etcd-io/etcd/pull/12933), which would cut its reads to a quarter.
 */
export function etcdNeedsRestarts(): boolean {
  return compareVersions(etcdVersion(), '3.5') < 0;
}

/**
 * Throws if etcd is not installed. Node i uses `basePort` plus 10 i, and the port after it. With `isProxied`
 * it advertises the next one to its peers, where the caller must listen.
 */
export function planEtcdNodes(
  folderOf: (name: string) => string,
  basePort: number,
  { count, isProxied } = { count: 3, isProxied: false },
): readonly EtcdNode[] {
  const { program } = findEtcd();
  const nodes = Array.from({ length: count }, (_, at) => ({
    name: `e${at + 1}`,
    client: `127.0.0.1:${basePort + at * 10}`,
    peerPort: basePort + at * 10 + 1,
    advertisedPort: basePort + at * 10 + (isProxied ? 2 : 1),
  }));
  const initial = nodes
    .map(({ name, advertisedPort }) => `${name}=http://127.0.0.1:${advertisedPort}`)
    .join(',');
  return nodes.map(({ name, client, peerPort, advertisedPort }) => ({
    name,
    client,
    peerPort,
    advertisedPort,
    command: [
      program,
      `--name=${name}`,
      `--data-dir=${folderOf(name)}`,
      `--listen-client-urls=http://${client}`,
      `--advertise-client-urls=http://${client}`,
      `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
      `--initial-advertise-peer-urls=http://127.0.0.1:${advertisedPort}`,
      `--initial-cluster=${initial}`,
      '--initial-cluster-state=new',
      // The default of 2 GiB is too little for the large values.
      `--quota-backend-bytes=${8 * 2 ** 30}`,
      '--logger=zap',
      '--log-level=error',
    ],
  }));
}

type EtcdStatus = {
  readonly header?: { readonly memberId: number; readonly revision: number };
  readonly leader?: number;
  readonly term?: number;
};

/** Returns undefined if the node does not respond. Ids keep 53 of their 64 random bits. */
export async function fetchEtcdStatus(endpoint: string): Promise<EtcdStatus | undefined> {
  const result = await call(endpoint, 'Maintenance/Status', noFields);
  if (result?.kind !== 'ok') return undefined;
  const type = etcdSchema.lookupType('Status');
  return type.toObject(type.decode(result.message), { longs: Number });
}

/** Returns the address of the node that reports being leader. Skips nodes that do not respond. */
export async function findEtcdLeader(endpoints: readonly string[]): Promise<string | undefined> {
  for (const endpoint of endpoints) {
    const { leader, header } = (await fetchEtcdStatus(endpoint)) ?? {};
    if (leader !== undefined && leader === header?.memberId) return endpoint;
  }
  return undefined;
}

/** An etcd node responds only after it has loaded its data and caught up. */
export async function waitForEtcd(endpoints: readonly string[]): Promise<void> {
  for (const endpoint of endpoints)
    await waitFor(`etcd at ${endpoint}`, () => fetchEtcdStatus(endpoint));
}

/**
 * Compacts and defragments etcd, as an operator would. By default etcd keeps all revisions, so its database would grow
 * from run to run. Throws if a node rejects a request.
 */
export async function compactEtcd(
  endpoints: readonly string[],
  leader: string,
  settle: () => Promise<void>,
): Promise<void> {
  const revision = (await fetchEtcdStatus(leader))?.header?.revision;
  if (revision === undefined) throw new Error(`etcd at ${leader} did not report its revision`);
  await maintain(leader, 'KV/Compact', encodeEtcd('Compaction', { revision, physical: true }));
  await settle();
  await Promise.all(endpoints.map((each) => maintain(each, 'Maintenance/Defragment', noFields)));
}

async function maintain(endpoint: string, method: string, message: Uint8Array): Promise<void> {
  const result = await call(endpoint, method, message);
  // After a timeout etcd keeps working, and `settle` waits for it.
  if (result?.kind === 'ok' || result?.end.kind === 'unknown') return;
  throw new Error(`etcd at ${endpoint} refused ${method}: ${result?.end.message ?? 'not reached'}`);
}

async function call(
  endpoint: string,
  method: string,
  message: Uint8Array,
): Promise<UnaryResult | undefined> {
  return await tryAt(endpoint, (client) => client.unary(`/etcdserverpb.${method}`, message));
}
