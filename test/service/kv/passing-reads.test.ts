/** Strong reads without a read lease, while apply waits for storage. */
import { expect, it } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { bytesValue, setOf } from '../../support/storage/kv-fixture.ts';
import { LeaseHolder } from './lease-holder.ts';

it('waits only for the entries that touch the read', async () => {
  const node = await LeaseHolder.open();
  node.hasLease = false;
  node.isApplyBlocked = true;
  const touching = node.propose(setOf(['a'], bytesValue(1)));
  node.propose(setOf(['b'], bytesValue(2)));
  await node.get([encodeKey(['c'])]);
  expect(node.unapplied).toHaveLength(2);
  await node.get([encodeKey(['a'])]);
  expect(node.machine.lastApplied).toBe(touching);
  expect(node.requests.reads).toMatchObject({ readIndex: 2, readLease: 0, readLeaseWaited: 0 });
});
