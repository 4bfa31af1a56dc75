import { mkdtempSync, readdirSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { openBackupRepository } from '../../../../storage/backup/continuous/index.ts';
import { generateKey, listRepository } from '../../../../storage/backup/index.ts';
import { findRecentEnd, planGoal } from '../../../../storage/backup/restore/index.ts';
import { DirectoryStore } from '../../../../storage/backup/stores/directory-store.ts';
import { asClusterId, asLogIndex } from '../../../../base/brand.ts';
import { MemoryEngine } from '../../../../storage/index.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { openMachine, setEntry } from '../../../support/storage/kv-fixture.ts';

const { signal } = new AbortController();

async function setUp() {
  const target = mkdtempSync(join(tmpdir(), 'kvorum-continuous-'));
  onTestFinished(() => rmSync(target, { recursive: true }));
  const clock = new ManualClock();
  const stateMachine = await openMachine(new MemoryEngine(), clock);
  stateMachine.apply([setEntry(1, 'a', 1)]);
  const open = async (digit: string, recipients: readonly string[] = [], history?: number) => {
    const clusterId = asClusterId(digit.repeat(32));
    return await openBackupRepository(
      { target, recipients, history, clusterId, stateMachine, clock },
      {},
    );
  };
  return { target, open };
}

test("a listing has only this cluster's objects, without what backup save wrote", async () => {
  const { target, open } = await setUp();
  const [own, other] = [await open('a'), await open('b')];
  for (const repository of [own, other]) await repository.putFull(signal, () => undefined);
  const [full] = await own.list({ kind: 'full', from: 0, countMax: Infinity }, signal);
  const name = full?.name ?? '';
  for (const end of ['.kvbackup', '@shop.kvbackup'])
    writeFileSync(join(target, name.replace(/Z[^Z]*$/, `Z${end}`)), '');
  writeFileSync(join(target, `${name}.txt`), '');
  expect(await own.list({ kind: 'full', from: 0, countMax: Infinity }, signal)).toMatchObject([
    { name, first: 1, last: { index: 1, timeMs: 1001 } },
  ]);
  expect(name).toMatch(/^a{32}\/full\//);
});

test('segments and gaps are listed from an index, up to a count', async () => {
  const repository = await (await setUp()).open('a');
  for (const first of [2, 9, 10, 12]) {
    const entries = [setEntry(first, 'a'), setEntry(first + 1, 'a')];
    await repository.putSegment({ entries, hash: undefined }, signal);
  }
  expect(await repository.list({ kind: 'log', from: 9, countMax: 2 }, signal)).toMatchObject([
    { first: 9, last: { index: 10, timeMs: 1010 } },
    { first: 10, last: { index: 11 } },
  ]);
  const until = { index: asLogIndex(8), timeMs: 1008 };
  await repository.putGap({ after: { index: asLogIndex(0), timeMs: 0 }, until }, signal);
  expect(await repository.list({ kind: 'gap', from: 0, countMax: 9 }, signal)).toMatchObject([
    { first: 1, last: until },
  ]);
});

test('a probe sees the others, and removes only itself', async () => {
  const { target, open } = await setUp();
  const repository = await open('a');
  await repository.probe({ name: 'one', removes: false }, signal);
  expect(await repository.probe({ name: 'two', removes: true }, signal)).toEqual(['one', 'two']);
  expect(readdirSync(join(target, 'a'.repeat(32), 'probe'))).toEqual(['one']);
});

test('a recipient with a wrong checksum is refused before anything is written', async () => {
  await expect((await setUp()).open('a', ['age1abc'])).rejects.toThrow(
    'not a valid public age key',
  );
});

const everyFull = { kind: 'full', from: 0, countMax: Infinity } as const;
const ignore = () => undefined;

test('a history has its own objects, and the others learn of it', async () => {
  const { open } = await setUp();
  const [first, second] = [await open('a'), await open('a', [(await generateKey()).recipient], 2)];
  await second.putHistory(signal);
  await second.putFull(signal, ignore);
  expect([await first.newestHistory(signal), await first.list(everyFull, signal)]).toEqual([2, []]);
  expect(await second.list(everyFull, signal)).toHaveLength(1);
  expect(await first.inspect?.(signal)).toMatchObject({ isEncrypted: true });
});

test.each([false, true])(
  'damage to a full backup is found (encrypted: %s)',
  async (isEncrypted) => {
    const { target, open } = await setUp();
    const repository = await open('a', isEncrypted ? [(await generateKey()).recipient] : []);
    await repository.putFull(signal, ignore);
    const name = (await repository.list(everyFull, signal))[0]?.name ?? '';
    expect(await repository.isDamaged(name, signal, ignore)).toBe(false);
    truncateSync(join(target, name), 300);
    expect(await repository.isDamaged(name, signal, ignore)).toBe(true);
  },
);

test('a watermark extends the log that ends at its entry, and no log that lags', async () => {
  const { target, open } = await setUp();
  const repository = await open('a');
  const time = 2 ** 41;
  const reach = async (goal: number) => {
    const objects = await listRepository(new DirectoryStore(target));
    return planGoal(objects, { kind: 'time', time: goal }).plan
      ? 'covered'
      : findRecentEnd(objects, goal);
  };
  const ship = async (index: number) =>
    await repository.putSegment({ entries: [setEntry(index, 'a')], hash: undefined }, signal);
  await repository.putFull(signal, () => undefined);
  for (const timeMs of [time - 1, time])
    await repository.putWatermark?.({ index: asLogIndex(2), timeMs }, signal);
  expect(readdirSync(join(target, 'a'.repeat(32), 'watermark'))).toEqual([
    '0000000000000002-20390907T154735.552Z',
  ]);
  expect(await reach(time)).toBeUndefined();
  await ship(2);
  expect(await Promise.all([time, time + 60_000, time + 120_000].map(reach))).toEqual([
    'covered',
    time,
    undefined,
  ]);
  await ship(4);
  expect(await reach(time + 1)).toBeUndefined();
});
