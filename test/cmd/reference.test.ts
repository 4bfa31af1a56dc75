/** Generates the references of the commands and settings from their help texts. `npm run docs` rewrites the pages. */
import { Help } from 'commander';
import type { Argument, Command, Option } from 'commander';
import { expect, test } from 'vitest';
import { nodeSettings } from '../../cmd/config/settings.ts';
import { notesOf } from '../../cmd/manual/help-layout.ts';
import { expectGenerated } from '../support/generated-docs.ts';
import { declareCommands, descendantsOf, nameOf } from './command-tree.ts';

const program = declareCommands();
const help = new Help();

const linkTo = (command: Command): string =>
  `[\`${command.name()}\`](#${nameOf(command).replaceAll(' ', '-')})`;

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

/** The commands whose notes a page of the manual has in more detail. The reference links to that page instead. */
const guides: Readonly<Record<string, string>> = {
  connect: '../guide/deno.md#connect-a-program',
  console: '../guide/console.md',
  kv: 'cli.md#keys',
  'kv history': '../operations/undo.md#find-the-time',
  'kv size': '../operations/disk-space.md#find-what-fills-the-disk',
  'queue dlq': '../guide/queues.md#retry-a-job-and-see-its-failures',
  'queue schedule': '../guide/schedules.md',
  'db move': '../operations/groups.md#moves',
  'db replace': '../operations/backup.md#replace-a-database',
  doctor: '../operations/runbook.md#findings',
  compact: '../operations/disk-space.md#get-space-back',
  chaos: '../internals/testing.md#chaos',
  'token create': '../operations/security.md#tokens',
  'kv watch': '../guide/watch-queues.md',
  import: '../operations/import-export.md',
  export: '../operations/import-export.md#formats',
  undo: '../operations/undo.md',
  top: '../operations/monitoring.md#find-the-busy-keys',
  'db quota': '../operations/tenants.md#quotas',
  token: '../operations/security.md#tokens',
  'token reset-admin': '../operations/security.md#reset-the-admin-token',
  issuer: '../guide/sign-in.md',
  setup: '../operations/server.md',
  init: '../operations/deploy.md#three-hosts',
  cert: '../operations/deploy.md#renew-the-certificates',
  'backup save': '../operations/backup.md#save-a-backup',
  'backup start': '../operations/backup.md#continuous-backup',
  'backup restore': '../operations/backup.md#restore',
  'cluster safe-to-stop': '../operations/health.md#is-it-safe-to-stop-a-node',
  'cluster read-leases': '../operations/regions.md#read-leases',
  'cluster recover': '../operations/recover.md#a-lost-majority',
};

const guideOf = (command: Command): string | undefined =>
  guides[nameOf(command).replace('kvorum ', '')];
const isExamples = (paragraph: string): boolean => /^Examples?:\n/.test(paragraph);

/** Of a paragraph of examples, keeps the first example that is more than the command's name. */
function shortenExamples(paragraph: string, command: Command): string {
  if (!isExamples(paragraph)) return paragraph;
  const lines = paragraph.split('\n').slice(1);
  const example = lines.map((line) => line.trim()).find((line) => line !== nameOf(command));
  return example === undefined ? '' : `Example: \`${example}\``;
}

/** Leaves out the paragraphs that an earlier command has. Indented lines become code blocks. */
function formatNotes(command: Command): string {
  const all = descendantsOf(program);
  const earlier = new Set(all.slice(0, all.indexOf(command)).flatMap(notesOf));
  return notesOf(command)
    .filter((paragraph) => !earlier.has(paragraph))
    .filter((paragraph) => guideOf(command) === undefined || isExamples(paragraph))
    .map((paragraph) => shortenExamples(paragraph, command))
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

function rowOfArgument(argument: Argument): readonly string[] {
  const name = argument.name() + (argument.variadic ? '...' : '');
  return [
    argument.required ? `\`<${name}>\`` : `\`[${name}]\``,
    prose(help.argumentDescription(argument)),
  ];
}

function sectionOf(command: Command): string {
  const options = optionsOf(command);
  const shared = options.filter(isShared).map(({ long }) => `\`${long}\``);
  return [
    `${command.parent === program ? '##' : '###'} ${nameOf(command)}`,
    `${prose(command.description()).replace(/^./, (first) => first.toUpperCase())}.`,
    nameOf(command) === 'kvorum start'
      ? 'Every [node setting](settings.md) is a flag of this command. The other flags are:'
      : '',
    tableOf(
      ['Argument', 'Meaning'],
      [
        ...command.registeredArguments.map(rowOfArgument),
        ...options.filter((option) => !isShared(option)).map(rowOf),
      ],
    ),
    shared.length > 0 ? `Shared flags: ${shared.join(', ')}.` : '',
    formatNotes(command),
    guideOf(command) === undefined ? '' : `See [the details](${guideOf(command)}).`,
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
    overview: tableOf(
      ['Task', 'Commands'],
      tasks.map((task) => [
        task.replace(/:$/, ''),
        program.commands
          .filter((one) => one.helpGroup() === task)
          .map(linkTo)
          .join(', '),
      ]),
    ),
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
