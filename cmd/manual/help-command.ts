/** The `help` command: prints a command's help, or a topic of the manual. */
import { Command } from 'commander';
import { suggest } from '../../base/suggest.ts';
import type { CommandIo } from '../common/command-io.ts';
import { UsageError } from '../common/errors.ts';
import { readTerminal } from '../common/global-options.ts';
import type { RawGlobalOptions } from '../common/global-options.ts';
import { pathOf } from '../common/hints.ts';
import { findCommand, findOtherSpelling } from '../common/usage-errors.ts';
import { findManual } from './directory.ts';

const helpHelp = `
A topic is a section of the runbook, the code of an error or a finding, keys, values, or a page of the manual.

Examples:
  kvorum help kv set
  kvorum help no-leader
  kvorum help UNIQUE_VIOLATION
  kvorum help topics`;

export function helpCommand(program: Command, io: CommandIo): Command {
  return new Command('help')
    .description('show help for a command, or a topic of the manual')
    .argument('[command...]', 'command name, such as kv set, or a topic')
    .addHelpText('after', helpHelp)
    .action(async (words: readonly string[]) => {
      const command = findCommand(program, words);
      if (pathOf(command) === words.join(' ')) command.outputHelp();
      else await io.writeOut(await describeTopic(program, words, io));
    });
}

async function describeTopic(
  program: Command,
  words: readonly string[],
  io: CommandIo,
): Promise<string> {
  const { listTopics, renderTopic } = await import('./topics.ts');
  // A heading may be typed with its spaces.
  const topic = words.join('-');
  if (topic === 'topics') return `${listTopics().join('\n')}\n`;
  const text = renderTopic(topic, readTerminal(program.opts<RawGlobalOptions>(), io));
  if (text !== undefined) return text;
  if (findCommand(program, words) !== program) {
    const message = `unknown command "${words.join(' ')}"; see kvorum --help`;
    throw new UsageError(findOtherSpelling(program, words) ?? message);
  }
  const hint = suggest(topic, listTopics());
  throw new UsageError(
    findOtherSpelling(program, words) ??
      `unknown command or topic "${words.join(' ')}"${hint ? `${hint} See` : '; see'} kvorum --help, kvorum help topics, or the manual in ${findManual()}`,
  );
}
