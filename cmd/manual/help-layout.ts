/** Arranges the help. Commander puts the options first, but a reader looks for an example. */
import { EventEmitter } from 'node:events';
import { join } from 'node:path';
import { Help } from 'commander';
import type { Command } from 'commander';
import type { CommandIo } from '../common/command-io.ts';
import { pathOf } from '../common/hints.ts';
import { wrap } from '../common/terminal-text.ts';
import { exitCodeHelp, firstSteps, globalFlagsHelp, manualHelp } from '../help.ts';
import { findManual } from './directory.ts';

type Io = Pick<CommandIo, 'stdoutColumns'>;

const notesByCommand = new WeakMap<Command, string>();

/** Returns the paragraphs that a command declared with `addHelpText`. */
export function notesOf(command: Command): readonly string[] {
  return (notesByCommand.get(command) ?? '')
    .split('\n\n')
    .map((paragraph) => paragraph.replace(/^\n/, '').trimEnd())
    .filter((paragraph) => paragraph !== '');
}

/** Call it once all commands are declared. */
export function arrangeHelp(command: Command, io: Io): void {
  // Commander can only append such a text, so this takes it out, for `formatCommand` to place.
  if (command instanceof EventEmitter) {
    command.emit('afterHelp', { write: (text: string) => notesByCommand.set(command, text) });
    command.removeAllListeners('afterHelp');
  }
  const arrange = command.parent === null ? arrangeOverview : arrangeCommand;
  command.configureHelp({
    formatHelp: (_, helper) => {
      const blocks = Help.prototype.formatHelp.call(helper, command, helper).trimEnd();
      return `${arrange(blocks.split('\n\n'), command, io).join('\n\n')}\n`;
    },
  });
  for (const child of command.commands) arrangeHelp(child, io);
}

function arrangeOverview(blocks: readonly string[], _: Command, io: Io): readonly string[] {
  const [usage = '', description = '', options = '', ...groups] = blocks;
  const manual = `${manualHelp}\n  ${join(findManual(), 'README.md')}`;
  return [usage, description, firstSteps, ...groups, options, refill(exitCodeHelp, io), manual];
}

function arrangeCommand(blocks: readonly string[], command: Command, io: Io): readonly string[] {
  const [usage = '', description = '', ...lists] = blocks;
  const notes = notesOf(command).filter((note) => !isExamples(note));
  return [
    usage,
    description,
    ...examplesOf(command),
    ...lists,
    ...notes.map((note) => refill(note, io)),
    globalFlagsHelp,
  ];
}

function isExamples(paragraph: string): boolean {
  return /^Examples?:\n/.test(paragraph);
}

/** A command without examples shows those of its parent that use it. */
function examplesOf(command: Command): readonly string[] {
  const own = notesOf(command).filter(isExamples);
  if (own.length > 0 || command.parent === null) return own;
  const lines = notesOf(command.parent)
    .filter(isExamples)
    .flatMap((paragraph) => paragraph.split('\n'))
    .filter((line) => `${line} `.includes(` kvorum ${pathOf(command)} `));
  return lines.length === 0 ? [] : [['Examples:', ...lines].join('\n')];
}

/** Wraps a paragraph anew if it is wider than the terminal. Indented lines are commands or tables, and stay. */
function refill(paragraph: string, { stdoutColumns }: Io): string {
  if (paragraph.split('\n').every((line) => wrap(line, stdoutColumns).length === 1))
    return paragraph;
  return paragraph.replaceAll(/^\S.*(?:\n\S.*)*/gm, (prose) =>
    wrap(prose.replaceAll('\n', ' '), stdoutColumns).join('\n'),
  );
}
