/** Runs grpcio_client.py against the gRPC port. Python's grpcio uses the HTTP/2 implementation of gRPC's C core. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { clusterToken, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { isMissing, run } from './tools.ts';

/** Debian's Python, which sees Debian's packages; another may come first in PATH. */
const python = '/usr/bin/python3';
const packages = 'python3-grpcio python3-protobuf';
const isSkipped = isMissing(packages, python, ['-c', 'import grpc, google.protobuf']);

describe.skipIf(isSkipped)(`grpcio (Debian: ${packages})`, () => {
  test('passes the tests in grpcio_client.py', async () => {
    await using cluster = await startKvCluster({ count: 1 });
    const [node] = cluster.nodes;
    if (node === undefined) throw new Error('there is no node');
    const running = run(python, [join(import.meta.dirname, 'grpcio_client.py')], {
      environment: {
        KVORUM_ENDPOINT: node.endpoint,
        KVORUM_PID: `${node.process.pid}`,
        DENO_KV_ACCESS_TOKEN: clusterToken,
      },
    });
    // One of its tests stops the node and waits for the restart.
    await Promise.race([node.process.exited, running]);
    if (!node.isRunning) node.start();
    const { stderr } = await running;
    expect(stderr).toMatch(/Ran \d\d tests[^]*\nOK\n$/);
  });
});
