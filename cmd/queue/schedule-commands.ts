/** The `queue schedule` commands. */
import { Command } from 'commander';
import { formatTime } from '../../base/format.ts';
import { decodeRun, isOrderingKey, orderingKeyRule } from '../../api/index.ts';
import { valueToJson } from '../../api/tagged-json/index.ts';
import { choiceOption } from '../common/choice-option.ts';
import type { Context, Run } from '../common/context.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { formatTable } from '../common/output.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { parseChoice } from '../input/choice.ts';
import { valueOf } from '../input/parsed.ts';
import { valueToText } from '../kv/value-display.ts';
import { messageTypes, readMessage } from '../kv/value-syntax.ts';
import { listRuns, runNow } from './schedule-runs.ts';

const nameHelp = 'name of the schedule, or of a cron job';

const help = `
Quote the cron expression. It has the minute, hour, day of month, month and day of week (0 is Sunday).

Examples:
  kvorum queue schedule set report "30 6 * * MON-FRI" "{'to':'ada'}" --time-zone Europe/Berlin
  kvorum queue schedule list
  kvorum queue schedule runs report
  kvorum queue schedule run report
  kvorum queue schedule delete report`;

type SetOptions = Readonly<Record<'type' | 'topic' | 'timeZone', string>> & {
  readonly skipIfQueued?: boolean;
  readonly orderingKey?: string;
};

export function scheduleCommand(run: Run): Command {
  const list = new Command('list')
    .description('list the schedules, with their last runs and next ticks')
    .action((_: unknown, command: Command) => run(command, listSchedules));
  const runs = new Command('runs')
    .description("list a schedule's last runs and skipped ticks, newest first")
    .argument('<name>', nameHelp)
    .action((name: string, _: unknown, command: Command) =>
      run(command, (context) => listRuns(context, name)),
    );
  const now = new Command('run')
    .description("enqueue a schedule's message now; exits with 4 if the schedule would skip a tick")
    .argument('<name>', nameHelp)
    .action((name: string, _: unknown, command: Command) =>
      run(command, (context) => runNow(context, name)),
    );
  const remove = new Command('delete')
    .description('delete a schedule; the messages that it has enqueued stay')
    .argument('<name>', 'name of the schedule')
    .action((name: string, _: unknown, command: Command) =>
      run(command, (context) => deleteSchedule(context, name)),
    );
  return new Command('schedule')
    .description('enqueue a message for each tick of a cron expression')
    .addHelpText('after', help)
    .addCommand(setCommand(run))
    .addCommand(list)
    .addCommand(runs)
    .addCommand(now)
    .addCommand(remove);
}

function setCommand(run: Run): Command {
  const command = new Command('set')
    .description('create or replace a schedule; use - to read the value from standard input')
    .argument('<name>', 'name of the schedule')
    .argument('<cron>', 'cron expression, such as "30 6 * * MON-FRI"')
    .argument('<value>', 'the message, as JSON unless --type says otherwise')
    .addOption(choiceOption('--type <type>', 'type of the value', messageTypes).default('json'))
    .option('--topic <name>', 'queue name; omit it for the Deno KV queue', '')
    .option('--time-zone <name>', 'IANA time zone, such as Europe/Berlin', 'UTC')
    .option('--skip-if-queued', 'skip a tick while an earlier message is waiting or in flight')
    .option(
      '--ordering-key <key>',
      'ordering key of the messages, so that two ticks never run at once',
    )
    .addHelpText('after', help);
  return command.action(async (name: string, cron: string, value: string, raw: SetOptions) => {
    const type = valueOf('--type', parseChoice(raw.type, messageTypes));
    if (raw.orderingKey !== undefined && !isOrderingKey(raw.orderingKey))
      throw new UsageError(`--ordering-key must be ${orderingKeyRule}`);
    await run(command, async ({ client, output, io, onSending }) => {
      const payload = await readMessage(value, type, io);
      onSending('schedules');
      const nextTickMs = await client.queues.setSchedule({ name, cron, payload, ...raw });
      await output.printResult(`next tick: ${formatTime(nextTickMs)}`, { ok: true, nextTickMs });
      return exitCodes.done;
    });
  });
}

async function listSchedules({ client, output, options }: Context): Promise<ExitCode> {
  const schedules = (await client.queues.schedules({ withRuns: true })).map((schedule) => ({
    lastRun: schedule.lastRuns?.runs.map(decodeRun).find(({ outcome }) => outcome !== 'skipped'),
    ...schedule,
  }));
  const rows = schedules.map(
    ({ name, cron, timeZone, topic, nextTickMs, payload, isHeldBack, lastRun }) => [
      name,
      cron,
      timeZone,
      topic === '' ? '(no name)' : topic,
      isHeldBack === true ? 'held back' : formatTime(nextTickMs),
      lastRun?.outcome ?? '–',
      valueToText({ encoding: 'v8', bytes: payload }),
    ],
  );
  await output.printResult(
    formatTable(
      ['NAME', 'CRON', 'TIME ZONE', 'QUEUE', 'NEXT TICK', 'LAST RUN', 'VALUE'],
      rows,
      options,
    ),
    schedules.map(({ name, cron, timeZone, topic, skipIfQueued, nextTickMs, ...message }) => ({
      name,
      cron,
      timeZone,
      topic,
      skipIfQueued,
      ...(message.orderingKey !== '' && { orderingKey: message.orderingKey }),
      nextTickMs,
      ...(message.isHeldBack === true && { isHeldBack: true }),
      lastRun: message.lastRun,
      backoffSchedule: message.backoffSchedule?.intervalsMs ?? [],
      value: valueToJson({ encoding: 'v8', bytes: message.payload }),
    })),
  );
  return exitCodes.done;
}

async function deleteSchedule(
  { client, output, onSending }: Context,
  name: string,
): Promise<ExitCode> {
  onSending('schedules');
  if (!(await client.queues.deleteSchedule(name))) {
    throw new CommandError(`there is no schedule ${JSON.stringify(name)}`, {
      exitCode: exitCodes.notFound,
      code: 'NOT_FOUND',
    });
  }
  await output.printResult(`deleted ${name}`, { ok: true });
  return exitCodes.done;
}
