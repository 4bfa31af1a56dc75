import { expect, test } from 'vitest';
import { PeerUnreachableError } from '../../../api/index.ts';
import type { JoinedCluster } from '../../../service/index.ts';
import { silentLogger } from '../../../base/logger.ts';
import { joinRunningCluster } from '../../../node/heal/rejoin.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { clusterA } from '../../support/rpc/peer-nodes.ts';

test('a node with `join` follows a caller only after a long silence of the nodes that it names', async () => {
  const clock = new ManualClock();
  const asked: string[] = [];
  void joinRunningCluster(
    {
      configured: ['new:1'],
      mayBootstrap: false,
      isUnasked: false,
      signal: new AbortController().signal,
    },
    {
      clock,
      logger: silentLogger,
      hello: (address) =>
        address === 'old:1'
          ? Promise.resolve({ clusterId: clusterA })
          : Promise.reject(new PeerUnreachableError('down')),
      caller: () => 'old:1',
      isAdopted: () => false,
      join: (members) => {
        asked.push(...members);
        return Promise.resolve({} as JoinedCluster);
      },
    },
  );
  await clock.advance(299_000);
  expect(asked).toEqual([]);
  await clock.advance(2000);
  expect(asked).toEqual(['old:1']);
});
