/** `backup save`: streams a full backup from a node to its target, and starts again elsewhere if that node fails. */
import { formatBytes } from '../../base/format.ts';
import { encrypt, nameOfArchive, putLabel, relayArchive } from '../../storage/backup/index.ts';
import type { ArchiveHeader, Bytes, Location } from '../../storage/backup/index.ts';
import { pause } from '../../base/clock.ts';
import { KvorumCallError } from '../../client/core/index.ts';
import { locateMember } from '../../net/index.ts';
import { exitCodes } from '../exit-codes.ts';
import { CommandError, UsageError } from '../common/errors.ts';
import type { BackupContext } from './context.ts';
import { archiveToJson, archiveToText } from './describe.ts';
import { openTarget, readRecipients } from './inputs.ts';
import { listGroups, type LiveGroup } from './live-groups.ts';
import { Progress } from './progress.ts';
import { saveGroups } from './save-groups.ts';

/** Restarts of a backup that had begun to arrive. */
const restartsMax = 3;
/** The pause after every node has failed once. */
const roundPauseMs = 250;
/** No other node would respond differently. */
const finalCodes = new Set([
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
  'DATABASE_NOT_FOUND',
  'GROUP_CONFLICT',
]);

export type SaveOptions = { readonly encryptTo?: readonly string[]; readonly group?: string };

type Job = {
  readonly group?: LiveGroup;
  readonly canRestart: boolean;
  readonly target: Location;
  readonly recipients: readonly string[];
  readonly progress: Progress;
};
type Saved = {
  readonly header: ArchiveHeader;
  readonly location: string;
  readonly endpoint: string;
  readonly bytes: number;
};

export async function saveBackup(
  context: BackupContext,
  text: string,
  { encryptTo = [], group }: SaveOptions,
): Promise<number> {
  const { io, output, options } = context;
  if (text === '-' && options.format.endsWith('json'))
    throw new UsageError('--output: standard output carries the backup; save to a file instead');
  if (group !== undefined && options.database !== undefined)
    throw new UsageError('--db and --group exclude each other');
  const recipients = await readRecipients(encryptTo, io);
  const target = await openTarget(text, io, recipients.length > 0);
  const progress = new Progress('saving', context);
  const job = { target, recipients, progress, canRestart: text !== '-' };
  const saving =
    group === undefined
      ? saveAll(context, job)
      : saveGroup(context, job, group).then((only) => [only]);
  const saved = await saving.finally(() => {
    progress.clear();
    target.store.close();
  });
  const isEncrypted = recipients.length > 0;
  const summary = saved
    .map(
      ({ header, bytes, endpoint, location }) =>
        `saved ${archiveToText(header, isEncrypted)}: ${formatBytes(bytes)} from ${endpoint} to ${location}`,
    )
    .join('\n');
  const groups = saved.map(({ header, location, bytes, endpoint }) => ({
    location,
    bytes,
    endpoint,
    ...archiveToJson(header, isEncrypted),
  }));
  if (text === '-') output.note(summary);
  else await output.printResult(summary, groups.length === 1 ? groups[0] : { groups });
  return exitCodes.done;
}

async function saveAll(context: BackupContext, job: Job): Promise<readonly Saved[]> {
  try {
    return [await saveFromAnyNode(context, job)];
  } catch (error) {
    const hasGroups = error instanceof KvorumCallError && error.code === 'GROUP_CONFLICT';
    if (!hasGroups || context.options.database !== undefined) throw error;
  }
  if (job.target.kind === 'archive')
    throw new UsageError(
      'the cluster has several groups, and a file holds only one; save to a directory or an S3 prefix, or choose with --db or --group',
    );
  const groups = await listGroups(context);
  return await saveGroups(
    groups.map(({ name }) => name),
    async (name) => await saveGroup(context, job, name, groups),
  );
}

async function saveGroup(
  context: BackupContext,
  job: Job,
  name: string,
  known: readonly LiveGroup[] = [],
): Promise<Saved> {
  const isNamed = (each: LiveGroup): boolean => each.name === name;
  const group = known.find(isNamed) ?? (await listGroups(context)).find(isNamed);
  if (group === undefined)
    throw new UsageError(`the cluster has no connected group "${name}"; see kvorum group list`);
  job.progress.bytes = 0;
  const options = { ...context.options, endpoints: group.endpoints };
  return await saveFromAnyNode({ ...context, options }, { ...job, group });
}

async function saveFromAnyNode(context: BackupContext, job: Job): Promise<Saved> {
  const { clock, options, output, signal } = context;
  let deadline = clock.monotonic() + options.timeoutMs;
  let restartsLeft = job.canRestart ? restartsMax : 0;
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
  { target, recipients, progress, group }: Job,
): Promise<Saved> {
  // Ends the call if the target fails.
  const done = new AbortController();
  const request = {
    database: options.database,
    group: group?.name,
    signal: AbortSignal.any([signal, done.signal]),
  };
  try {
    const source = client.streamBackup(endpoint, request);
    const { header, bytes } = await relayArchive(source, `the backup from ${endpoint}`);
    if (group !== undefined && header.clusterId !== group.clusterId)
      throw new UsageError(
        `${endpoint} is not in group ${group.name}; if that was restored, run kvorum group reconnect`,
      );
    const name =
      target.kind === 'archive' ? target.name : nameOfArchive(header, recipients.length > 0);
    const counted = async function* (): Bytes {
      for await (const chunk of encrypt(bytes, recipients)) {
        progress.add(chunk.length);
        yield chunk;
      }
    };
    if (target.kind === 'repository' && header.kind === 'full' && header.group !== undefined)
      await putLabel(target.store, header.clusterId, header.group, signal);
    await target.store.put(name, counted(), signal);
    return { header, location: target.store.locate(name), endpoint, bytes: progress.bytes };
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
