/**
 * Follows the tutorial, and compares each output with the page. A `console` block has commands after `$ `, each with its
 * output. A block fenced `text key=k` is what `up` prints after that key. A `js` block begins with its file name.
 */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { expect } from 'vitest';
import { root } from '../../system/clients/client-process.ts';
import { waitFor } from '../wait-for.ts';

type Step = { readonly command: string; readonly key?: string; readonly shown: string };

export type Reader = {
  readonly basePort: number;
  /** The first terminal. */
  readonly up: { readonly output: string; press(key: string): void };
  /** Runs a command in the second terminal. `output` has both streams. */
  readonly run: (command: string) => { readonly status: number | null; readonly output: string };
};

export const page = readFileSync(join(root, 'docs/guide/tutorial.md'), 'utf8');
const pageBasePort = 4512;
const noteTime = 'node -p "new Date()"';

function stepsOf(text: string): readonly Step[] {
  return [...text.matchAll(/^```(?:console|text key=(\w))\n(.*?)^```$/gms)].flatMap(
    ([, key, block = '']): Step[] => {
      if (key !== undefined) return [{ command: `press ${key}`, key, shown: block }];
      const commands = block.matchAll(/^\$ (.*)\n((?:(?!\$ ).*\n)*)/gm);
      return [...commands].map(([, command = '', shown = '']) => ({ command, shown }));
    },
  );
}

/** Hides what differs from run to run. Any node may lead, so the rows of the nodes are sorted by role. */
export function mask(output: string): string {
  return stripVTControlCharacters(output)
    .replaceAll(/ +export KVORUM_ENDPOINT=.*\n| --endpoint (?:".*"|\S+$)/gm, '') // printed only for other ports than the page's
    .replaceAll(/(?<=TOKEN=|secret=|^cluster |term |commit (?=\d))\S+/gm, '<id>')
    .replaceAll(/\b[\da-f]{20}\b/g, '<versionstamp>')
    .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, '<time>')
    .replaceAll(/[\d.]+ (?:m?s|[KM]iB)\b/g, '<amount>')
    .replaceAll(/(?<= to )\/.+(?=\/kvorum-data)/g, '<folder>')
    .replaceAll(/(?<=^n\d .*:)\d+$/gm, '<port>')
    .replaceAll(/\bn[123]\b/g, '<node>')
    .replaceAll('disk slow', 'ok')
    .replaceAll(/^(?:building|read|sent): .*\n/gm, '') // progress, on a slow machine
    .replaceAll(/ +/g, ' ')
    .replaceAll(/(?:^<node> .*\n)+/gm, (rows) => rows.split(/^/m).toSorted().join(''));
}

function withPorts(text: string, basePort: number): string {
  const move = (port: string): string => `${Number(port) - pageBasePort + basePort}`;
  return text.replaceAll(/(?<=127\.0\.0\.1:)\d+/g, move);
}

export function endpointsAt(basePort: number): string {
  return withPorts('127.0.0.1:4513,127.0.0.1:4523,127.0.0.1:4533', basePort);
}

/** Writes the page's programs, and lets them import the package. */
export function prepareDirectory(directory: string, basePort: number): void {
  mkdirSync(join(directory, 'node_modules'));
  symlinkSync(root, join(directory, 'node_modules/kvorum'));
  for (const [, name = '', source = ''] of page.matchAll(/^```js\n\/\/ (\S+)\n(.*?)^```$/gms))
    writeFileSync(join(directory, name), withPorts(source, basePort));
}

function outputOf(reader: Reader, command: string): string {
  const { status, output } = reader.run(command);
  expect(status, `${command}\n${output}`).toBe(output.startsWith('error: ') ? 1 : 0);
  return output;
}

/** Returns the output. */
export async function follow(reader: Reader, { command, key, shown }: Step): Promise<string> {
  const { up } = reader;
  const compare = (printed: string): string => {
    expect(mask(printed), `${command}\n${printed}`).toBe(mask(shown));
    return printed;
  };
  if (key !== undefined || command === 'npx kvorum up') {
    const start = key === undefined ? 0 : up.output.length;
    if (key !== undefined) up.press(key);
    return await waitFor(command, () => compare(up.output.slice(start)), 120_000);
  }
  if (command !== 'npx kvorum status') return compare(outputOf(reader, command));
  // A follower or the backup may still be catching up.
  return await waitFor(command, () => compare(outputOf(reader, command)), 120_000);
}

export async function followTutorial(reader: Reader): Promise<void> {
  const steps = stepsOf(withPorts(page, reader.basePort));
  expect(steps).toHaveLength(page.match(/^\$ |^```text/gm)?.length ?? -1);
  let noted = '';
  for (const step of steps) {
    const command = step.command.replace(/(?<=--at )\S+/, noted);
    // A reader takes seconds between two commands, in which the backup gets the mistake.
    if (command.includes('backup restore')) {
      await waitFor('the backup of the mistake', () => {
        const status = outputOf(reader, 'npx kvorum status');
        return (/restores up to (\S+),/.exec(status)?.[1] ?? '') > noted;
      });
    }
    const output = await follow(reader, { ...step, command });
    if (command === noteTime) noted = output.trim();
  }
}
