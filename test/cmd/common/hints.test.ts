/** Mistypes every command and flag, and checks what the errors suggest. */
import { Command } from 'commander';
import { expect, test } from 'vitest';
import { isReadOnly, maySuggest, pathOf } from '../../../cmd/common/hints.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { declareCommands, descendantsOf } from '../command-tree.ts';
import { runCommand } from '../run-command.ts';

const program = declareCommands();
const commands = descendantsOf(program);
const leaves = commands.filter((command) => command.commands.length === 0);

/** Kept apart from the declaration, so that a wrong entry there fails here. */
const readingVerbs =
  /^(?:get|list|count|size|history|watch|watch-list|peek|runs|stats|length|verify|status|doctor|top|members|regions|safe-to-stop|export|console|sim|help|completion)$/;
const dangerousFlags =
  /^--(?:yes|force|all|delete|clear|empty|replaces?|discard-changes|revoke-others|take-copy|restart|fresh|admin|auto-heal)$/;

const typosOf = (word: string): string[] => [
  `${word}x`,
  word.slice(0, -1),
  `${word.slice(0, -1)}q`,
];

async function errorOf(line: string): Promise<string> {
  const deps = { clock: immediateClock, openClient: () => expect.unreachable('no command runs') };
  const { code, stderr } = await runCommand(line.trim().split(' '), deps);
  expect({ line, code }).toEqual({ line, code: 2 });
  return stderr;
}

const guessesIn = (error: string): string[] =>
  /did you mean (.*?)\?/i.exec(error)?.[1]?.split(/, | or /) ?? [];

test('only commands that read are declared read-only, and a new command is not', () => {
  const declared = leaves.filter(isReadOnly).map(pathOf);
  expect(declared).toEqual(leaves.filter((each) => readingVerbs.test(each.name())).map(pathOf));
  const root = declareCommands().addCommand(new Command('wipe').option('--really'));
  expect(maySuggest(root, 'wipe')).toBe(false);
  expect(maySuggest(root.commands.at(-1) ?? root, '--really')).toBe(false);
});

test('at no level does a mistyped or misplaced word suggest a command that changes data', async () => {
  const names = [...new Set(commands.map((command) => command.name()))];
  const suggested = new Set<string>();
  for (const parent of [program, ...commands].filter((each) => each.commands.length > 0)) {
    const own = parent.commands.map((child) => child.name());
    for (const word of [...own.flatMap(typosOf), ...names].filter((each) => !own.includes(each))) {
      const error = await errorOf(`${pathOf(parent)} ${word}`);
      for (const guess of guessesIn(error)) suggested.add(`${pathOf(parent)} ${guess}`.trim());
      const [, named] = /; use kvorum (.*)/.exec(error) ?? [];
      if (named !== undefined) suggested.add(named);
    }
  }
  const harmless = commands
    .filter((each) => each.commands.length > 0 || readingVerbs.test(each.name()))
    .map(pathOf);
  expect([...suggested].toSorted()).toEqual(harmless.toSorted());
});

test('no mistyped flag suggests one that confirms, forces or deletes', async () => {
  const suggested = new Set<string>();
  for (const command of leaves) {
    const required = command.options.filter(({ mandatory }) => mandatory);
    const start = [pathOf(command), ...required.map(({ long }) => `${long} a`)].join(' ');
    for (const { long } of command.options)
      for (const guess of guessesIn(await errorOf(`${start} ${long}x`))) suggested.add(guess);
  }
  expect([...suggested].filter((flag) => dangerousFlags.test(flag))).toEqual([]);
  expect([...suggested]).toEqual(expect.arrayContaining(['--dry-run', '--limit', '--log-level']));
});

test.each([
  ['queue list', "unknown command 'queue list'; use kvorum queue stats"],
  ['queue list --help', "unknown command 'queue list'; use kvorum queue stats"],
  ['backup status', "unknown command 'backup status'; use kvorum status"],
  ['restore s3://a', "unknown command 'restore'; see kvorum help backup restore"],
  ['version', "unknown command 'version'; use kvorum --version"],
  ['upgrade', "unknown command 'upgrade'; use kvorum help upgrade"],
  ['kv del a', "unknown command 'kv del'; see kvorum help kv delete"],
  ['kv det a', "unknown command 'det'; did you mean get? See kvorum kv --help"],
  ['kv sett a 1', "unknown command 'sett'; see kvorum kv --help"],
  ['db drop shop --yess', "unknown option '--yess'; see kvorum db drop --help"],
  [
    'db drop shop --jsno',
    "unknown option '--jsno'; did you mean --json? See kvorum db drop --help",
  ],
])('%s: %s', async (line, message) => {
  expect(await errorOf(line)).toBe(`error: ${message}\n`);
});
