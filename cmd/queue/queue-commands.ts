/** Declares the `queue` commands. Their actions are in `queue.ts`. */
import { Command } from 'commander';
import type { Run } from '../common/context.ts';
import { deadLetterHelp, listenHelp, queueHelp, sendHelp } from '../help.ts';
import { exitCodes } from '../exit-codes.ts';
import { parseChoice } from '../input/choice.ts';
import { parseDuration } from '../input/duration.ts';
import { parseInteger } from '../input/number.ts';
import { valueOf } from '../input/parsed.ts';
import { choiceOption } from '../common/choice-option.ts';
import {
  cancelMessage,
  changeDeadLetters,
  listDeadLetters,
  listenToQueue,
  peekAtQueue,
  purgeQueue,
  releaseQueues,
  sendMessage,
  showLength,
  showQueues,
} from './queue.ts';
import { messageTypes } from '../kv/value-syntax.ts';
import { scheduleCommand } from './schedule-commands.ts';

type TopicOption = { readonly topic: string };

function topicCommand(name: string, description: string): Command {
  return new Command(name)
    .description(description)
    .option('--topic <name>', 'queue name; omit it for the Deno KV queue', '');
}

export function queueCommand(run: Run): Command {
  const queue = new Command('queue')
    .description('send, receive, inspect and delete queue messages')
    .addHelpText('after', queueHelp);
  for (const command of [sendCommand(run), listenCommand(run), peekCommand(run)]) {
    queue.addCommand(command);
  }
  queue.addCommand(
    new Command('stats')
      .description('show message and dead letter counts per queue')
      .action((_: unknown, command: Command) => run(command, showQueues)),
  );
  queue.addCommand(
    topicCommand('length', 'count the messages that are due, delayed or in flight').action(
      ({ topic }: TopicOption, command: Command) =>
        run(command, (context) => showLength(context, topic)),
    ),
  );
  queue.addCommand(
    topicCommand('cancel', 'delete one message')
      .argument('<id>', 'as printed by send or peek')
      .action((id: string, { topic }: TopicOption, command: Command) =>
        run(command, (context) => cancelMessage(context, { topic, id: id.trim() })),
      ),
  );
  queue.addCommand(
    topicCommand('purge', 'delete all messages of a queue, but not its dead letters')
      .option('--dry-run', 'show what would happen without doing it')
      .option('--yes', 'skip the confirmation prompt')
      .action((raw: Parameters<typeof purgeQueue>[1], command: Command) =>
        run(command, (context) => purgeQueue(context, raw)),
      ),
  );
  queue.addCommand(
    new Command('release')
      .description('let a restored copy run the messages and schedules that it holds back')
      .option('--dry-run', 'show what would happen without doing it')
      .action((raw: Parameters<typeof releaseQueues>[1], command: Command) =>
        run(command, (context) => releaseQueues(context, raw)),
      ),
  );
  queue.addCommand(deadLetterCommand(run));
  queue.addCommand(scheduleCommand(run));
  return queue;
}

function sendCommand(run: Run): Command {
  return topicCommand('send', 'enqueue a message; use - to read the value from standard input')
    .argument('<value>', 'the message, as JSON unless --type says otherwise')
    .addOption(choiceOption('--type <type>', 'type of the value', messageTypes).default('json'))
    .option('--delay <duration>', 'delay delivery by this duration, such as 30s or 2h', '0')
    .option(
      '--dedup <key>',
      'skip the message if one with this key is queued or was queued recently',
      '',
    )
    .option('--ordering-key <key>', 'deliver messages with this key one at a time, in order')
    .addHelpText('after', sendHelp)
    .action(
      async (
        value: string,
        raw: TopicOption &
          Readonly<Record<'type' | 'delay' | 'dedup', string>> & { readonly orderingKey?: string },
        command: Command,
      ) => {
        const type = valueOf('--type', parseChoice(raw.type, messageTypes));
        const delayMs = valueOf('--delay', parseDuration(raw.delay));
        const { topic, dedup: deduplicationKey, orderingKey } = raw;
        const message = { value, type, topic, delayMs, deduplicationKey, orderingKey };
        await run(command, (context) => sendMessage(context, message));
      },
    );
}

function listenCommand(run: Run): Command {
  return topicCommand('listen', 'print and acknowledge messages as they arrive, one per line')
    .option(
      '--exec <command>',
      'run this command for each message instead, with the value on its standard input',
    )
    .option(
      '--max-in-flight <count>',
      'maximum number of messages processed at once, 1 to 1000',
      '10',
    )
    .addHelpText('after', listenHelp)
    .action(
      async (
        raw: TopicOption & { readonly exec?: string; readonly maxInFlight: string },
        command: Command,
      ) => {
        const end = new AbortController();
        const inFlightMax = valueOf(
          '--max-in-flight',
          parseInteger(raw.maxInFlight, { min: 1, max: 1000 }),
        );
        const { topic } = raw;
        const request = { topic, inFlightMax, command: raw.exec, signal: end.signal };
        const onInterrupt = (): number | undefined => {
          if (end.signal.aborted) return exitCodes.interrupted;
          end.abort();
          return undefined;
        };
        await run(command, (context) => listenToQueue(context, request), {
          onInterrupt,
        });
      },
    );
}

function peekCommand(run: Run): Command {
  return topicCommand('peek', 'show messages and their states without consuming them')
    .option('--limit <count>', 'maximum number of messages', '100')
    .action(
      async ({ topic, limit }: TopicOption & { readonly limit: string }, command: Command) => {
        const count = parseInteger(limit, { min: 1, max: 2 ** 32 - 1 });
        const request = { topic, limit: valueOf('--limit', count) };
        await run(command, (context) => peekAtQueue(context, request));
      },
    );
}

function deadLetterCommand(run: Run): Command {
  const deadLetters = new Command('dlq')
    .description('list, retry or purge dead letters (messages that ran out of retries)')
    .addHelpText('after', deadLetterHelp);
  deadLetters.addCommand(
    topicCommand('list', 'list dead letters, oldest first').action(
      async ({ topic }: TopicOption, command: Command) => {
        await run(command, (context) => listDeadLetters(context, topic));
      },
    ),
  );
  const changes = {
    retry: 'enqueue dead letters again',
    purge: 'permanently delete dead letters',
  } as const;
  for (const kind of ['retry', 'purge'] as const) {
    deadLetters.addCommand(
      topicCommand(kind, changes[kind])
        .argument('[number...]', 'dead letter numbers, as shown by dlq list (default: all)')
        .option('--dry-run', 'show what would happen without doing it')
        .option('--yes', 'skip the confirmation prompt')
        .action(
          async (
            numbers: readonly string[],
            raw: TopicOption & { readonly dryRun?: boolean; readonly yes?: boolean },
            command: Command,
          ) => {
            const { topic, dryRun = false, yes = false } = raw;
            const change = { kind, topic, numbers, dryRun, yes };
            await run(command, (context) => changeDeadLetters(context, change));
          },
        ),
    );
  }
  return deadLetters;
}
