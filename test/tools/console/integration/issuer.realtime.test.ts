/** The Issuers page's routes, with a real OpenID provider on HTTPS. */
import { expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../../client/web/open-kv.ts';
import type { Issuer, IssuerChange } from '../../../../tools/console/server/issuers/types.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../../support/cluster/command.ts';
import { certificateFile } from '../../../support/cluster/kv-cluster.ts';
import { openIdProvider } from '../../../support/openid-provider.ts';
import { makeKey } from '../../../support/signing.ts';
import { identity } from '../../../support/tls/identities.ts';
import { runConsole, startNode, withVariables } from './processes.ts';

const audience = 'https://kv.example';
const path = '/api/issuers?db=shop';
const cart = ['users', 'ada', 'cart'];

test("an issuer that is set up in the console admits the provider's users", async () => {
  const [node, provider] = await Promise.all([startNode({}), openIdProvider(identity)]);
  onTestFinished(provider.stop);
  await provider.start(makeKey('first', 'RS256'));
  const create = ['token', 'create', '--admin', '--output=raw', `--endpoint=${node.endpoint}`];
  const call = await runConsole(node, {
    DENO_KV_ACCESS_TOKEN: (await runKvorum(create)).stdout.trim(),
  });
  await call('/api/catalog/databases', { name: 'shop' });
  const signIn = async (user: string, resource = audience) => {
    const token = await provider.signIn(user, resource);
    const kv = await openKv({ endpoints: node.httpUrl, token, timeoutMs: 30_000 });
    onTestFinished(() => kv.close());
    return kv;
  };
  const settings: IssuerChange = {
    name: provider.issuer,
    audiences: [audience],
    read: ['users/$sub/'],
    write: ['users/$sub/'],
    require: [],
    refuse: [],
    trustedClaims: [],
    allowAnonymous: false,
    allowPending: false,
    keysUrl: '',
    keys: '',
  };

  // The node does not trust the provider's certificate yet.
  expect(await call(path, settings)).toMatchObject({
    error: { code: 'INVALID_REQUEST', message: expect.stringContaining('certificate') },
  });
  expect(await call(path)).toEqual([]);
  await node.kill();
  node.start([], withVariables({ NODE_EXTRA_CA_CERTS: certificateFile }));
  await waitFor('the node', async () => Array.isArray(await call(path)));

  expect(await call(path, settings)).toEqual({});
  const listed = await call<Issuer[]>(path);
  expect(listed).toMatchObject([{ ...settings, keysUrl: `${provider.issuer}/jwks`, keyCount: 1 }]);
  expect(provider.issuer).toMatch(/^https:/);
  const [ada, bob] = [await signIn('ada'), await signIn('bob')];
  await ada.set(cart, 'tea');
  expect((await ada.get(cart)).value).toBe('tea');
  await expect(bob.get(cart)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  const stranger = await signIn('ada', 'https://other.example');
  await expect(stranger.get(cart)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });

  // An edit and a removal also apply to the tokens that the provider has already issued.
  expect(await call(path, { ...listed[0], write: [], refuse: ['sub=bob'] })).toEqual({});
  expect((await ada.get(cart)).value).toBe('tea');
  await expect(ada.set(cart, 'coffee')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  await expect(bob.get(['users', 'bob'])).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  expect(await call(path, { name: provider.issuer }, 'DELETE')).toEqual({});
  expect(await call(path)).toEqual([]);
  await expect(ada.get(cart)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
});
