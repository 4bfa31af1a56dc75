/** Completes a command line from commander's own tree of commands, options and arguments. */
import type { Command, Option } from 'commander';
import { pathOf } from '../common/hints.ts';
import type { NameKind } from './names.ts';

type Candidate = { readonly word: string; readonly description: string };
type Candidates = readonly Candidate[] | 'files' | 'directories' | NameKind;

const databaseValue =
  /^(?:--db|db (?:quota|move|replace|drop) name|db replace --with|backup restore --replace)$/;
const memberValue = /^cluster \S+ (?:member|dead|new|--replaces)$/;
/** The flags that choose the cluster to ask for names. */
const connectionFlags = new Set(['--endpoint', '--token-file', '--tls-ca']);

/**
 * `words` are the arguments up to the cursor; the last may be empty. The first line of the result is `files`,
 * `directories` or `words`, and each further line a word, a tab and its description. The shell filters them by what is
 * typed. For `--flag=value` they are the values alone.
 */
export async function listCandidates(
  program: Command,
  words: readonly string[],
  listNames: (kind: NameKind, typed: string) => Promise<readonly string[]>,
): Promise<string> {
  const current = words.at(-1) ?? '';
  let found = findCandidates(program, words.slice(0, -1), current);
  if (found === 'files' || found === 'directories') return `${found}\n`;
  if (typeof found === 'string') {
    const names = await listNames(found, current.replace(/^--[^=]*=/, ''));
    // The shell inserts a name without quotes.
    found = plain(names.filter((name) => /^[\w.-]+$/.test(name)));
  } else if (words.length === 2 && words[0] === 'help' && !current.startsWith('-')) {
    const { listTopics } = await import('../manual/topics.ts');
    found = [...found, ...plain(listTopics())];
  }
  return `words\n${found.map(({ word, description }) => `${word}\t${description}\n`).join('')}`;
}

function findCandidates(program: Command, before: readonly string[], current: string): Candidates {
  let command = program;
  /** The option whose value comes next. */
  let pending: Option | undefined;
  let operands = 0;
  let takesOptions = true;
  for (const word of before) {
    const isOption: boolean = takesOptions && /^-./.test(word);
    if (pending !== undefined && (pending.required || !isOption)) {
      noteConnection(program, pending, word);
      pending = undefined;
    } else if (isOption) {
      takesOptions = word !== '--';
      pending = findValueOption(command, word);
      const [, flag = '', value = ''] = /^([^=]*)=(.*)$/s.exec(word) ?? [];
      noteConnection(program, findValueOption(command, flag), value);
    } else if (command !== program || word !== 'help') {
      const child = command.commands.find((each) => each.name() === word);
      if (child === undefined) operands += 1;
      else command = child;
    }
  }
  const isOption = takesOptions && current.startsWith('-');
  if (pending !== undefined && (pending.required || !isOption))
    return valuesOfOption(command, pending);
  if (!isOption) return operandsOf(command, operands);
  if (current.includes('='))
    return valuesOfOption(command, findValueOption(command, current.replace(/=.*/s, '')));
  return optionsOf(command).flatMap(({ long, description }) =>
    long === undefined ? [] : [{ word: long, description }],
  );
}

function noteConnection(program: Command, option: Option | undefined, value: string): void {
  if (option !== undefined && connectionFlags.has(option.long ?? ''))
    program.setOptionValue(option.attributeName(), value);
}

/** `name` is that of an argument, or a flag. */
function nameKindOf(command: Command, name = ''): NameKind | undefined {
  const place = name === '--db' ? name : `${pathOf(command)} ${name}`;
  if (databaseValue.test(place)) return 'databases';
  return memberValue.test(place) ? 'members' : undefined;
}

/** Includes the global options, once each. */
function optionsOf(command: Command): readonly Option[] {
  const own = command.createHelp().visibleOptions(command);
  const inherited = command.parent === null ? [] : optionsOf(command.parent);
  return [...own, ...inherited.filter(({ long }) => own.every((option) => option.long !== long))];
}

function findValueOption(command: Command, flag: string): Option | undefined {
  return optionsOf(command).find(
    ({ long, short, required, optional }) =>
      (long === flag || short === flag) && (required || optional),
  );
}

function valuesOfOption(command: Command, option: Option | undefined): Candidates {
  return (
    nameKindOf(command, option?.long) ??
    valuesOf(/[<[](.*)[>\]]/.exec(option?.flags ?? '')?.[1] ?? '', option?.argChoices)
  );
}

function operandsOf(command: Command, position: number): Candidates {
  if (command.commands.length > 0) {
    const children = position === 0 ? command.createHelp().visibleCommands(command) : [];
    return children.map((child) => ({ word: child.name(), description: child.description() }));
  }
  const argument = command.registeredArguments[position];
  return (
    nameKindOf(command, argument?.name()) ?? valuesOf(argument?.name() ?? '', argument?.argChoices)
  );
}

/** `placeholder` is the value's name in the help, such as `file` or `true|false`. */
function valuesOf(placeholder: string, choices: readonly string[] | undefined): Candidates {
  if (placeholder === 'file') return 'files';
  if (placeholder === 'dir' || placeholder === 'directory') return 'directories';
  return plain(choices ?? (placeholder.includes('|') ? placeholder.split('|') : []));
}

function plain(words: readonly string[]): readonly Candidate[] {
  return words.map((word) => ({ word, description: '' }));
}
