/** Completes a command line from commander's own tree of commands, options and arguments. */
import type { Command, Option } from 'commander';

type Candidate = { readonly word: string; readonly description: string };
type Candidates = readonly Candidate[] | 'files' | 'directories';

/**
 * `words` are the arguments up to the cursor; the last may be empty. The first line of the result is `files`,
 * `directories` or `words`, and each further line a word, a tab and its description. The shell filters them by what is
 * typed. For `--flag=value` they are the values alone.
 */
export function listCandidates(program: Command, words: readonly string[]): string {
  const found = findCandidates(program, words.slice(0, -1), words.at(-1) ?? '');
  if (typeof found === 'string') return `${found}\n`;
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
    if (pending !== undefined && (pending.required || !isOption)) pending = undefined;
    else if (isOption) {
      takesOptions = word !== '--';
      pending = findValueOption(command, word);
    } else if (command !== program || word !== 'help') {
      const child = command.commands.find((each) => each.name() === word);
      if (child === undefined) operands += 1;
      else command = child;
    }
  }
  const isOption = takesOptions && current.startsWith('-');
  if (pending !== undefined && (pending.required || !isOption)) return valuesOfOption(pending);
  if (!isOption) return operandsOf(command, operands);
  if (current.includes('='))
    return valuesOfOption(findValueOption(command, current.replace(/=.*/s, '')));
  return optionsOf(command).flatMap(({ long, description }) =>
    long === undefined ? [] : [{ word: long, description }],
  );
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

function valuesOfOption(option: Option | undefined): Candidates {
  return valuesOf(/[<[](.*)[>\]]/.exec(option?.flags ?? '')?.[1] ?? '', option?.argChoices);
}

function operandsOf(command: Command, position: number): Candidates {
  if (command.commands.length > 0) {
    const children = position === 0 ? command.createHelp().visibleCommands(command) : [];
    return children.map((child) => ({ word: child.name(), description: child.description() }));
  }
  const argument = command.registeredArguments[position];
  return valuesOf(argument?.name() ?? '', argument?.argChoices);
}

/** `placeholder` is the value's name in the help, such as `file` or `true|false`. */
function valuesOf(placeholder: string, choices: readonly string[] | undefined): Candidates {
  if (placeholder === 'file') return 'files';
  if (placeholder === 'dir' || placeholder === 'directory') return 'directories';
  const words = choices ?? (placeholder.includes('|') ? placeholder.split('|') : []);
  return words.map((word) => ({ word, description: '' }));
}
