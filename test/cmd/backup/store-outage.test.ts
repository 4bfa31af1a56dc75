import { expect, test } from 'vitest';
import { StoreOutage, withPatientReads } from '../../../cmd/backup/store-outage.ts';
import { BackupError, type Store } from '../../../storage/backup/index.ts';
import { all } from '../../storage/backup/samples.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const { signal } = new AbortController();
const down = new BackupError('UNAVAILABLE', 'down');

test('a long read continues at its offset after an outage', async () => {
  const [clock, chunk] = [new ManualClock(), Buffer.alloc(16 * 1024 * 1024)];
  const offsets: unknown[] = [];
  const get: Store['get'] = async function* (_name, _signal, range) {
    if (offsets.push(range?.offset) !== 2) yield await Promise.resolve(chunk);
    if (offsets.length < 3) throw down;
  };
  const reading = all(
    withPatientReads({ get } as Store, { clock, signal }, () => undefined).get('x'),
  );
  await clock.advance(2000);
  expect([(await reading).length, offsets]).toEqual([2, [0, chunk.length, chunk.length]]);
});

test('a refusal ends the wait at once, and an outage after ten minutes', async () => {
  const clock = new ManualClock();
  const outage = new StoreOutage({ clock, signal }, () => undefined);
  await expect(outage.wait(new BackupError('PERMISSION_DENIED', 'no'))).rejects.toThrow('no');
  await Promise.all([outage.wait(down), clock.advance(600_000)]);
  await expect(outage.wait(down)).rejects.toBe(down);
});

/** A store whose calls fail until `upAtMs`. A listing fails after its first object. */
function storeDownUntil(upAtMs: number) {
  const [clock, warnings] = [new ManualClock(), [] as string[]];
  const beganAt = clock.monotonic();
  const answer = async <Item>(item: Item): Promise<Item> =>
    await (clock.monotonic() - beganAt < upAtMs ? Promise.reject(down) : Promise.resolve(item));
  const inner = {
    async *get() {
      yield await answer(Buffer.of(1));
    },
    async *list() {
      yield { name: 'b', bytes: 1 };
      yield await answer({ name: 'a', bytes: 1 });
    },
  } as unknown as Store;
  const store = withPatientReads(inner, { clock, signal }, (text) => void warnings.push(text));
  return { clock, warnings, store };
}

test('the first reads outlast a brief outage together, with one warning', async () => {
  const { clock, warnings, store } = storeDownUntil(5000);
  const reads = Promise.all(Array.from({ length: 32 }, async () => await all(store.get('x'))));
  const [chunks] = await Promise.all([reads, clock.advance(6000)]);
  expect([chunks.flat().length, warnings]).toEqual([32, ['down; trying again for up to 10 s']]);
});

test('a listing outlasts a brief outage, and has each object once', async () => {
  const { clock, store } = storeDownUntil(5000);
  const [objects] = await Promise.all([all(store.list('')), clock.advance(6000)]);
  expect(objects.map(({ name }) => name)).toEqual(['b', 'a']);
});

test('a command that has read little gives up after a brief wait', async () => {
  const { clock, store } = storeDownUntil(Infinity);
  await Promise.all([expect(all(store.list(''))).rejects.toBe(down), clock.advance(11_000)]);
});
