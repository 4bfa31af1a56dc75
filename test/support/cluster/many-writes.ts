/** Fills a real cluster quickly, with one log entry per write and hundreds in flight on one stream. */
import { stringKey } from './cluster-client.ts';
import type { TestNode } from './cluster-process.ts';
import { systemClock } from '../rpc/peer-nodes.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

const callers = 256;

/** Sets the keys `k0`, `k1`, … through `node` to the texts of `textOf`. Throws if a write is not acknowledged. */
export async function writeMany(
  node: TestNode,
  count: number,
  textOf: (number: number) => string,
): Promise<void> {
  const options = { endpoints: [node.endpoint], timeoutMs: 20_000 };
  const client = new KvorumClient(options, { clock: systemClock });
  let next = 0;
  const call = async (): Promise<void> => {
    while (next < count) {
      const number = next++;
      const value = { encoding: 'bytes', bytes: Buffer.from(textOf(number)) } as const;
      const mutations = [{ kind: 'set', key: stringKey(`k${number}`), value }] as const;
      // A check keeps the node from batching the writes into fewer entries.
      const checks = [{ key: stringKey('absent'), versionstamp: undefined }];
      const result = await client.atomic({ checks, mutations });
      if (result.kind !== 'committed') throw new Error(result.kind);
    }
  };
  try {
    await Promise.all(Array.from({ length: callers }, call));
  } finally {
    client.close();
  }
}
