import { expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import { ClusterClient, askIsReadOnly } from '../../../../client/core/index.ts';
import { SingleNode } from '../../../cmd/single-node.ts';
import { hashOf, tokenIdOf } from '../../../support/rpc/catalog-fixture.ts';

test('a node reports whether a token is read-only', async () => {
  await using single = await SingleNode.start();
  const connect = (token?: string): ClusterClient => {
    const options = { endpoints: [single.endpoint], timeoutMs: 30_000, token };
    const client = new ClusterClient(options, { clock: new SystemClock() });
    onTestFinished(() => client.close());
    return client;
  };
  const { catalog } = connect();
  for (const [at, tokenKind] of (['readOnly', 'full', 'admin'] as const).entries()) {
    const token = {
      id: tokenIdOf(at + 1),
      hash: hashOf(tokenKind),
      database: undefined,
      label: '',
    };
    await catalog.createToken({ ...token, tokenKind });
    expect(await askIsReadOnly(connect(tokenKind))).toBe(tokenKind === 'readOnly');
  }
  await expect(askIsReadOnly(connect('wrong'))).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
});
