/** Generates the references of the commands and settings from their help texts. `npm run docs` rewrites the pages. */
import { Help } from 'commander';
import type { Command, Option } from 'commander';
import { expect, test } from 'vitest';
import { nodeSettings } from '../../cmd/config/settings.ts';
import { notesOf } from '../../cmd/manual/help-layout.ts';
import { expectGenerated } from '../support/generated-docs.ts';
import { declareCommands, descendantsOf, nameOf } from './command-tree.ts';

const program = declareCommands();
const help = new Help();

const linkTo = (command: Command): string =>
  `[\`${nameOf(command)}\`](#${nameOf(command).replaceAll(' ', '-')})`;

/** Turns plain text into Markdown, with flags and variables as code. */
function prose(text: string): string {
  return text.replaceAll(
    /`[^`]*`|(kvorum help (?:keys|values)|kvorum \w+ --help|--output (?:json|ndjson|raw)|(?<![\w-])--[a-z][a-z\d-]*|\b[A-Z]+_[A-Z_]+)|([<*\\$])/g,
    (all, code?: string, special?: string) => {
      if (code !== undefined) return `\`${all}\``;
      return special === undefined ? all : `\\${all}`;
    },
  );
}

function tableOf(heading: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  return [heading, heading.map(() => '---'), ...rows]
    .map((row) => `| ${row.map((cell) => cell.replaceAll('|', String.raw`\|`)).join(' | ')} |`)
    .join('\n');
}

function listOf(commands: readonly Command[]): string {
  const rows = commands.map((command) => [linkTo(command), prose(command.description())]);
  return tableOf(['Command', 'What it does'], rows);
}

const rowOf = (option: Option): readonly string[] => [
  `\`${option.flags}\``,
  prose(help.optionDescription(option)) + (option.mandatory ? ' (required)' : ''),
];

const flagsOf = (options: readonly Option[]): string =>
  tableOf(['Flag', 'Meaning'], options.map(rowOf));

function optionsOf(command: Command): readonly Option[] {
  const settings = nameOf(command) === 'kvorum start' ? nodeSettings.map(({ name }) => name) : [];
  return command.options.filter((option) => !option.hidden && !settings.includes(option.name()));
}

const isSame = (a: Option, b: Option): boolean => rowOf(a).join() === rowOf(b).join();
const allOptions = descendantsOf(program).flatMap(optionsOf);
const usesOf = (option: Option): number => allOptions.filter((each) => isSame(each, option)).length;

/** Of each flag, the most common meaning, if three commands have it. */
const sharedOptions = allOptions
  .filter((option) => usesOf(option) >= 3)
  .toSorted((a, b) => a.name().localeCompare(b.name(), 'en') || usesOf(b) - usesOf(a))
  .filter((option, at, all) => option.long !== all[at - 1]?.long);
const isShared = (option: Option): boolean => sharedOptions.some((each) => isSame(each, option));

/** Leaves out the paragraphs that an earlier command has. Indented lines become code blocks. */
function formatNotes(command: Command): string {
  const all = descendantsOf(program);
  const earlier = new Set(all.slice(0, all.indexOf(command)).flatMap(notesOf));
  return notesOf(command)
    .filter((paragraph) => !earlier.has(paragraph))
    .flatMap((paragraph) =>
      `${paragraph}\n`
        .split(/((?:^ {2}.*\n)+)/m)
        .map((part, at) =>
          at % 2 === 0 ? prose(part.trim()) : `\`\`\`text\n${part.replaceAll(/^ {2}/gm, '')}\`\`\``,
        ),
    )
    .filter((part) => part !== '')
    .join('\n\n');
}

function sectionOf(command: Command): string {
  const options = optionsOf(command);
  const shared = options.filter(isShared).map(({ long }) => `\`${long}\``);
  const subcommands = command.commands.map(
    (child) => `[\`${child.name()}\`](#${nameOf(child).replaceAll(' ', '-')})`,
  );
  return [
    `${command.parent === program ? '##' : '###'} ${nameOf(command)}`,
    `${prose(command.description()).replace(/^./, (first) => first.toUpperCase())}.`,
    command.registeredArguments.length > 0
      ? `\`\`\`text\n${help.commandUsage(command)}\n\`\`\``
      : '',
    subcommands.length > 0 ? `Commands: ${subcommands.join(', ')}.` : '',
    tableOf(
      ['Argument', 'Meaning'],
      command.registeredArguments.map((one) => [
        `\`${one.name()}\``,
        prose(help.argumentDescription(one)),
      ]),
    ),
    nameOf(command) === 'kvorum start'
      ? 'Every [node setting](settings.md) is a flag of this command. The other flags are:'
      : '',
    flagsOf(options.filter((option) => !isShared(option))),
    shared.length > 0 ? `[Shared flags](#shared-flags): ${shared.join(', ')}.` : '',
    formatNotes(command),
  ]
    .filter((part) => part !== '')
    .join('\n\n');
}

test('every command, argument and flag has a description', () => {
  for (const command of descendantsOf(program)) {
    expect(command.description(), `${nameOf(command)}: description`).not.toBe('');
    for (const one of [...command.registeredArguments, ...help.visibleOptions(command)])
      expect(one.description, `${nameOf(command)}: ${one.name()}`).not.toBe('');
  }
});

test('docs/reference/commands.md has every command and flag', async () => {
  const tasks = [...new Set(program.commands.map((command) => command.helpGroup()))];
  await expectGenerated('docs/reference/commands.md', {
    overview: tasks
      .map(
        (task) =>
          `**${task}**\n\n${listOf(program.commands.filter((one) => one.helpGroup() === task))}`,
      )
      .join('\n\n'),
    flags: flagsOf(program.options),
    sharedFlags: flagsOf(sharedOptions),
    commands: descendantsOf(program).map(sectionOf).join('\n\n'),
  });
});

test('docs/reference/settings.md has every setting', async () => {
  const rows = nodeSettings.map(({ name, argument, description, choices }) => {
    const [, meaning = description, fallback = ''] =
      /^(.+) \(default: (.+)\)$/.exec(description) ?? [];
    const values = (choices ?? [argument]).map((value) => `\`${value}\``).join(', ');
    return [`\`${name}\``, values, prose(meaning), prose(fallback)];
  });
  expect(rows.flat().filter((cell) => cell.includes('(default'))).toEqual([]);
  await expectGenerated('docs/reference/settings.md', {
    settings: tableOf(['Setting', 'Value', 'Meaning', 'Default'], rows),
  });
});
