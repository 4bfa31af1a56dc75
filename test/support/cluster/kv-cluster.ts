/** Real clusters that serve KV Connect, returned once every node accepts the token. */
import { join } from 'node:path';
import { root } from '../../system/clients/client-process.ts';
import type { Target } from '../../system/clients/client-process.ts';
import { TestCluster, waitFor } from './cluster-process.ts';
import type { ClusterOptions } from './cluster-process.ts';
import { postMetadata } from '../net/connect-requests.ts';

export const clusterToken = 'the-token-of-the-clients';

/** A long election timeout, so that a busy machine causes no elections in tests that are not about them. */
export const slowElections: ClusterOptions = { nodeOptions: ['--election-timeout', '3s'] };

export async function startKvCluster(
  options: ClusterOptions & { readonly count?: number } = {},
): Promise<TestCluster> {
  const { count = 3, ...others } = options;
  const cluster = await TestCluster.start(count, { ...others, token: clusterToken });
  try {
    for (const { name, httpUrl } of cluster.nodes) {
      await waitFor(`${name} to know the token`, async () =>
        (await postMetadata(httpUrl, clusterToken)).status === 200 ? true : undefined,
      );
    }
  } catch (error) {
    await cluster.close();
    throw error;
  }
  return cluster;
}

const certificates = join(root, 'test/support/tls');
/** Valid for `localhost` and 127.0.0.1. */
export const certificateFile = join(certificates, 'localhost-cert.pem');

export const tlsFiles = {
  certificate: certificateFile,
  key: join(certificates, 'localhost-key.pem'),
};

/** Starts a single node with TLS. */
export async function startTlsNode(): Promise<{
  readonly cluster: TestCluster;
  readonly url: string;
}> {
  const cluster = await TestCluster.start(1, { token: clusterToken, tls: tlsFiles });
  const [node] = cluster.nodes;
  await waitFor('the token to be known', () =>
    node?.process.output.includes('the token from the token file grants access') ? true : undefined,
  );
  return { cluster, url: (node?.httpUrl ?? '').replace('http:', 'https:') };
}

/** Returns the database behind a follower, so that requests take the forwarding path. */
export async function targetOf(cluster: TestCluster): Promise<Target> {
  const follower = await cluster.waitForFollower();
  const grpc = [follower, ...cluster.nodes.filter((node) => node !== follower)]
    .map(({ endpoint }) => `http://${endpoint}`)
    .join(',');
  return { path: follower.httpUrl, grpc, token: clusterToken };
}
