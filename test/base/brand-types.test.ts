/** What must not compile. `npm run check` evaluates these expectations; at run time they do nothing. */
import { expectTypeOf, test } from 'vitest';
import type { DatabaseNumber, Slot } from '../../base/brand.ts';
import type { Party } from '../../base/fair-share.ts';
import type { Gateway, Grant } from '../../service/index.ts';
import type { QueueHub } from '../../service/queue/hub.ts';
import type { AtomicCommand, CatalogReads, QueueName, Slots } from '../../storage/index.ts';
import type { queuesPrefix, userDataPrefix } from '../../storage/kv/model/keyspace.ts';
import type { Sessions } from '../../storage/kv/session/sessions.ts';
import type { UsageLedger } from '../../storage/kv/usage/ledger.ts';

type First<Fn extends (...args: never[]) => unknown> = Parameters<Fn>[0];

/** A union, so a type is refused only if each of these places refuses it. */
type WantsSlot = [
  First<typeof userDataPrefix>,
  First<typeof queuesPrefix>,
  First<Slots['ownerOf']>,
  First<QueueHub['extend']>,
  QueueName['slot'],
][number];

type WantsDatabase = [
  First<Slots['of']>,
  First<CatalogReads['isLive']>,
  First<Sessions['idsOf']>,
  First<UsageLedger['countWrites']>,
  AtomicCommand['database'],
  Grant['database'],
][number];

test("a database's number is no slot", () => {
  expectTypeOf<ReturnType<Slots['of']>>().toExtend<WantsSlot>();
  expectTypeOf<Grant['database']>().not.toExtend<WantsSlot>();
  expectTypeOf<number>().not.toExtend<WantsSlot>();
});

test("a slot is no database's number", () => {
  expectTypeOf<DatabaseNumber>().toExtend<WantsDatabase>();
  expectTypeOf<Slot>().not.toExtend<WantsDatabase>();
});

test('a read cannot be charged without saying to which user', () => {
  type Payer = First<Gateway['reads']['admit' | 'add']>;
  expectTypeOf<Grant>().toExtend<Party>();
  expectTypeOf<Party>().toExtend<Payer>();
  expectTypeOf<{ database: DatabaseNumber }>().not.toExtend<Payer>();
});
