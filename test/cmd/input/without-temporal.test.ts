/** Some builds of Node.js 26 lack `Temporal`. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { parseTime } from '../../../cmd/input/time.ts';
import * as transfer from '../../../tools/transfer/time.ts';

beforeEach(() => void vi.stubGlobal('Temporal', undefined));
afterEach(() => void vi.unstubAllGlobals());

const time = Date.UTC(2030, 0, 31, 18);

test('a command reads a time', () => {
  expect(parseTime('2030-01-31 19:00 +01:00')).toEqual({ value: time });
});

test("an import reads an export's times, and says why it cannot read others", () => {
  expect(transfer.parseTime('2030-01-31T18:00:00.000Z')).toBe(time);
  expect(() => transfer.parseTime('2030-02-31T18:00:00.000Z')).toThrow('lacks Temporal');
  expect(() => transfer.parseTimeZone('UTC')).toThrow('lacks Temporal');
});
