/** Case 233: a versionstamp read over one protocol is valid in a check over the other, in both directions. */
import { expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { clusterToken, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { clients } from './case.ts';
import { InteractiveClient } from './dialogue/interactive-client.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

test('versionstamp checks work across gRPC and KV Connect, with both clients', async () => {
  await using cluster = await startKvCluster();
  const [first, second] = cluster.nodes;
  const grpc = new KvorumClient(
    { endpoints: [first?.endpoint ?? ''], timeoutMs: 20_000 },
    { clock: systemClock },
  );
  try {
    for (const name of clients) {
      const key = encodeKey([name]);
      const value = { bytes: Buffer.from('over gRPC'), encoding: 'bytes' } as const;
      const mutations = [{ kind: 'set' as const, key, value }];
      const written = await grpc.atomic({ checks: [], mutations });
      if (written.kind !== 'committed') throw new Error(written.kind);
      const target = { path: second?.httpUrl ?? '', token: clusterToken };
      await using client = new InteractiveClient(name, target);
      const { versionstamp = null } = await client.send({ kind: 'get', key: name });
      expect(versionstamp).toBe(Buffer.from(written.versionstamp).toString('hex'));
      const set = { kind: 'checked set', key: name, versionstamp, value: 'v' } as const;
      const next = await client.send(set);
      expect(next.versionstamp).toMatch(/^[0-9a-f]{20}$/);
      expect(await client.send(set)).toEqual({ versionstamp: null });
      const shown = Buffer.from(next.versionstamp ?? '', 'hex');
      const write = { checks: [{ key, versionstamp: shown }], mutations };
      expect(await grpc.atomic(write)).toMatchObject({ kind: 'committed' });
      expect(await grpc.atomic(write)).toMatchObject({ kind: 'conflict' });
    }
  } finally {
    grpc.close();
  }
});
