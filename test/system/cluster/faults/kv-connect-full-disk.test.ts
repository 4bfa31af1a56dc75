/** A node must not acknowledge a write that it cannot store. A file size limit simulates the full disk. */
import { expect, onTestFailed, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { encodeWrite } from '../../../rpc/kvconnect/datapath-reference.ts';
import { TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import { dataHeadersOf, post } from '../../../support/net/connect-requests.ts';
import type { Headers } from '../../../support/net/connect-requests.ts';
import { clusterToken } from '../../../support/cluster/kv-cluster.ts';

/** The first WAL segment fits under this limit, and the second does not. */
const fileKibMax = 6000;
const valueBytes = 60_000;
/** Far more than fits. */
const writesMax = 1000;

function keyOf(number: number): Uint8Array {
  return encodeKey(['large', number]);
}

/** Returns the HTTP status of a write, or 0 if the connection broke. */
async function write(url: string, number: number, headers: Headers): Promise<number> {
  const value = { data: Buffer.alloc(valueBytes, number), encoding: 3 };
  const mutations = [{ key: keyOf(number), value, mutation_type: 1 }];
  const body = Uint8Array.from(encodeWrite({ mutations }));
  try {
    return (await post(`${url}/v2/atomic_write`, body, headers)).status;
  } catch (error) {
    if (error instanceof TypeError && error.message === 'fetch failed') return 0;
    throw error;
  }
}

test('a full disk loses no acknowledged write, and the failed write is not acknowledged', async () => {
  await using cluster = await TestCluster.prepare(1, { token: clusterToken });
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error('there is no node');
  node.start([], { fileKibMax });
  const headers = await waitFor(
    'the token to be known',
    async () => await dataHeadersOf(node.httpUrl, clusterToken),
  );
  const acknowledged: number[] = [];
  let last = 200;
  for (let number = 0; last === 200 && number < writesMax; number += 1) {
    last = await write(node.httpUrl, number, headers);
    if (last === 200) acknowledged.push(number);
  }
  expect([0, 409, 503]).toContain(last);
  expect(acknowledged.length).toBeGreaterThan(10);
  expect((await node.process.exited).code).not.toBe(0);
  expect(node.process.output).toContain('fatal error, the node stops');
  node.start();
  await cluster.waitForLeader();
  for (const number of acknowledged) {
    const result = await node.client.get([keyOf(number)]);
    const data = result.kind === 'read' ? result.entries[0]?.value?.data : undefined;
    expect(data?.length).toBe(valueBytes);
  }
});
