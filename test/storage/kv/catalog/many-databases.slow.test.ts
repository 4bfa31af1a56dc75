/** Counts the items that iterations visit, so the results do not depend on the machine. */
import { expect, test } from 'vitest';
import { asWallMs } from '../../../../base/brand.ts';
import { WaitQueue } from '../../../../service/watch/wait-queue.ts';
import { SortedMap } from '../../../../storage/kv/sorted-map.ts';
import { creationOf, key, rangeOf, setUser } from '../../../service/kv/indexed-users.ts';
import { hashOf, tokenIdOf } from '../../../support/rpc/catalog-fixture.ts';
import { term, type DrivenMachine } from '../../../support/storage/driven-machine.ts';
import { atomic } from '../../../support/storage/kv-fixture.ts';
import { databaseIdOf, openMetered } from '../../../support/storage/metered-machine.ts';

function countVisits(work: () => void): number {
  let visits = 0;
  const undos = [new Map().keys(), new Set().keys(), new SortedMap().entries()].map((iterator) => {
    const prototype = Object.getPrototypeOf(iterator);
    const { next } = prototype;
    prototype.next = function (this: unknown) {
      visits += 1;
      return next.call(this);
    };
    return () => void (prototype.next = next);
  });
  try {
    work();
  } finally {
    for (const undo of undos) undo();
  }
  return visits;
}

function addCustomer(driven: DrivenMachine, database: number): void {
  driven.apply({ kind: 'createDatabase', id: databaseIdOf(database), name: `d${database}` });
  const token = { id: tokenIdOf(database), hash: hashOf(String(database)), label: '' };
  driven.apply({ kind: 'createToken', tokenKind: 'full', database, ...token });
  driven.apply(atomic({ database, mutations: [setUser(1, { email: 'a' })] }));
  driven.apply(creationOf('email', 'email', true, database));
  driven.apply({ kind: 'setQuota', database, quota: { bytes: 1e6 } });
  driven.apply({
    kind: 'recordSize',
    term,
    database,
    index: driven.machine.lastApplied,
    bytes: 1,
    added: 0,
  });
}

async function costsAmong(count: number) {
  const { driven, clock } = await openMetered();
  const { catalog, usage, sweeps, watchedKeys, watchedRanges } = driven.machine;
  const admin = { id: tokenIdOf(0), hash: hashOf('admin'), label: '', database: 0 };
  driven.apply({ kind: 'createToken', tokenKind: 'admin', ...admin });
  for (let database = 1; database <= count; database += 1) addCustomer(driven, database);
  const reads = { streamDelayMs: () => 0 };
  const waiters = new WaitQueue({ clock, reads, catalog: () => catalog, onTurn: () => undefined });
  for (let database = 1; database <= count; database += 1) {
    waiters.join({ database }, 0);
    watchedKeys.watch(database, [key('a')], () => undefined);
    watchedRanges.watch({ ...rangeOf('a'), slot: database }, () => undefined);
  }
  const costOf = (work: () => unknown) =>
    countVisits(() => {
      work();
      waiters.onApplied();
    });
  const costs = [
    costOf(() => addCustomer(driven, count + 1)),
    costOf(() => driven.apply({ kind: 'dropIndex', database: 1, name: 'email' })),
    costOf(() => driven.apply({ kind: 'revokeToken', id: tokenIdOf(1) })),
    costOf(() => driven.apply({ kind: 'dropDatabase', id: databaseIdOf(1) })),
    costOf(() =>
      driven.apply({ kind: 'clearDatabase', term, database: 1, keys: [], isLast: true }),
    ),
    costOf(() => [catalog.databasesAfter('d3', 10), catalog.tokensAfter('', 10)]),
    costOf(() => [catalog.tokensAfter('', 10, 0, 5), catalog.countKeyRings()]),
    costOf(() => [usage.findUnmeasured(), usage.findOverestimated()]),
    costOf(() => sweeps.findAbandonedLoad(asWallMs(driven.now), term)),
  ];
  // The count does notice a pass over all databases.
  expect(countVisits(() => void catalog.numbers)).toBeGreaterThan(count);
  expect(countVisits(() => void driven.machine.indexes.all)).toBeGreaterThan(count);
  return costs;
}

test('changes, pages and polls cost the same among 10,000 databases as among 100', async () => {
  const few = await costsAmong(100);
  const many = await costsAmong(9999);
  // A write may be drawn for the sample of sizes.
  expect(many.filter((cost, at) => cost > (few[at] ?? 0) + 5)).toEqual([]);
});

async function stepsUntil(driven: DrivenMachine, isDone: () => boolean): Promise<number> {
  let steps = 0;
  for (; !isDone(); steps += 1)
    for (const command of await driven.findCleanup()) driven.apply(command);
  return steps;
}

test('small builds and drops share steps, also beside a large build that a restart interrupts', async () => {
  const { driven } = await openMetered();
  for (let first = 0; first < 3000; first += 500)
    driven.commit(
      ...Array.from({ length: 500 }, (_, at) => setUser(first + at, { email: first + at })),
    );
  driven.apply(creationOf('email'));
  for (let database = 1; database <= 500; database += 1) addCustomer(driven, database);
  expect(
    await stepsUntil(driven, () => driven.machine.sweeps.unfinishedIndexCount === 1),
  ).toBeLessThanOrEqual(5);
  const large = () => driven.machine.indexes.findByName(0, 'email');
  const { scanned = 0 } = large() ?? {};
  expect(scanned).toBeGreaterThan(0);
  await driven.restart();
  expect(large()).toMatchObject({ state: 'building', scanned });

  for (let database = 1; database <= 500; database += 1)
    driven.apply({ kind: 'dropDatabase', id: databaseIdOf(database) });
  expect(await stepsUntil(driven, () => driven.machine.catalog.numbers.length === 1)).toBeLessThan(
    60,
  );
  await driven.cleanUp();
  expect(large()).toMatchObject({ state: 'ready', scanned: 3000 });
});
