/**
 * Runs nghttp2's tools against a real node's gRPC and HTTP ports: `h2load` for concurrent load on several connections,
 * and `nghttp` for rarely used HTTP/2 features.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { encodeRead, encodeWrite } from '../../rpc/kvconnect/datapath-reference.ts';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { dataHeadersOf, post } from '../../support/net/connect-requests.ts';
import { clusterToken, startKvCluster, startTlsNode } from '../../support/cluster/kv-cluster.ts';
import { isMissing, run } from './tools.ts';

const isSkipped = isMissing('nghttp2-client', 'h2load', ['--version']);
const key = encodeKey(['interop']);
/** Larger than a frame, and than the smallest flow-control window used here. */
const value = Buffer.alloc(20_000, 7);

/** A request that the tools repeat. All its responses have the same length. */
type Request = {
  readonly url: string;
  readonly headers: readonly string[];
  readonly bodyFile: string;
};

function argumentsOf({ url, headers, bodyFile }: Request): readonly string[] {
  return [...headers.flatMap((header) => ['-H', header]), '-d', bodyFile, url];
}

/** Sends `count` requests over ten connections, asserts that all succeed, and returns the total body bytes. */
async function load(count: number, args: readonly string[]): Promise<number> {
  const { stdout } = await run('h2load', ['-n', `${count}`, '-c', '10', ...args]);
  const output = String(stdout);
  expect(output).toContain(`${count} succeeded, 0 failed, 0 errored, 0 timeout`);
  expect(output).toContain(`status codes: ${count} 2xx, 0 3xx, 0 4xx, 0 5xx`);
  return Number(/\((\d+)\) data/.exec(output)?.[1]);
}

describe.skipIf(isSkipped)('nghttp2 (Debian: nghttp2-client)', () => {
  let cluster: TestCluster;
  let directory: string;
  const requests = {} as Record<'gRPC' | 'KV Connect', Request>;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'kvorum-nghttp2-'));
    cluster = await startKvCluster({ count: 1 });
    const { httpUrl = '', endpoint = '' } = cluster.nodes[0] ?? {};
    const headers = await dataHeadersOf(httpUrl, clusterToken);
    const mutations = [{ key, value: { data: value, encoding: 3 }, mutation_type: 1 }];
    const write = Uint8Array.from(encodeWrite({ mutations }));
    await post(`${httpUrl}/v2/atomic_write`, write, headers);

    // GetRequest { keys: [key] }, after the 5-byte gRPC message prefix.
    const get = Buffer.from([0, 0, 0, 0, key.length + 2, 0x0a, key.length, ...key]);
    const range = { start: key, end: Buffer.concat([key, Buffer.of(0)]), limit: 1 };
    writeFileSync(join(directory, 'get'), get);
    writeFileSync(join(directory, 'read'), encodeRead({ ranges: [range] }));
    requests['gRPC'] = {
      url: `http://${endpoint}/kvorum.kv.v1.KV/Get`,
      headers: [`authorization: Bearer ${clusterToken}`, 'content-type: application/grpc'],
      bodyFile: join(directory, 'get'),
    };
    requests['KV Connect'] = {
      url: `${httpUrl}/v2/snapshot_read`,
      headers: Object.entries(headers).map(([name, text]) => `${name}: ${text}`),
      bodyFile: join(directory, 'read'),
    };
  });
  afterAll(async () => {
    await cluster.close();
    rmSync(directory, { recursive: true });
  });

  describe.each(['gRPC', 'KV Connect'] as const)('%s', (name) => {
    test.each([
      ['default windows', []],
      ['windows of 1 KiB per stream and 64 KiB per connection', ['-w', '10', '-W', '16']],
      ['no HPACK dynamic table', ['--header-table-size', '0']],
    ])('serves 2000 requests, 100 at a time per connection, with %s', async (_, args) => {
      const bytes = await load(2000, ['-m', '100', ...args, ...argumentsOf(requests[name])]);
      // A gRPC error also has HTTP status 200, but no message, so check the body size.
      expect(bytes % 2000).toBe(0);
      expect(bytes / 2000).toBeGreaterThan(value.length);
    });

    test.each([
      ['padding', ['--padding', '255']],
      ['priorities', ['--weight', '1', '--weight', '256']],
      ['trailers', ['--trailer', 'a: b']],
      ['an HPACK table that shrinks and grows', ['-c', '0', '-c', '65536']],
    ])('supports %s', async (_, args) => {
      const { stdout } = await run('nghttp', [
        '-nv',
        '-m',
        '5',
        ...args,
        ...argumentsOf(requests[name]),
      ]);
      expect(String(stdout).match(/recv .* :status: 200/g)).toHaveLength(5);
      expect(String(stdout)).not.toContain('recv RST_STREAM');
    });

    test('rejects an oversized header block of several frames, and keeps the connection', async () => {
      const args = ['-nv', '-m', '5', '--continuation', ...argumentsOf(requests[name])];
      const { stdout } = await run('nghttp', args);
      expect(String(stdout).match(/recv .* :status: 431/g)).toHaveLength(5);
    });
  });

  test('5000 probes over TLS succeed with each HTTP version', async () => {
    const { cluster: withTls, url } = await startTlsNode();
    await using _ = withTls;
    for (const args of [[], ['--h1']]) {
      // An unauthenticated connection may have 16 concurrent requests, and with TLS a slot may be freed only after the
      // next request arrives.
      expect(await load(5000, ['-m', '5', ...args, `${url}/readyz`])).toBe(5000 * 'ok\n'.length);
    }
  });
});
