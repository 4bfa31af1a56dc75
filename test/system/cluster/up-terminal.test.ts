/** Runs the compiled CLI on a terminal: keys, colours and Ctrl-C. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TerminalProcess } from '../../support/cluster/terminal-process.ts';
import { freeBasePort } from '../../support/free-ports.ts';

const bold = '\u001B[1m';

let directory = '';
let endpoint = '';
let up: TerminalProcess;
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-terminal-'));
  const basePort = await freeBasePort();
  endpoint = `127.0.0.1:${basePort + 1}`;
  up = new TerminalProcess(['up', '--dir', directory, '--base-port', String(basePort)]);
  await up.sees('keys: [k]ill leader');
});
afterAll(async () => {
  up.press('\u0003');
  await up.exitCode;
  rmSync(directory, { recursive: true, force: true });
});

test('output to a terminal has colours unless they are disabled', async () => {
  const args = ['status', '--endpoint', endpoint];
  const plain = ['NODE', 'leader', 'follower'];
  const shown = async (
    more: readonly string[],
    environment: Readonly<Record<string, string>>,
  ): Promise<string> => {
    const status = new TerminalProcess([...args, ...more], environment);
    expect(await status.exitCode).toBe(0);
    for (const word of plain) expect(status.output).toContain(word);
    return status.output;
  };
  expect(await shown([], {})).toContain(bold);
  expect(await shown([], { NO_COLOR: '1' })).not.toContain(bold);
  expect(await shown(['--no-color'], {})).not.toContain(bold);
});

/** Matches a load line without errors whose leader is not the node that had the fault. */
const recovered = (fault: string): RegExp =>
  new RegExp(
    String.raw`load [1-9]\d*/s  errors 0  leader (n\d)  worst wait: write [\d.]+ m?s, read [\d.]+ m?s \(${fault} (?!\1)n\d\)`,
  );

test('keys partition the leader under load, and heal it', async () => {
  up.press('l');
  await up.sees(/load [1-9]\d*\/s {2}errors 0 {2}leader n\d/);
  up.press('c');
  await up.sees(/cut n\d, the leader, off from the other nodes; the others elect a new one/);
  await up.sees(/n\d leads now/);
  await up.sees(recovered('cut off'));
  up.press('s');
  await up.sees(/n\d is cut off/);
  up.press('h');
  await up.sees(/healed n\d/);
  up.press('l');
  expect(up.output).not.toMatch(/errors [1-9]/);
});

test('keys kill the leader under load, show the state, heal, and Ctrl-C stops everything', async () => {
  up.press('l');
  await up.sees(/load [1-9]\d*\/s {2}errors 0 {2}leader n\d/);
  up.press('k');
  await up.sees(/killed n\d, the leader/);
  await up.sees(/n\d leads now/);
  await up.sees(recovered('kill'));
  up.press('l');
  up.press('s');
  await up.sees('degraded');
  await up.sees(/n\d is killed/);
  up.press('h');
  await up.sees(/healed n\d/);
  up.press('\u0003');
  expect(await up.exitCode).toBe(0);
  expect(up.output).toContain('stopped; the data stay where they are');
  expect(up.output).not.toMatch(/errors [1-9]/);
});
