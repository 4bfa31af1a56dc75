/** Actions of the `queue` commands. Payloads are formatted like `kv` values. */
import { countOf, formatTime } from '../../base/format.ts';
import { isOrderingKey, orderingKeyRule, queueMethods } from '../../api/index.ts';
import { valueToJson } from '../../api/tagged-json/index.ts';
import { messageIdPattern } from '../../client/core/index.ts';
import { describeHeldJobs } from '../../tools/doctor/index.ts';
import type { Context } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { parseInteger } from '../input/number.ts';
import { requireConfirmation } from '../common/confirm.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import { hasHold, readHeldJobs } from '../common/held-jobs.ts';
import { formatTable } from '../common/output.ts';
import { escapeControls, valueToRaw, valueToText } from '../kv/value-display.ts';
import { readMessage } from '../kv/value-syntax.ts';
import type { MessageType } from '../kv/value-syntax.ts';

export async function sendMessage(
  { client, output, io, onSending }: Context,
  message: {
    readonly value: string;
    readonly type: MessageType;
    readonly topic: string;
    readonly delayMs: number;
    readonly deduplicationKey: string;
    readonly orderingKey?: string | undefined;
  },
): Promise<ExitCode> {
  const { value: text, type, topic, delayMs, deduplicationKey, orderingKey } = message;
  if (orderingKey !== undefined && !isOrderingKey(orderingKey))
    throw new UsageError(`--ordering-key must be ${orderingKeyRule}`);
  const payload = await readMessage(text, type, io);
  onSending('queues');
  const sent = {
    payload,
    topic,
    delayMs,
    orderingKey,
    deduplicationKey: Buffer.from(deduplicationKey),
  };
  const result = await client.queues.send(sent);
  const versionstamp = Buffer.from(result.versionstamp).toString('hex');
  if (result.isDuplicate)
    output.note(
      'dropped as a duplicate: a message with this --dedup key is queued, or was sent recently',
    );
  await output.printResult(versionstamp, {
    ok: true,
    versionstamp,
    id: `${versionstamp}0000`,
    ...(result.isDuplicate && { duplicate: true }),
  });
  return exitCodes.done;
}

/**
 * Prints and acknowledges each message, or pipes it to `command` and acknowledges it on exit code 0. When `signal`
 * aborts, stops receiving and resolves once the messages in flight are handled and reported to the cluster.
 */
export async function listenToQueue(
  { client, options, io }: Context,
  request: {
    readonly topic: string;
    readonly inFlightMax: number;
    readonly command: string | undefined;
    readonly signal: AbortSignal;
  },
): Promise<ExitCode> {
  const { topic, inFlightMax, command, signal } = request;
  let running = 0;
  signal.addEventListener('abort', () => {
    if (running === 0 || options.quiet) return;
    const what = countOf(running, 'running command');
    io.writeError(
      `waiting for ${what}; interrupt again to terminate ${running === 1 ? 'it' : 'them'}\n`,
    );
  });
  await client.queues.listen({
    topic,
    inFlightMax,
    signal,
    handle: async ({ payload, ...message }) => {
      const value = { encoding: 'v8', bytes: payload } as const;
      if (command !== undefined) {
        const environment = {
          KVORUM_MESSAGE_ID: message.id,
          KVORUM_ATTEMPT: `${message.attempt}`,
          ...(message.tickMs !== undefined && {
            KVORUM_TICK: new Date(message.tickMs).toISOString(),
          }),
          // A variable cannot hold a zero byte.
          ...(message.orderingKey !== undefined && {
            KVORUM_ORDERING_KEY: message.orderingKey.replaceAll('\0', '\uFFFD'),
          }),
        };
        running += 1;
        const exitCode = await io.runShell(command, { input: valueToRaw(value), environment });
        running -= 1;
        if (exitCode !== 0 && !options.quiet) {
          io.writeError(
            `message ${message.id}, attempt ${message.attempt}: exit code ${exitCode}\n`,
          );
        }
        return exitCode === 0 ? 'done' : { error: `exit code ${exitCode}` };
      }
      const line =
        options.format === 'raw'
          ? valueToRaw(value)
          : options.format === 'table'
            ? `${valueToText(value)}\n`
            : `${JSON.stringify({ ...message, value: valueToJson(value) })}\n`;
      await io.writeOut(line);
      return 'done';
    },
  });
  return exitCodes.interrupted;
}

