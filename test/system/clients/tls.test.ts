/** Case 207: the real clients use one TLS port, each with its own HTTP version. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { program } from '../../support/cluster/cluster-process.ts';
import { certificateFile, clusterToken, startTlsNode } from '../../support/cluster/kv-cluster.ts';
import { clients } from './case.ts';
import { InteractiveClient } from './dialogue/interactive-client.ts';

test('Deno and @deno/kv open a database over TLS, and reject an untrusted certificate', async () => {
  const { cluster, url: path } = await startTlsNode();
  await using _ = cluster;
  for (const name of clients) {
    const known = { path, token: clusterToken, certificateFile };
    await using client = new InteractiveClient(name, known);
    const written = await client.send({ kind: 'set', key: name, value: 'over TLS' });
    expect(await client.send({ kind: 'get', key: name })).toEqual({
      value: 'over TLS',
      ...written,
    });
    await using untrusting = new InteractiveClient(name, { path, token: clusterToken });
    // Deno fails in openKv and exits; `@deno/kv` fails at its first operation.
    const reply = untrusting.send({ kind: 'get', key: name }).then(
      ({ error }) => error,
      (error: unknown) => String(error),
    );
    expect(await reply).toMatch(/fetch failed|invalid peer certificate|UnknownIssuer/);
  }
});

test('the client, the preload and an import each say how to trust a certificate', async () => {
  const { cluster, url } = await startTlsNode();
  await using _ = cluster;
  const token = clusterToken;
  const grpc = `https://${cluster.node('n1').endpoint}`;
  await expect(openKv(`${url}/default`, { token })).rejects.toThrow('tls.ca');
  await using deno = new InteractiveClient('deno', { path: url, grpc, token, preload: true });
  await expect(deno.send({ kind: 'get', key: 'a' })).rejects.toThrow('set DENO_CERT');

  const tokenFile = join(cluster.directory, 'source-token');
  writeFileSync(tokenFile, token);
  const args = [program, 'import', url, '--source-token-file', tokenFile, '--dry-run'];
  const env = {
    KVORUM_ENDPOINT: grpc,
    KVORUM_TLS_CA: certificateFile,
    DENO_KV_ACCESS_TOKEN: token,
  };
  const run = (more = {}) =>
    spawnSync(process.execPath, args, { env: { ...env, ...more }, encoding: 'utf8' });
  expect(run().stderr).toContain('set NODE_EXTRA_CA_CERTS');
  expect(run({ NODE_EXTRA_CA_CERTS: certificateFile })).toMatchObject({ status: 0 });
});
