import { expect, test } from 'vitest';
import type { RestoredState } from '../../../../storage/backup/restore/index.ts';
import { asWallMs } from '../../../../base/brand.ts';
import { changeExpiries, readExpiryChange } from '../../../../cmd/backup/restore/expiries.ts';
import { openEngines } from '../../../../node/index.ts';
import { countOverdue, NodeDisk } from '../../../../storage/index.ts';
import { encodeKey } from '../../../../api/model/index.ts';
import { temporaryDirectory } from '../../../storage/backup/samples.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { DrivenMachine } from '../../../support/storage/driven-machine.ts';

const clock = { ...immediateClock, wall: () => asWallMs(5_000_000) };

test.each([
  ['keep', 1_000_100, 600],
  ['shift', 5_000_090, 0],
  ['2h', 8_200_100, 0],
  ['clear', undefined, 0],
])('--expiries %s', async (text, deadline, overdue) => {
  const path = temporaryDirectory();
  const driven = await DrivenMachine.open(await openEngines(path, { disk: new NodeDisk(), clock }));
  // Entry 0 expires before the point, and entry 1 is stored in a value file.
  for (let n = 0; n <= 600; n += 1) {
    const value = { encoding: 'bytes', bytes: Buffer.alloc(n === 1 ? 60_000 : 1, n) } as const;
    driven.commit({
      kind: 'set',
      key: encodeKey([n]),
      value,
      expiry: { kind: 'in', ms: n === 0 ? 5 : 100 },
    });
  }
  driven.now += 10;
  driven.commit();
  const keys = [1, 600].map((n) => encodeKey([n]));
  const expected = keys.map((key) => ({ ...driven.machine.get(0, key), expiresAt: deadline }));
  const { machine } = await changeExpiries(
    { machine: driven.machine, time: driven.now } as RestoredState,
    { path, change: readExpiryChange(text) },
    { clock, signal: new AbortController().signal },
  );
  expect(keys.map((key) => machine.get(0, key))).toEqual(expected);
  expect(machine.get(0, encodeKey([0]))).toBeUndefined();
  expect(await countOverdue(machine, clock.wall())).toBe(overdue);

  driven.machine = machine;
  driven.now = 9_000_000;
  await driven.cleanUp();
  expect(machine.expiringCount).toBe(0);
  expect(machine.get(0, encodeKey([1])) !== undefined).toBe(deadline === undefined);
  await machine.close();
});

test.each(['', 'never', '7', '-1h'])('--expiries "%s" is refused', (text) => {
  expect(() => readExpiryChange(text)).toThrow(/^--expiries: /);
});
