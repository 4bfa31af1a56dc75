import { expect, test } from 'vitest';
import { PeerUnreachableError } from '../../../api/index.ts';
import { asClusterId } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { OldMembers, searchIntervalMs, searchMsMax } from '../../../cmd/recover/old-members.ts';
import { supersedeHandler } from '../../../cmd/recover/supersede.ts';
import { isSuperseded, MemoryDisk } from '../../../storage/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const [old, next, unrelated] = [
  asClusterId('a'.repeat(32)),
  asClusterId('b'.repeat(32)),
  asClusterId('c'.repeat(32)),
];
const successor = { clusterId: next, formerClusterIds: [old] };
const unreachable = async () => await Promise.reject(new PeerUnreachableError('no response'));

test.each([
  { trustsCallers: true, claim: successor, heard: [], stops: true },
  {
    trustsCallers: true,
    claim: { ...successor, formerClusterIds: [unrelated] },
    heard: [],
    stops: false,
  },
  { trustsCallers: false, claim: successor, heard: [old], stops: true },
  { trustsCallers: false, claim: successor, heard: [], stops: false },
  { trustsCallers: false, claim: successor, heard: [unrelated], stops: false },
])(
  'an old member stops only on a proven recovery: %j',
  async ({ trustsCallers, claim, heard, stops }) => {
    const [clock, disk] = [new ManualClock(), new MemoryDisk()];
    await disk.makeDirectory('/n2');
    const fatal: unknown[] = [];
    const supersede = supersedeHandler({
      clusterId: old,
      dataDir: { directory: '/n2', disk },
      trustsCallers,
      clock,
      calls: {
        lineage: async (address) =>
          address === 'n1' ? { clusterId: next, formerClusterIds: heard } : await unreachable(),
      },
      memberAddresses: () => ['n3', 'n1'],
      onFatal: (error) => fatal.push(error),
    });
    const isAccepted = await supersede(claim).then(
      () => true,
      () => false,
    );
    await clock.advance(100);
    expect([isAccepted, await isSuperseded('/n2', disk), fatal.length === 1]).toEqual([
      stops,
      stops,
      stops,
    ]);
  },
);

test('the recovered node looks for old members for a limited time, and warns of one that does not stop', async () => {
  const clock = new ManualClock();
  const running = new Map([['n3', unrelated]]);
  const told: string[] = [];
  const members = new OldMembers(
    next,
    { recoveredAt: clock.wall(), formerClusterIds: [old], formerPeers: ['n1', 'n2', 'n3'] },
    {
      clock,
      logger: silentLogger,
      hello: async (name) =>
        running.has(name) ? { name, clusterId: running.get(name) } : await unreachable(),
      calls: {
        supersede: async (address) => (told.push(address) === 1 ? await unreachable() : undefined),
      },
      memberAddresses: () => ['n1'],
      onFatal: (error) => expect.unreachable(String(error)),
    },
  );
  await clock.run();
  running.set('n2', old);
  await clock.advance(searchIntervalMs);
  expect(told).toEqual(['n2']);
  expect(members.warning?.message).toContain(
    'n2 (n2) belongs to the cluster from before the recovery',
  );
  clock.jump(searchMsMax);
  await clock.advance(2 * searchIntervalMs);
  expect([told.length, members.warning]).toEqual([1, undefined]);
  expect(members.onCall({ clusterId: unrelated, peerAddress: 'n3' })).toBe(false);
  expect(members.onCall({ clusterId: old, peerAddress: 'n2' })).toBe(true);
  await clock.run();
  expect(told).toEqual(['n2', 'n2']);
});
