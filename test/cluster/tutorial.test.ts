/**
 * Follows the tutorial, and compares each output with the page. A `console` block has commands after `$ `, each with its
 * output. A block fenced `text key=k` is what `up` prints after that key. A `js` block begins with its file name.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { denoPath, root } from '../clients/client-process.ts';
import { program, waitFor } from '../support/cluster/cluster-process.ts';
import { TerminalProcess } from '../support/cluster/terminal-process.ts';
import { freeBasePort } from '../support/free-ports.ts';

type Step = { readonly command: string; readonly key?: string; readonly shown: string };

const page = readFileSync(join(root, 'docs/guide/tutorial.md'), 'utf8');
const pageBasePort = 4512;

function stepsOf(text: string): readonly Step[] {
  return [...text.matchAll(/^```(?:console|text key=(\w))\n(.*?)^```$/gms)].flatMap(
    ([, key, block = '']): Step[] => {
      if (key !== undefined) return [{ command: `press ${key}`, key, shown: block }];
      const commands = block.matchAll(/^\$ ((?:.*\\\n)*.*)\n((?:(?!\$ ).*\n)*)/gm);
      return [...commands].map(([, command = '', shown = '']) => ({ command, shown }));
    },
  );
}

/** Hides what differs from run to run. Any node may lead, so the rows of the nodes are sorted by role. */
function mask(output: string): string {
  return stripVTControlCharacters(output)
    .replaceAll(/ +export KVORUM_ENDPOINT=.*\n/g, '') // printed only for other ports than the page's
    .replaceAll(/(?<=TOKEN=|secret=|^cluster |term |commit (?=\d))\S+/gm, '<id>')
    .replaceAll(/\b[\da-f]{20}\b/g, '<versionstamp>')
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, '<time>')
    .replaceAll(/[\d.]+ (?:m?s|[KM]iB)\b/g, '<amount>')
    .replaceAll(/(?<= )\/\S+(?=\/kvorum-data)/g, '<folder>')
    .replaceAll(/(?<=^n\d .*:)\d+$/gm, '<port>')
    .replaceAll(/\bn[123]\b/g, '<node>')
    .replaceAll('disk slow', 'ok')
    .replaceAll(/^(?:building|read|sent): .*\n/gm, '') // progress, on a slow machine
    .replaceAll(/ +/g, ' ')
    .replaceAll(/(?:^<node> .*\n)+/gm, (rows) => rows.split(/^/m).toSorted().join(''));
}

let directory = '';
let basePort = 0;
let up: TerminalProcess;

const withOurPorts = (text: string): string =>
  text.replaceAll(/(?<=127\.0\.0\.1:)\d+/g, (port) => `${Number(port) - pageBasePort + basePort}`);

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-tutorial-'));
  basePort = await freeBasePort();
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(root, join(directory, 'node_modules/kvorum'));
  writeFileSync(join(directory, 'variables'), '');
  for (const [, name = '', source = ''] of page.matchAll(/^```js\n\/\/ (\S+)\n(.*?)^```$/gms))
    writeFileSync(join(directory, name), withOurPorts(source));
  up = new TerminalProcess(['up', '--base-port', String(basePort)], {}, directory);
});
afterAll(async () => {
  if (!up.output.includes('stopping')) up.press('q');
  await up.exitCode;
  rmSync(directory, { recursive: true, force: true });
});

/** Runs a command in the reader's second terminal, which keeps its variables. Returns both output streams. */
function run(command: string): string {
  const script = `exec 2>&1; set -ae; . ./variables
    npx() { "$@"; }; kvorum() { node '${program}' "$@"; }; deno() { '${denoPath}' "$@"; }
    ${command}
    export -p > variables`;
  const { status, stdout } = spawnSync('bash', ['--norc', '-c', script], {
    cwd: directory,
    encoding: 'utf8',
    timeout: 60_000,
    env: {
      PATH: `${dirname(process.execPath)}:/usr/bin:/bin`,
      KVORUM_ENDPOINT: withOurPorts('127.0.0.1:4513,127.0.0.1:4523,127.0.0.1:4533'),
      DENO_DIR: join(directory, 'deno'),
      DENO_NO_UPDATE_CHECK: '1',
    },
  });
  expect(status, `${command}\n${stdout}`).toBe(stdout.startsWith('error: ') ? 1 : 0);
  return stdout;
}

const second = (): number => Math.floor(Date.now() / 1000);

/** A reader takes seconds between two commands. The test waits for what happens in those seconds. */
async function waitLikeReader(command: string): Promise<void> {
  const start = second();
  if (command.includes('$(date ')) await waitFor('the next second', () => second() > start);
  if (!command.includes('backup restore')) return;
  const before = Date.parse(run('echo "$before"').trim());
  await waitFor('the backup of the mistake', () => {
    const [, time = ''] = /restores up to (\S+),/.exec(run('kvorum status')) ?? [];
    return Date.parse(time) > before;
  });
}

async function follow({ command, key, shown }: Step): Promise<void> {
  const compare = (printed: string): true => {
    expect(mask(printed), `${command}\n${printed}`).toBe(mask(shown));
    return true;
  };
  if (key !== undefined || command === 'npx kvorum up') {
    const start = key === undefined ? 0 : up.output.length;
    if (key !== undefined) up.press(key);
    await waitFor(command, () => compare(up.output.slice(start)));
  } else if (command === 'npx kvorum status') {
    // A follower or the backup may still be catching up.
    await waitFor(command, () => compare(run(command)));
  } else {
    await waitLikeReader(command);
    compare(run(command));
  }
}

test('each step of the tutorial prints what the page shows', async () => {
  const steps = stepsOf(withOurPorts(page));
  expect(steps).toHaveLength(page.match(/^\$ |^```text/gm)?.length ?? -1);
  for (const step of steps) await follow(step);
  expect(await up.exitCode).toBe(0);
});

test('a wrong output or exit code is detected', async () => {
  await expect(follow({ command: 'echo 9', shown: '8\n' })).rejects.toThrow('echo 9');
  await expect(follow({ command: 'false', shown: '' })).rejects.toThrow('false');
});

test.each([
  ['"credits":4', '"credits":7'],
  ['tolerates 0', 'tolerates 1'],
  ['unreachable', 'ok'],
  ['4 entries', '3 entries'],
])('the mask does not hide a change of %s to %s', (shown, wrong) => {
  expect(mask(page.replaceAll(shown, wrong))).not.toBe(mask(page));
});
