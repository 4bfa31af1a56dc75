/** Probes a full node. */
import { expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { Channel } from '../../../client/transport/channel.ts';
import { probe } from '../../../client/transport/nearest/probe.ts';
import { SingleNode } from '../../cmd/single-node.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';

const clock = new SystemClock();

function open(endpoint: string, token?: string): Channel {
  const channel = new Channel(endpoint, { token }, { clock });
  onTestFinished(() => channel.close());
  return channel;
}

test('a node reports its state, and its members unless the client has them', async () => {
  await using single = await SingleNode.start({ region: 'eu' });
  const channel = open(single.endpoint);
  const reportOf = async (membershipIndex: number) =>
    await waitFor('a report with the region', async () => {
      const result = await probe(channel, membershipIndex, clock);
      const report = result.kind === 'report' ? result.report : undefined;
      return report?.region === 'eu' && report.stalenessMs === 0 ? report : undefined;
    });
  const report = await reportOf(0);
  expect(report).toMatchObject({
    id: single.node.status().nodeId,
    isServing: true,
    isLeader: true,
    members: [{ address: single.endpoint, region: 'eu', isReplica: false }],
  });
  expect((await reportOf(report.membershipIndex)).members).toEqual([]);

  const wrongToken = open(single.endpoint, 'not-a-token-of-this-cluster');
  expect(await probe(wrongToken, 0, clock)).toEqual({ kind: 'failed' });
  const timing = { deadline: clock.wall() + 30_000 };
  const malformed = channel.unary('/kvorum.kv.v1.KV/Probe', Uint8Array.of(0x0f), timing);
  await expect(malformed).rejects.toMatchObject({ code: 'INVALID_REQUEST' });
});

test('a malformed address fails its probe and nothing else', async () => {
  expect(await probe(open('no address'), 0, clock)).toEqual({ kind: 'failed' });
});
