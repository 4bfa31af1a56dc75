/** Runs curl against a real node's HTTP port: probes and KV Connect, over HTTP/1.1 and HTTP/2, with and without TLS. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import {
  decodeReadOutput,
  encodeRead,
  encodeWrite,
} from '../../rpc/kvconnect/datapath-reference.ts';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import {
  certificateFile,
  clusterToken,
  startKvCluster,
  startTlsNode,
} from '../../support/cluster/kv-cluster.ts';
import { isMissing, run } from './tools.ts';

const isSkipped = isMissing('curl', 'sh', ['-c', 'curl --version | grep HTTP2']);

describe.skipIf(isSkipped)('curl (Debian: curl)', () => {
  const clusters: TestCluster[] = [];
  const urls = { http: '', https: '' };

  beforeAll(async () => {
    const [plain, tls] = await Promise.all([startKvCluster({ count: 1 }), startTlsNode()]);
    clusters.push(plain, tls.cluster);
    urls.http = plain.nodes[0]?.httpUrl ?? '';
    urls.https = tls.url;
  });
  afterAll(async () => {
    await Promise.all(clusters.map(async (cluster) => await cluster.close()));
  });

  describe.each([
    { scheme: 'http', option: '--http1.1', version: '1.1' },
    { scheme: 'http', option: '--http2-prior-knowledge', version: '2' },
    { scheme: 'https', option: '--http1.1', version: '1.1' },
    { scheme: 'https', option: '--http2', version: '2' },
  ] as const)('$scheme $option', ({ scheme, option, version }) => {
    /** Returns the response body, after asserting the status and the HTTP version. */
    async function request(
      path: string,
      {
        status = 200,
        headers = [],
        body,
      }: {
        readonly status?: number;
        readonly headers?: readonly string[];
        readonly body?: Uint8Array | string;
      } = {},
    ): Promise<Buffer> {
      const { stdout, stderr } = await run(
        'curl',
        ['-q', '-sS', option, '--cacert', certificateFile]
          .concat(['-w', '%{stderr}%{http_code} over %{http_version}'])
          .concat(headers.flatMap((header) => ['-H', header]))
          .concat(body === undefined ? [] : ['--data-binary', '@-'])
          .concat(`${urls[scheme]}${path}`),
        { input: body ?? '' },
      );
      expect(stderr).toBe(`${status} over ${version}`);
      return stdout;
    }

    test('probes', async () => {
      expect(String(await request('/livez'))).toBe('ok\n');
      expect(String(await request('/readyz'))).toBe('ok\n');
      await request('/nothing', { status: 404 });
    });

    test('a maximum-size KV Connect write can be read back', async () => {
      const credentials = [`authorization: Bearer ${clusterToken}`];
      const metadata = await request('/', {
        headers: credentials,
        body: '{"supportedVersions":[3]}',
      });
      const { databaseId } = JSON.parse(String(metadata)) as { readonly databaseId: string };
      const headers = [
        ...credentials,
        'x-denokv-version: 3',
        `x-denokv-database-id: ${databaseId}`,
      ];

      const values = Array.from({ length: 12 }, (_, at) => Buffer.alloc(65_536, at));
      const mutations = values.map((data, at) => ({
        key: encodeKey([option, at]),
        value: { data, encoding: 3 },
        mutation_type: 1,
      }));
      await request('/v2/atomic_write', { headers, body: encodeWrite({ mutations }) });
      const range = { start: encodeKey([option]), end: encodeKey([option, true]), limit: 100 };
      const read = await request('/v2/snapshot_read', {
        headers,
        body: encodeRead({ ranges: [range] }),
      });
      const found = decodeReadOutput(read).ranges[0]?.values.map(({ value }) => value) ?? [];
      expect(Buffer.concat(found).equals(Buffer.concat(values))).toBe(true);
    });

    test('a request without a token is rejected', async () => {
      const message = await request('/', { status: 401, body: '{"supportedVersions":[3]}' });
      expect(message.length).toBeGreaterThan(0);
    });
  });
});
