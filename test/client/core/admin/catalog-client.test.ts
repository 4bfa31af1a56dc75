import { expect, test } from 'vitest';
import * as wire from '../../../../protos/gen/admin.ts';
import type { AdminClient } from '../../../../client/core/admin/admin-client.ts';
import { CatalogClient } from '../../../../client/core/admin/catalog-client.ts';
import { KvorumCallError } from '../../../../client/core/errors.ts';
import { hashOf, tokenIdOf, uuidOf } from '../../../support/rpc/catalog-fixture.ts';

function failure(
  code: string,
  outcome: 'unknown' | 'not-applied',
  retryable = false,
): KvorumCallError {
  return new KvorumCallError(code, { code, outcome, retryable, grpcCode: 2, endpoint: 'h:1' });
}

type Call = { readonly method: string; readonly request: Uint8Array };

/** Returns a client that gets `responses` in order, one per attempt. */
function clientOf(...responses: readonly (Uint8Array | KvorumCallError)[]) {
  const calls: Call[] = [];
  const call: AdminClient['call'] = async (path, request, mayRetry) => {
    for (;;) {
      const response = responses[calls.length];
      calls.push({ method: path.replace('/kvorum.admin.v1.Admin/', ''), request });
      if (response === undefined) throw new Error('no more responses');
      if (!(response instanceof KvorumCallError)) return await Promise.resolve(response);
      if (!mayRetry(response)) throw response;
    }
  };
  return { client: new CatalogClient({ call }), calls };
}

const nothing = new Uint8Array();
const token = {
  id: tokenIdOf(1),
  hash: hashOf('a'),
  tokenKind: 'readOnly',
  database: 'shop',
  label: 'ci',
} as const;

test("requests carry the caller's arguments", async () => {
  const { client, calls } = clientOf(
    nothing,
    wire.CreateTokenResponse.encode({ tokenId: tokenIdOf(7) }).finish(),
  );
  await client.createDatabase({ name: 'shop', id: uuidOf(1) });
  expect(await client.createToken(token)).toBe(tokenIdOf(7));
  const [create, make] = calls;
  expect(create?.method).toBe('CreateDatabase');
  expect(wire.CreateDatabaseRequest.decode(create?.request ?? nothing)).toMatchObject({
    name: 'shop',
    databaseId: uuidOf(1),
  });
  expect(wire.CreateTokenRequest.decode(make?.request ?? nothing)).toMatchObject({
    tokenId: tokenIdOf(1),
    sha256: Buffer.from(hashOf('a'), 'hex'),
    kind: 3,
    database: 'shop',
    label: 'ci',
  });
});

test('a removal with an unknown outcome is retried, and "not found" then counts as success', async () => {
  const lost = failure('OUTCOME_UNKNOWN', 'unknown');
  const gone = failure('DATABASE_NOT_FOUND', 'not-applied');
  const { client, calls } = clientOf(lost, gone);
  await client.dropDatabase(uuidOf(1));
  expect(calls).toHaveLength(2);
  const revoking = clientOf(
    failure('GRPC', 'unknown', true),
    failure('TOKEN_NOT_FOUND', 'not-applied'),
  );
  await revoking.client.revokeToken(tokenIdOf(1));
  expect(revoking.calls).toHaveLength(2);
});

test('removing a token that never existed fails', async () => {
  const gone = failure('TOKEN_NOT_FOUND', 'not-applied');
  await expect(clientOf(gone).client.revokeToken(tokenIdOf(1))).rejects.toBe(gone);
  const first = failure('NO_LEADER', 'not-applied', true);
  await expect(clientOf(first, gone).client.revokeToken(tokenIdOf(1))).rejects.toBe(gone);
});

test('lists are read page by page', async () => {
  const { client, calls } = clientOf(
    wire.ListDatabasesResponse.encode({
      databases: [{ name: 'a', databaseId: uuidOf(1), createdMs: 5 }],
      more: true,
    }).finish(),
    wire.ListDatabasesResponse.encode({ databases: [{ name: 'b' }] }).finish(),
    wire.ListTokensResponse.encode({
      tokens: [{ tokenId: tokenIdOf(1), kind: 1, label: 'x', createdMs: 6 }],
      more: true,
    }).finish(),
    wire.ListTokensResponse.encode({
      tokens: [{ tokenId: tokenIdOf(2), kind: 2, database: 'a' }],
    }).finish(),
  );
  expect(await client.databases()).toEqual([
    { name: 'a', id: uuidOf(1), createdMs: 5 },
    { name: 'b', id: '', createdMs: 0 },
  ]);
  expect(wire.ListDatabasesRequest.decode(calls[1]?.request ?? nothing).after).toBe('a');
  expect(await client.tokens()).toEqual([
    { id: tokenIdOf(1), kind: 'admin', database: undefined, label: 'x', createdMs: 6 },
    { id: tokenIdOf(2), kind: 'full', database: 'a', label: '', createdMs: 0 },
  ]);
  expect(wire.ListTokensRequest.decode(calls[3]?.request ?? nothing).after).toBe(tokenIdOf(1));
});

test('a malformed response is an error', async () => {
  const bytes = wire.ListTokensResponse.encode({ tokens: [{ tokenId: tokenIdOf(1) }] }).finish();
  await expect(clientOf(bytes).client.tokens()).rejects.toThrow('an unknown kind of token: 0');
});

test.each<[string, (client: CatalogClient) => Promise<unknown>]>([
  ['createDatabase', (client) => client.createDatabase({ name: 'shop', id: uuidOf(1) })],
  ['dropDatabase', (client) => client.dropDatabase(uuidOf(1))],
  ['createToken', (client) => client.createToken(token)],
  ['revokeToken', (client) => client.revokeToken(tokenIdOf(1))],
])('%s keeps an unknown outcome when its retry is refused', async (_name, send) => {
  const lost = failure('OUTCOME_UNKNOWN', 'unknown');
  const { client } = clientOf(lost, failure('DISK_FULL', 'not-applied'));
  await expect(send(client)).rejects.toBe(lost);
});

test.each([
  [0, ''],
  [10, '000000000000000f'],
])('looking for token %i reads one page', async (n, after) => {
  const page = { tokens: [{ tokenId: tokenIdOf(10), kind: 1 }], more: true };
  const { client, calls } = clientOf(wire.ListTokensResponse.encode(page).finish());
  expect((await client.findToken(tokenIdOf(n)))?.kind).toBe(n === 10 ? 'admin' : undefined);
  expect(calls.map(({ request }) => wire.ListTokensRequest.decode(request))).toEqual([
    { after, limit: 1 },
  ]);
});
