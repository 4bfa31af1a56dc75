/** Data from another log must not get ahead of the clock by the time since the group's last election (N-10). */
import { expect, test } from 'vitest';
import { encodeKey, logIndexOfVersionstamp, type LoadAction } from '../../../api/model/index.ts';
import { asWallMs } from '../../../base/brand.ts';
import { readForLoad } from '../../../storage/index.ts';
import { encodeReading } from '../../../storage/kv/command-codec.ts';
import { uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { DrivenMachine, term } from '../../support/storage/driven-machine.ts';
import { change } from '../../support/storage/every-record.ts';
import { atomic, bytesValue, entryOf, setOf } from '../../support/storage/kv-fixture.ts';

const dayMs = 86_400_000;
const timeOf = (day: number): number => Date.UTC(2027, 0, 1) + day * dayMs;
const stampOf = ({ machine }: DrivenMachine, database = 0): number =>
  machine.lastApplied + machine.catalog.slots.offsetOf(database);

function elect(group: DrivenMachine, day: number): void {
  group.now = timeOf(day);
  const entry = entryOf(group.machine.lastApplied + 1, atomic({}));
  const command = encodeReading({ clockMs: group.now, random: 0 });
  group.machine.apply([{ ...entry, kind: 'leaderStart', command, stampedAt: asWallMs(group.now) }]);
}

/** Returns a group on `day`, whose last election was on day 0. */
async function openOn(day: number): Promise<DrivenMachine> {
  const group = await DrivenMachine.openOld();
  group.apply({ kind: 'raiseClusterVersion', term, version: 5 });
  elect(group, 0);
  group.now = timeOf(day);
  return group;
}

/** Each way for data to arrive returns the database's number. */
const arrivals = {
  import(group: DrivenMachine): number {
    group.apply({ ...atomic({}), importedIndex: 1 });
    return 0;
  },
  async load(group: DrivenMachine): Promise<number> {
    const [source, floor] = [await DrivenMachine.openOld(), group.now * 1024];
    source.commit(setOf(['a'], bytesValue(1)));
    const actions: LoadAction[] = [{ kind: 'begin', name: 'copy' }];
    for await (const { action } of readForLoad(source.machine, 0, { floor })) actions.push(action);
    actions.push({ kind: 'publish' });
    for (const [step, action] of actions.entries())
      group.apply({ kind: 'loadDatabase', id: uuidOf(1), step, action });
    await group.restart();
    const loaded = group.machine.get(1, encodeKey(['a']))?.versionstamp ?? new Uint8Array(10);
    expect(logIndexOfVersionstamp(loaded)).toBeGreaterThan(floor);
    expect(logIndexOfVersionstamp(loaded)).toBeLessThan(stampOf(group, 1));
    return 1;
  },
  move(group: DrivenMachine): number {
    change(group, { enlist: { groups: [{ number: 0, revision: 1, name: 'g1' }] } });
    for (const step of [
      { leave: 1 },
      { seal: true },
      { depart: true },
      { discard: true },
      { clear: {} },
    ])
      change(group, { step: { epoch: 1, ...step } });
    change(group, { step: { epoch: 2, arrive: 0 } });
    const { digest } = group.machine.catalog.directory.ownershipOf(0);
    change(group, {
      step: {
        epoch: 2,
        activate: { digest, account: '0 0 0 0 0 0', sealedIndex: group.now * 1024 },
      },
    });
    return 0;
  },
  claim(group: DrivenMachine, revision = 1): number {
    change(group, { enlist: { groups: [{ number: 0, revision: 1, name: 'g1' }] } });
    for (let each = 1; each <= revision; each += 1)
      change(group, { putResidence: { revision: each } });
    change(group, { step: { epoch: group.now, claim: true } });
    return 0;
  },
};
const kinds = ['import', 'load', 'move', 'claim'] as const;

test.each(kinds)('an election adds only the time since the %s', async (kind) => {
  const group = await openOn(300);
  const database = await arrivals[kind](group);
  const before = stampOf(group, database);
  elect(group, 301);
  expect((stampOf(group, database) - before) / 1024 / dayMs).toBeCloseTo(1);
});

test.each(kinds)('a forced move passes a group that is lost after the %s', async (kind) => {
  const [lost, heir] = [await openOn(300), await openOn(301)];
  const database = await arrivals[kind](lost);
  elect(lost, 301);
  arrivals.claim(heir, 3);
  expect(stampOf(heir)).toBeGreaterThan(stampOf(lost, database));
});

test('two starts of a copy stay apart, although a wrong clock has stalled log time', async () => {
  const [once, twice] = [await openOn(300), await openOn(300)];
  for (const [day, group] of [once, twice].entries()) {
    group.commit();
    elect(group, day + 1);
    await group.restart();
    await arrivals.load(group);
  }
  expect(stampOf(twice) - stampOf(once)).toBe(dayMs * 1024);
});
