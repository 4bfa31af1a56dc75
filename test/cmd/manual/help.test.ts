import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { errorCodes } from '../../../base/error-codes.ts';
import { pathOf } from '../../../cmd/common/hints.ts';
import { render } from '../../../cmd/manual/render.ts';
import { listTopics, renderTopic } from '../../../cmd/manual/topics.ts';
import { read, rules } from '../../node/metrics/shipped-files.ts';
import { declareCommands, descendantsOf } from '../command-tree.ts';
import { FakeIo } from '../fake-io.ts';
import { runCommand } from '../run-command.ts';

const help = (line: string, io = new FakeIo()) => runCommand(['help', ...line.split(' ')], { io });
const terminal = (stdoutColumns: number) =>
  Object.assign(new FakeIo(), {
    stdoutIsTerminal: true,
    stdoutColumns,
    environment: { NO_COLOR: '1' },
  });

const doctor = join(import.meta.dirname, '../../../tools/doctor');
const doctorSource = readdirSync(doctor, { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.ts'))
  .map((path) => readFileSync(join(doctor, path), 'utf8'))
  .join('\n');

/** The topics that do not print the runbook's section with that anchor. */
async function missing(anchors: readonly string[]): Promise<string[]> {
  const result: string[] = [];
  for (const anchor of new Set(anchors)) {
    const [, title = ''] = /^#+ (.*)/.exec((await help(anchor)).stdout) ?? [];
    if (title.toLowerCase().replaceAll(' ', '-') !== anchor) result.push(anchor);
  }
  return result;
}

describe('a topic', () => {
  test('is the section of the runbook, up to the next one', async () => {
    const { code, stdout, stderr } = await help('no-leader');
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    expect(stdout.match(/^## .*/gm)).toEqual(['## No leader']);
    const [, section = ''] =
      /^## No leader\n(.*?)^## /ms.exec(read('docs/operations/runbook.md')) ?? [];
    const words = section.replaceAll(/\]\([^)]*\)|<!--.*?-->|^ *```.*/gm, '').match(/\w+/g) ?? [];
    expect(words.length).toBeGreaterThan(30);
    expect(words.filter((word) => !stdout.includes(word))).toEqual([]);
    for (const line of ['no leader', 'No-Leader', 'docs/operations/runbook.md#no-leader'])
      expect((await help(line)).stdout).toBe(stdout);
  });

  test('exists for every alert, beside the released annotation', async () => {
    const anchors = rules.map(({ annotations }) => annotations.runbook.replace(/.*#/, ''));
    expect(rules.map(({ annotations }) => annotations.help)).toEqual(
      anchors.map((anchor) => `kvorum help ${anchor}`),
    );
    expect(await missing([...anchors, 'no-such-section'])).toEqual(['no-such-section']);
  });

  test('exists for every finding of doctor, by its section and by its code', async () => {
    const anchors = (doctorSource.match(/\brunbook: [^,}\n]*/g) ?? []).flatMap(
      (field) => field.match(/(?<=')[a-z-]+(?=')/g) ?? [],
    );
    expect(new Set(anchors).size).toBeGreaterThan(40);
    expect(await missing(anchors)).toEqual([]);
    const codes = doctorSource.match(/(?<=\bcode: ')[A-Z_]+/g) ?? [];
    expect(codes.length).toBeGreaterThan(30);
    expect(codes.filter((code) => !/^##/m.test(renderTopic(code, { color: false }) ?? ''))).toEqual(
      [],
    );
  });

  test('exists for every error code, in either case', async () => {
    for (const code of [...Object.keys(errorCodes), 'USAGE', 'KEY_EXISTS', 'INTERNAL', 'STARTING'])
      expect(renderTopic(code, { color: false }) ?? '').toContain(`\`${code}\``);
    const { stdout } = await help('unique_violation');
    expect(stdout).toContain('unique index');
    expect(stdout).not.toContain('INDEX_NOT_READY');
    expect((await help('NO_LEADER')).stdout).toMatch(/`NO_LEADER`.*## No leader/s);
  });

  test.each([
    ['keys', 'users/#42'],
    ['values', '{"$bigint":"5"}'],
    ['upgrade', '# Upgrad'],
    ['reference/cli#exit-codes', 'outcome unknown'],
    ['topics', '\nno-leader\n'],
  ])('%s has %j', async (topic, text) => {
    expect((await help(topic)).stdout).toContain(text);
  });

  test('is hidden by no command, and names only topics that exist', () => {
    const topics = listTopics();
    const commands = descendantsOf(declareCommands()).map(pathOf);
    expect(topics.filter((topic) => commands.includes(topic))).toEqual([]);
    const text = topics.map((topic) => renderTopic(topic, { color: false })).join('');
    expect(text).not.toMatch(/\]\(|<!--|```/);
    const named = new Set(text.match(/(?<=\(kvorum help )[^\s)]+/g));
    expect(named.size).toBeGreaterThan(40);
    expect([...named].filter((topic) => !renderTopic(topic, { color: false }))).toEqual([]);
  });

  test.each([
    ['no-leadr', 'did you mean no-leader?'],
    ['../README', 'kvorum help topics'],
    ['upgrade#nothing', 'kvorum help topics'],
    ['(', 'kvorum help topics'],
    ['queue list', 'use kvorum queue stats'],
  ])('%s is a usage error', async (line, hint) => {
    expect(await help(line)).toEqual({
      code: 2,
      stdout: '',
      stderr: expect.stringContaining(hint),
    });
  });
});

const follow = (target: string) => `kvorum help ${target.slice(1)}`;

test('Markdown becomes text that fits the terminal, with code and commands unbroken', () => {
  const markdown = [
    '## A title\n\nWait **5 s**<!-- waitMs -->, and then\nsee [the `log`](#log).',
    '1. Start the voters that are down, and wait.\n   ```sh\n   # a comment\n\n   kvorum status --endpoint node1.example:4513\n   ```',
    '| State | Action |\n| --- | --- |\n| `a\\|b` | Start the node, and then read its log. |\n',
  ].join('\n\n');
  expect(render(markdown, { color: false, columns: 40, follow })).toBe(`## A title

Wait 5 s, and then see the \`log\`
(kvorum help log).

1. Start the voters that are down, and
   wait.

     # a comment

     kvorum status --endpoint node1.example:4513

- State: \`a|b\`
  Action: Start the node, and then
    read its log.
`);
});

describe("a command's help", () => {
  test('has its examples first, and one line for the global flags', async () => {
    for (const command of descendantsOf(declareCommands())) {
      const { stdout } = await help(pathOf(command));
      expect(stdout).not.toMatch(/\nOptions:\n.*\nExamples?:\n/s);
      expect(stdout).not.toContain('--no-color');
      expect(stdout).toMatch(/\n\nGlobal flags .*--endpoint.*\n$/);
    }
    expect((await help('kv get')).stdout).toMatch(
      /^Usage: .*\n\n.*\n\nExamples:\n {2}kvorum kv get /,
    );
  });

  test("borrows its parent's examples", async () => {
    expect((await help('queue cancel')).stdout).toMatch(
      /Examples:\n {2}kvorum queue cancel .*\n\n/,
    );
  });

  test('wraps its notes to the terminal', async () => {
    const notes = (await help('kv watch', terminal(80))).stdout.match(/^\S.*/gm) ?? [];
    expect(notes.filter((line) => line.length > 80)).toEqual([]);
    expect(notes.join(' ')).toContain('rapid changes may be merged into one update.');
  });
});

test('--help names the manual', async () => {
  const { stdout } = await runCommand(['--help']);
  expect(stdout).toContain('kvorum help no-leader');
  expect(readFileSync(stdout.trim().split('\n').at(-1)?.trim() ?? '', 'utf8')).toMatch(/^# /);
});
