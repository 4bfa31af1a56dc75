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
