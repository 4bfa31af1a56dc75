/** `backup save`: streams a full backup from a node to its target, and starts again elsewhere if that node fails. */
import { formatBytes } from '../../base/format.ts';
import { encrypt, nameOfArchive, relayArchive } from '../../storage/backup/index.ts';
import type { ArchiveHeader, Bytes, Location } from '../../storage/backup/index.ts';
import { pause } from '../../base/clock.ts';
import { KvorumCallError } from '../../client/core/index.ts';
import { locateMember } from '../../net/index.ts';
import { exitCodes } from '../exit-codes.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import type { BackupContext } from './context.ts';
import { archiveToJson, archiveToText } from './describe.ts';
import { openTarget, readRecipients } from './inputs.ts';
import { Progress } from './progress.ts';

/** Restarts of a backup that had begun to arrive. */
const restartsMax = 3;
/** The pause after every node has failed once. */
const roundPauseMs = 250;
/** No other node would respond differently. */
const finalCodes = new Set(['UNAUTHENTICATED', 'PERMISSION_DENIED', 'DATABASE_NOT_FOUND']);

type Job = {
  readonly target: Location;
  readonly recipients: readonly string[];
  readonly progress: Progress;
};
type Saved = {
  readonly header: ArchiveHeader;
  readonly location: string;
  readonly endpoint: string;
};

export async function saveBackup(
  context: BackupContext,
  text: string,
  encryptTo: readonly string[],
): Promise<number> {
  const { io, output, options } = context;
  if (text === '-' && options.format.endsWith('json'))
    throw new UsageError('--output: standard output carries the backup; save to a file instead');
  const recipients = await readRecipients(encryptTo, io);
  const target = await openTarget(text, io, recipients.length > 0);
  const progress = new Progress('saving', context);
  const job = { target, recipients, progress };
  const { header, location, endpoint } = await saveFromAnyNode(context, job, text !== '-').finally(
    () => {
      progress.clear();
      target.store.close();
    },
  );
  const [isEncrypted, bytes] = [recipients.length > 0, progress.bytes];
  const summary = `saved ${archiveToText(header, isEncrypted)}: ${formatBytes(bytes)} from ${endpoint} to ${location}`;
  if (text === '-') output.note(summary);
  else
    await output.printResult(summary, {
      location,
      bytes,
      endpoint,
      ...archiveToJson(header, isEncrypted),
    });
  return exitCodes.done;
}

async function saveFromAnyNode(
  context: BackupContext,
  job: Job,
  canRestart: boolean,
): Promise<Saved> {
  const { clock, options, output, signal } = context;
  let deadline = clock.monotonic() + options.timeoutMs;
  let restartsLeft = canRestart ? restartsMax : 0;
  for (;;) {
    const failures: KvorumCallError[] = [];
    for (const endpoint of await rankNodes(context)) {
      try {
        return await saveFrom(endpoint, context, job);
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof KvorumCallError) || finalCodes.has(error.code)) throw error;
        if (error.code === 'SLOW_READER') throw tooSlow(error);
        failures.push(error);
        if (job.progress.bytes === 0) continue;
        if (restartsLeft === 0) throw brokenOff(error);
        restartsLeft -= 1;
        deadline = clock.monotonic() + options.timeoutMs;
        job.progress.clear();
        job.progress.bytes = 0;
        output.note(`${endpoint} failed (${error.message}); starting again`);
      }
    }
    const reported = failures.find(({ code }) => code !== 'UNREACHABLE') ?? failures[0];
    const isHopeless =
      !failures.some(({ retryable }) => retryable) || clock.monotonic() >= deadline;
    if (reported !== undefined && isHopeless) throw reported;
    await pause(clock, roundPauseMs);
  }
}

async function saveFrom(
  endpoint: string,
  { client, options, signal }: BackupContext,
  { target, recipients, progress }: Job,
): Promise<Saved> {
  // Ends the call if the target fails.
  const done = new AbortController();
  const request = { database: options.database, signal: AbortSignal.any([signal, done.signal]) };
  try {
    const source = client.streamBackup(endpoint, request);
    const { header, bytes } = await relayArchive(source, `the backup from ${endpoint}`);
    const name =
      target.kind === 'archive' ? target.name : nameOfArchive(header, recipients.length > 0);
    const counted = async function* (): Bytes {
      for await (const chunk of encrypt(bytes, recipients)) {
        progress.add(chunk.length);
        yield chunk;
      }
    };
    await target.store.put(name, counted(), signal);
    return { header, location: target.store.locate(name), endpoint };
  } finally {
    done.abort();
  }
}

/** Returns the endpoints to try: followers, then the leader, then nodes that have no leader or do not respond. */
async function rankNodes({
  client,
  options: { endpoints },
}: BackupContext): Promise<readonly string[]> {
  const ranks = new Map(endpoints.map((endpoint) => [endpoint, 3]));
  const ask = async (endpoint: string): Promise<readonly string[]> => {
    const status = await client.status(endpoint).catch(() => undefined);
    if (status === undefined) return [];
    ranks.set(endpoint, status.leaderId === undefined ? 2 : Number(status.role === 'leader'));
    const places = { namedBy: endpoint, endpoints };
    return status.members.map(({ grpcAddress }) => locateMember(grpcAddress, places));
  };
  const members = new Set((await Promise.all(endpoints.map(ask))).flat());
  // The advertised addresses may be unreachable from here, so they are tried only for want of a follower.
  if (![...ranks.values()].includes(0))
    await Promise.all([...members].filter((member) => !ranks.has(member)).map(ask));
  return [...ranks].toSorted(([, a], [, b]) => a - b).map(([endpoint]) => endpoint);
}

function tooSlow({ code, message }: KvorumCallError): CommandError {
  const text = `the target takes the backup too slowly (${message}); save to a local file, and copy that`;
  return new CommandError(text, { code, exitCode: exitCodes.unavailable });
}

function brokenOff({ endpoint, message }: KvorumCallError): CommandError {
  const text = `${endpoint} failed during the backup (${message}); nothing complete was saved`;
  return new CommandError(text, { code: 'UNAVAILABLE', exitCode: exitCodes.unavailable });
}
