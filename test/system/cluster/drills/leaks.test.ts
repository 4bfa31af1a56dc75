/** Follows the manual's procedure for a leaked token. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { signToken } from '../../../../client/token.ts';
import { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../../support/cluster/command.ts';
import { readData, writeData } from '../../../support/cluster/drill-data.ts';
import { drill } from '../../../support/cluster/drill.ts';

test('a leaked token ends, and so do the signing key and the issuer that it added', async () => {
  await using cluster = await TestCluster.start(1);
  const node = cluster.node('n1');
  const kvorum = async (words: string, token = '') => {
    const env = { KVORUM_ENDPOINT: node.endpoint, DENO_KV_ACCESS_TOKEN: token };
    return (await runKvorum(words.split(' '), env)).stdout.trim();
  };
  const statusWith = async (token: string) => {
    const headers = { authorization: `Bearer ${token.trim()}` };
    return (await fetch(`${node.httpUrl}/v2/json/indexes`, { headers })).status;
  };
  await kvorum('db create shop');
  await writeData(node, 'shop', 'first');
  const expected = await readData(node);
  const { id, token } = JSON.parse(await kvorum('token create --db shop --output json'));
  const key = await kvorum('signing-key create --id 2030-01', token);
  const keyFile = join(cluster.directory, 'key.json');
  writeFileSync(keyFile, JSON.stringify({ ...JSON.parse(key), d: undefined }));
  await kvorum(`issuer set https://id.example/ --audience app --read a --keys ${keyFile}`, token);
  const claims = { database: 'shop', subject: 'ada', expireIn: 600_000, read: [[]] };
  const signed = await signToken(key, claims);

  await drill('security.md#a-token-has-leaked', async (run) => {
    expect(await run(node, { '9f2c41d07be35a68': id })).toContain(`revoked ${id}`);
    const next = readFileSync(join(cluster.directory, 'checkout-token'), 'utf8');
    expect(await Promise.all([token, signed, next].map(statusWith))).toEqual([401, 200, 200]);
    await run(node);
    expect(await statusWith(signed)).toBe(401);
    expect(await kvorum('issuer list --db shop')).not.toContain('id.example');
    return [node, expected];
  });
});
