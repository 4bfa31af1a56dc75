/** Tests the `queue` commands through the command line. */
import { serialize } from 'node:v8';
import { expect, test } from 'vitest';
import { exitCodes } from '../../../cmd/exit-codes.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';
import { runCommand } from '../run-command.ts';

const dueMs = 1_700_000_000_000;

class Run {
  readonly io = new FakeIo();
  readonly client = new FakeClient();

  constructor() {
    this.client.arriving = ['one', { two: 2 }].map((value, at) => ({
      id: `0${at}`,
      attempt: at + 1,
      payload: serialize(value),
      dueMs,
    }));
    this.client.letters = [3, 5].map((number) => ({
      number,
      id: `0${number}`,
      attempts: 6,
      payload: serialize(number),
      diedMs: dueMs,
      error: 'no\n\u001B[2J\u009B',
    }));
  }

  async program(...args: readonly string[]): Promise<number> {
    const deps = { io: this.io, clock: immediateClock, openClient: () => this.client };
    return (await runCommand(['queue', ...args], deps)).code;
  }
}

test('send enqueues a value, and shows its versionstamp', async () => {
  const run = new Run();
  const options = ['--topic', 'mail', '--delay', '2h', '--dedup', 'k'];
  expect(await run.program('send', '"x"', ...options)).toBe(exitCodes.done);
  expect(run.client.sent).toMatchObject([
    { topic: 'mail', delayMs: 7_200_000, deduplicationKey: Buffer.from('k') },
  ]);
  expect(run.io.stdout).toBe('00000000000000070000\n');
  expect(await run.program('send', '5', '--type', 'u64')).toBe(exitCodes.usage);
});

test('send takes an ordering key, unless it is empty', async () => {
  const run = new Run();
  expect(await run.program('send', '1', '--ordering-key', 'k')).toBe(exitCodes.done);
  expect(await run.program('send', '1', '--ordering-key', '')).toBe(exitCodes.usage);
  expect(run.client.sent).toMatchObject([{ orderingKey: 'k' }]);
});

test('send says when the message was dropped', async () => {
  const run = new Run();
  run.client.isDuplicate = true;
  expect(await run.program('send', '1', '--dedup', 'k', '--output', 'json')).toBe(exitCodes.done);
  expect(JSON.parse(run.io.stdout)).toMatchObject({ ok: true, duplicate: true });
  expect(run.io.stderr).toContain('dropped as a duplicate');
});

test('listen prints and acknowledges one message per line', async () => {
  const text = new Run();
  expect(await text.program('listen')).toBe(exitCodes.interrupted);
  expect(text.io.stdout).toBe('"one"\n{"two":2}\n');
  expect([...text.client.handled.values()]).toEqual([true, true]);
  const json = new Run();
  await json.program('listen', '--output', 'json');
  const lines = json.io.stdout.trim().split('\n');
  expect(lines.map((line): unknown => JSON.parse(line))).toEqual([
    { id: '00', attempt: 1, dueMs, value: 'one' },
    { id: '01', attempt: 2, dueMs, value: { two: 2 } },
  ]);
});

test('listen --exec acknowledges a message only on exit code 0', async () => {
  const run = new Run();
  run.io.exitCodes = [0, 3];
  await run.program('listen', '--exec', './deliver');
  expect(run.io.commands).toEqual(['./deliver < one', './deliver < {"two":2}']);
  expect([...run.client.handled.values()]).toEqual([true, false]);
  expect(run.io.stderr).toBe('message 01, attempt 2: exit code 3\n');
});

test('listen --exec waits for running commands on the first interrupt, but not on the second', async () => {
  for (const waitsForCommand of [true, false]) {
    const run = new Run();
    run.client.arriving.length = 1;
    let end: ((exitCode: number) => void) | undefined;
    let listening: Promise<number> | undefined;
    await new Promise<void>((begin) => {
      run.io.onShell = async () => {
        begin();
        return await new Promise((settle) => {
          end = settle;
        });
      };
      listening = run.program('listen', '--exec', './deliver');
    });
    run.io.interrupt();
    expect(run.io.stderr).toBe('waiting for 1 running command; interrupt again to terminate it\n');
    if (waitsForCommand) end?.(0);
    else run.io.interrupt();
    expect(await listening).toBe(exitCodes.interrupted);
    expect([...run.client.handled.values()]).toEqual(waitsForCommand ? [true] : []);
  }
});

test('peek and stats print tables', async () => {
  const run = new Run();
  await run.program('peek', '--limit', '1');
  await run.program('stats');
  expect(run.io.stdout).toBe(`ID  ATTEMPT  DUE                       STATE    VALUE
00  1        2023-11-14T22:13:20.000Z  running  "one"
QUEUE      MESSAGES  FIRST DUE                 DEAD LETTERS  CONSUMER
(no name)  2         2023-11-14T22:13:20.000Z  0             none
mail       0         –                         1             unknown
`);
  run.client.arriving = [];
  await run.program('peek');
  expect(run.io.stderr).toBe('consumer: connected\nconsumer: unknown\n');
});

test('ordering keys and ticks get a column when a message has one', async () => {
  const run = new Run();
  for (const [first] of [run.client.arriving, run.client.letters])
    Object.assign(first ?? {}, { orderingKey: 'a\u009B', tickMs: 0 });
  await run.program('peek');
  await run.program('dlq', 'list');
  expect(run.io.stdout).toContain(String.raw`running  "a\u009b"`);
  expect(run.io.stdout).toContain(String.raw`1970-01-01T00:00:00.000Z  "a\u009b"`);
});

test('dead letters can be listed and retried, and are purged only after confirmation', async () => {
  const run = new Run();
  await run.program('dlq', 'list', '--output', 'json');
  expect(JSON.parse(run.io.stdout)).toMatchObject([{ number: 3, value: 3 }, { number: 5 }]);
  expect(await run.program('dlq', 'retry', '--topic', 'mail')).toBe(exitCodes.done);
  expect(await run.program('dlq', 'purge')).toBe(exitCodes.usage);
  expect(await run.program('dlq', 'purge', '--dry-run')).toBe(exitCodes.done);
  expect(await run.program('dlq', 'purge', '4', '--yes')).toBe(exitCodes.notFound);
  expect(await run.program('dlq', 'purge', '5', '--yes')).toBe(exitCodes.done);
  const ids = run.client.letters.map(({ id }) => id);
  expect(run.client.letterChanges).toEqual([
    ['retry', 'mail', [3, 5], ids],
    ['purge', '', [5], ids.slice(1)],
  ]);
});

test("a dead letter's error cannot control the terminal", async () => {
  const run = new Run();
  await run.program('dlq', 'list');
  expect(run.io.stdout).toContain(String.raw`"no\n\u001b[2J\u009b"`);
});