export async function peekAtQueue(
  { client, output, options }: Context,
  { topic, limit }: { readonly topic: string; readonly limit: number },
): Promise<ExitCode> {
  const messages = await client.queues.peek(topic, limit);
  const rows = messages.map(({ id, attempt, dueMs, state, orderingKey, payload }) => [
    id,
    `${attempt}`,
    formatTime(dueMs),
    state,
    quote(orderingKey),
    valueToText({ encoding: 'v8', bytes: payload }),
  ]);
  await output.printResult(
    formatSparseTable(
      {
        header: ['ID', 'ATTEMPT', 'DUE', 'STATE', 'ORDERING KEY', 'VALUE'],
        optional: ['ORDERING KEY'],
      },
      rows,
      options,
    ),
    messages.map(({ payload, ...message }) => ({
      ...message,
      value: valueToJson({ encoding: 'v8', bytes: payload }),
    })),
  );
  if (options.format === 'table') {
    const [first] = messages;
    const hasConsumer = first ? first.hasConsumer : await client.queues.hasConsumer(topic);
    output.note(`consumer: ${describeConsumer(hasConsumer)}`);
  }
  return exitCodes.done;
}

function quote(text = ''): string {
  return text === '' ? '–' : escapeControls(JSON.stringify(text));
}

function describeConsumer(hasConsumer: boolean | null | undefined): string {
  if (hasConsumer === true) return 'connected';
  return hasConsumer === false ? 'none' : 'unknown';
}

/** Like `formatTable`, but leaves out each of the `optional` columns that is empty in all rows. */
function formatSparseTable(
  { header, optional }: Readonly<Record<'header' | 'optional', readonly string[]>>,
  rows: readonly (readonly string[])[],
  options: Context['options'],
): string {
  const isShown = header.map(
    (name, at) => !optional.includes(name) || rows.some((row) => row[at] !== '–'),
  );
  const select = (row: readonly string[]): string[] => row.filter((_, at) => isShown[at] === true);
  return formatTable(select(header), rows.map(select), options);
}

export async function showLength({ client, output }: Context, topic: string): Promise<ExitCode> {
  const length = await client.queues.length(topic);
  await output.printResult(`${length}`, { length });
  return exitCodes.done;
}

export async function cancelMessage(
  { client, output, onSending }: Context,
  { topic, id }: { readonly topic: string; readonly id: string },
): Promise<ExitCode> {
  if (!messageIdPattern.test(id)) {
    throw new UsageError(`${JSON.stringify(id)} is not a message id; see kvorum queue peek`);
  }
  onSending('queues');
  if (!(await client.queues.cancel(topic, id))) {
    throw new CommandError(`there is no message ${id} in ${describeQueue(topic)}`, {
      exitCode: exitCodes.notFound,
      code: 'NOT_FOUND',
    });
  }
  await output.printResult('cancelled', { ok: true });
  return exitCodes.done;
}

export async function purgeQueue(
  { client, output, io, onSending }: Context,
  {
    topic,
    dryRun = false,
    yes = false,
  }: { readonly topic: string; readonly dryRun?: boolean; readonly yes?: boolean },
): Promise<ExitCode> {
  const length = await client.queues.length(topic);
  const preview = `permanently delete all messages in ${describeQueue(topic)} (now ${length})`;
  if (dryRun) {
    await output.printResult(`would ${preview}`, { dryRun: true, preview, count: length });
    return exitCodes.done;
  }
  if (!yes) await requireConfirmation(io, { preview, effect: 'permanently deletes messages' });
  onSending('queues');
  const count = await client.queues.purge(topic);
  await output.printResult(`removed: ${count}`, { ok: true, count });
  return exitCodes.done;
}

export async function releaseQueues(
  { client, output, onSending }: Context,
  { dryRun = false }: { readonly dryRun?: boolean },
): Promise<ExitCode> {
  const jobs = await readHeldJobs(client);
  const held = describeHeldJobs(jobs) || 'the copy';
  const wasHeld = await hasHold(client);
  if (wasHeld && !dryRun) {
    onSending('queues');
    await client.call(queueMethods.Release, {});
  }
  const done = `${dryRun ? 'would release' : 'released'} ${held}`;
  await output.printResult(wasHeld ? done : 'no jobs are held back', {
    ...(dryRun ? { dryRun } : { ok: true }),
    ...jobs,
  });
  return exitCodes.done;
}

function describeQueue(topic: string): string {
  return topic === '' ? 'the unnamed queue' : `the queue ${topic}`;
}

