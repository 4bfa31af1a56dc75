/**
 * Runs the differential test against a cluster in concurrent streams, spread over the nodes, each with its own seed and
 * database. One stream has only one request in flight, which would leave the cluster mostly idle.
 */
import { performance } from 'node:perf_hooks';
import { AdminClient } from '../../../../client/core/admin/admin-client.ts';
import { CatalogClient } from '../../../../client/core/admin/catalog-client.ts';
import { hashOf, tokenIdOf, uuidOf } from '../../../support/rpc/catalog-fixture.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { systemClock } from '../../../support/rpc/peer-nodes.ts';
import { runDeno } from '../client-process.ts';

const program = 'test/system/clients/differential/differential-main.ts';
const adminMs = 30_000;
/** A generous timeout per step. */
const stepMsMax = 1000;
const streamMsMin = 120_000;

export type Stream = {
  readonly seed: number;
  /** 0 means no difference. */
  readonly exitCode: number | null;
  /** The tester's stdout and stderr. */
  readonly output: string;
  readonly ms: number;
};

/** Runs streams of `steps` operations with consecutive seeds from `firstSeed`. Their databases are not deleted. */
export async function runStreams(
  cluster: TestCluster,
  options: { readonly streams: number; readonly steps: number; readonly firstSeed: number },
): Promise<readonly Stream[]> {
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  const admin = new AdminClient({ endpoints, timeoutMs: adminMs }, { clock: systemClock });
  try {
    const catalog = new CatalogClient(admin);
    return await Promise.all(
      Array.from({ length: options.streams }, async (_, index) => {
        const seed = options.firstSeed + index;
        const url = cluster.nodes[index % cluster.nodes.length]?.httpUrl ?? '';
        const token = await makeDatabase(catalog, url, index + 1);
        return await runStream(url, token, { seed, steps: options.steps });
      }),
    );
  } finally {
    admin.close();
  }
}

/** Creates the `n`-th database and its token, and returns the token once the node at `url` accepts it. */
async function makeDatabase(catalog: CatalogClient, url: string, n: number): Promise<string> {
  const token = `the-token-of-stream-${n}`;
  const name = `stream-${n}`;
  await catalog.createDatabase({ name, id: uuidOf(n) });
  const grant = { tokenKind: 'full', database: name, label: '' } as const;
  await catalog.createToken({ id: tokenIdOf(n), hash: hashOf(token), ...grant });
  await waitFor(`the token of ${name}`, async () => {
    const headers = { authorization: `Bearer ${token}` };
    const { ok } = await fetch(url, { method: 'POST', headers, body: '{"supportedVersions":[3]}' });
    return ok ? true : undefined;
  });
  return token;
}

async function runStream(
  url: string,
  token: string,
  { seed, steps }: { readonly seed: number; readonly steps: number },
): Promise<Stream> {
  const began = performance.now();
  const args = ['--seed', `${seed}`, '--steps', `${steps}`, '--left', ':memory:', '--right', url];
  const { exitCode, stdout, stderr } = await runDeno(program, args, {
    environment: { DENO_KV_ACCESS_TOKEN: token },
    msMax: streamMsMin + steps * stepMsMax,
  });
  const output = `${stdout}${stderr}`.trimEnd();
  return { seed, exitCode, output, ms: Math.round(performance.now() - began) };
}
