/** Generates the references of the commands and settings from their help texts. `npm run docs` rewrites the pages. */
import { Help } from 'commander';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { nodeSettings } from '../../cmd/config/settings.ts';
import { expectGenerated } from '../support/generated-docs.ts';
import { declareCommands, descendantsOf, nameOf } from './command-tree.ts';

const program = declareCommands();
const help = new Help();

const linkTo = (command: Command): string =>
  `[\`${nameOf(command)}\`](#${nameOf(command).replaceAll(' ', '-')})`;

/** Turns plain text into Markdown, with flags and variables as code. */
function prose(text: string): string {
  return text.replaceAll(
    /`[^`]*`|(kvorum \w+ --help|--output (?:json|ndjson|raw)|(?<![\w-])--[a-z][a-z\d-]*|\b[A-Z]+_[A-Z_]+)|([<*\\$])/g,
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

function flagsOf(command: Command, omitted: readonly string[] = []): string {
  const rows = command.options
    .filter((option) => !option.hidden && !omitted.includes(option.name()))
    .map((option) => [
      `\`${option.flags}\``,
      prose(help.optionDescription(option)) + (option.mandatory ? ' (required)' : ''),
    ]);
  return tableOf(['Flag', 'Meaning'], rows);
}

/** Returns the text that follows the options in the command's help. Its indented lines become code blocks. */
function notesOf(command: Command): string {
  let text = '';
  command.configureHelp({ formatHelp: () => '' });
  command.configureOutput({ writeOut: (chunk) => void (text += chunk) }).outputHelp();
  return text
    .split(/((?:^ {2}.*\n)+)/m)
    .map((part, at) =>
      at % 2 === 0 ? prose(part.trim()) : `\`\`\`text\n${part.replaceAll(/^ {2}/gm, '')}\`\`\``,
    )
    .filter((part) => part !== '')
    .join('\n\n');
}

function sectionOf(command: Command): string {
  const isStart = nameOf(command) === 'kvorum start';
  return [
    `${command.parent === program ? '##' : '###'} ${nameOf(command)}`,
    `${prose(command.description()).replace(/^./, (first) => first.toUpperCase())}.`,
    `\`\`\`text\n${help.commandUsage(command)}\n\`\`\``,
    listOf(command.commands),
    tableOf(
      ['Argument', 'Meaning'],
      command.registeredArguments.map((one) => [
        `\`${one.name()}\``,
        prose(help.argumentDescription(one)),
      ]),
    ),
    isStart
      ? 'Every [node setting](settings.md) is a flag of this command. The other flags are:'
      : '',
    flagsOf(command, isStart ? nodeSettings.map(({ name }) => name) : []),
    notesOf(command),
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
    flags: flagsOf(program),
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
