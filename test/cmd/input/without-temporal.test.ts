/** Some builds of Node.js 26 lack `Temporal`. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const moduleAt = (path) => JSON.stringify(new URL(`../../../${path}`, import.meta.url));

test('a command and an import read a time without Temporal', async () => {
  const program = `delete globalThis.Temporal;
  const command = await import(${moduleAt('cmd/input/time.ts')});
  const transfer = await import(${moduleAt('tools/transfer/time.ts')});
  const timeZone = transfer.parseTimeZone('Europe/Berlin');
  const times = [command.parseTime('2030-01-31 19:00 +01:00').value, transfer.parseTime('2030-01-31 19:00', { timeZone })];
  console.log(JSON.stringify(times));`;
  const args = ['--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  const time = Date.UTC(2030, 0, 31, 18);
  expect(JSON.parse(stdout)).toEqual([time, time]);
});
