/** What a node concludes when a voter refuses its handshake. */
import { expect, test } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { Standing } from '../../../node/heal/standing.ts';
import type { StreamHandlers } from '../../../rpc/peer/channel.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const setBack =
  'this node has seen start 5 of a, but the caller reports start 4; its disk was set back to an older copy, so it must be removed and added as a new member';
const removed =
  'the caller a was removed from cluster c; it can rejoin only with an empty data directory';

test.each([
  ['ROLLED_BACK', 'any words', { abstains: true }],
  ['REMOVED', 'any words', { isRemoved: true }],
  ['UNCONFIRMED', setBack, {}],
  ['INCOMPATIBLE', removed, {}],
  ['OF_A_LATER_RELEASE', setBack, {}],
  [undefined, 'any words', {}],
])('the reason %s with "%s" leads to %j', async (refusal, reason, expected) => {
  const clock = new ManualClock();
  const disk = new SimDisk(1);
  await disk.makeDirectory('/d');
  const refuse = ({ onEnd }: StreamHandlers) => onEnd({ kind: 'refused', reason, refusal });
  const dataDir = { directory: '/d', disk, identity: { nodeId: 'a' } };
  const standing = await Standing.open(
    { autoHeal: true },
    { clock, dataDir, logger: silentLogger, dialer: { dialPeer: () => refuse } },
    {
      membership: () => ({ voters: ['a', 'b'], members: new Map([['b', { peerAddress: 'b:1' }]]) }),
    },
  );
  standing.dialPeer('b:1', '', clock)({ onMessage: () => undefined, onEnd: () => undefined });
  const { abstains, isRemoved } = standing;
  expect({ abstains, isRemoved }).toEqual({ abstains: false, isRemoved: false, ...expected });
});