export async function showQueues({ client, output, options }: Context): Promise<ExitCode> {
  const queues = await client.queues.stats();
  const rows = queues.map(
    ({ topic, messages, firstDueMs, deadLetters, hasConsumer, held, isHeldBack }) => [
      topic === '' ? '(no name)' : topic,
      `${messages}`,
      firstDueMs === undefined ? '–' : formatTime(firstDueMs),
      `${deadLetters}`,
      describeConsumer(hasConsumer),
      held > 0 ? `${held}` : '–',
      isHeldBack === true ? 'held back' : '–',
    ],
  );
  await output.printResult(
    formatSparseTable(
      {
        header: ['QUEUE', 'MESSAGES', 'FIRST DUE', 'DEAD LETTERS', 'CONSUMER', 'HELD', 'RESTORED'],
        optional: ['HELD', 'RESTORED'],
      },
      rows,
      options,
    ),
    queues.map((queue) => ({
      ...queue,
      firstDueMs: queue.firstDueMs ?? null,
      hasConsumer: queue.hasConsumer ?? null,
    })),
  );
  return exitCodes.done;
}

export async function listDeadLetters(
  { client, output, options }: Context,
  topic: string,
): Promise<ExitCode> {
  const letters = await client.queues.deadLetters(topic);
  const rows = letters.map(({ number, diedMs, attempts, tickMs, orderingKey, payload, error }) => [
    `${number}`,
    formatTime(diedMs),
    `${attempts}`,
    tickMs === undefined ? '–' : formatTime(tickMs),
    quote(orderingKey),
    valueToText({ encoding: 'v8', bytes: payload }),
    quote(error),
  ]);
  await output.printResult(
    formatSparseTable(
      {
        header: ['NUMBER', 'GIVEN UP', 'ATTEMPTS', 'TICK', 'ORDERING KEY', 'VALUE', 'ERROR'],
        optional: ['TICK', 'ORDERING KEY'],
      },
      rows,
      options,
    ),
    letters.map(({ payload, ...letter }) => ({
      ...letter,
      value: valueToJson({ encoding: 'v8', bytes: payload }),
    })),
  );
  return exitCodes.done;
}

/** Retries or purges the dead letters in `numbers`, or all of them if it is empty. */
export async function changeDeadLetters(
  { client, output, io, onSending }: Context,
  change: {
    readonly kind: 'retry' | 'purge';
    readonly topic: string;
    readonly numbers: readonly string[];
    readonly yes: boolean;
    readonly dryRun: boolean;
  },
): Promise<ExitCode> {
  const { kind, topic, yes, dryRun } = change;
  const wanted = new Set(change.numbers.map(parseNumber));
  const letters = await client.queues.deadLetters(topic);
  const chosen = letters.filter(({ number }) => wanted.size === 0 || wanted.has(number));
  const numbers = chosen.map(({ number }) => number);
  const missing = [...wanted].filter((number) => !numbers.includes(number));
  if (missing.length > 0) {
    throw new CommandError(`there is no dead letter ${missing.join(', ')} in this queue`, {
      exitCode: exitCodes.notFound,
      code: 'NOT_FOUND',
    });
  }
  const what = numbers.length === 1 ? 'one dead letter' : `${numbers.length} dead letters`;
  const preview = kind === 'retry' ? `enqueue ${what} again` : `permanently delete ${what}`;
  if (dryRun) {
    await output.printResult(`would ${preview}`, { dryRun: true, preview, numbers });
    return exitCodes.done;
  }
  if (kind === 'purge' && !yes && numbers.length > 0) {
    await requireConfirmation(io, { preview, effect: 'permanently deletes messages' });
  }
  onSending('queues');
  const ids = chosen.map(({ id }) => id);
  const count = await client.queues.changeDeadLetters(kind, topic, numbers, ids);
  if (kind === 'retry' && count < numbers.length)
    output.note(
      `not enqueued: ${numbers.length - count}; a schedule with --skip-if-queued has one message at a time, so retry later`,
    );
  await output.printResult(`${kind === 'retry' ? 'enqueued again' : 'removed'}: ${count}`, {
    ok: true,
    count,
  });
  return exitCodes.done;
}

function parseNumber(text: string): number {
  const parsed = parseInteger(text, { min: 1 });
  if ('value' in parsed) return parsed.value;
  throw new UsageError(`${text} is not a dead letter number; see kvorum queue dlq list`);
}
