/** `backup save`: streams a full backup from a node to its target. A large backup continues after a failure; a small backup starts again. */
import { createHash } from 'node:crypto';
import { formatBytes, formatTime } from '../../../base/format.ts';
import {
  decodeHeader,
  encrypt,
  holdsEncrypted,
  nameOfArchive,
  putLabel,
  relayArchive,
} from '../../../storage/backup/index.ts';
import type { ArchiveHeader, Bytes, Location } from '../../../storage/backup/index.ts';
import { pause } from '../../../base/clock.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import { locateMember } from '../../../net/index.ts';
import { exitCodes } from '../../exit-codes.ts';
import { CommandError, UsageError } from '../../common/errors.ts';
import type { BackupContext } from '../context.ts';
import { archiveToJson, archiveToText } from '../describe.ts';
import { openTarget, readEncryption, type EncryptionOptions } from '../inputs.ts';
import { listGroups, type LiveGroup } from '../live-groups.ts';
import { ByteProgress } from '../progress.ts';
import { saveGroups } from './groups.ts';
import { choosePartBytes, saveKept, type Saved } from './kept.ts';
import { findNotes, placeNote, removeSave, type SaveRequest } from './note.ts';
import { callSave, SaveLostError, SaveStream } from './stream.ts';

/** Restarts of a backup that had begun to arrive. */
const restartsMax = 3;
/** The pause after every node has failed once. */
const roundPauseMs = 250;
/** A request has room for this many. With more, the command encrypts, and the save cannot continue. */
const sentKeysMax = 48;
/** No other node would respond differently. */
const finalCodes = new Set([
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
  'DATABASE_NOT_FOUND',
  'GROUP_CONFLICT',
]);

export type SaveOptions = EncryptionOptions & {
  readonly group?: string;
  readonly fresh?: boolean;
  readonly resume?: boolean;
};

type Job = {
  readonly group?: LiveGroup;
  readonly isFresh: boolean;
  /** The backup may lack writes from before this command. */
  readonly acceptsOlder: boolean;
  readonly canRestart: boolean;
  readonly target: Location;
  readonly recipients: readonly string[];
  readonly progress: ByteProgress;
};
/** The endpoints in the order in which to try them. `clusterId` is empty if none responds. */
type Nodes = { readonly endpoints: readonly string[]; readonly clusterId: string };

export async function saveBackup(
  context: BackupContext,
  text: string,
  { group, fresh = false, resume = false, ...encryption }: SaveOptions,
): Promise<number> {
  const { io, output, options } = context;
  if (text === '-' && options.format.endsWith('json'))
    throw new UsageError('--output: standard output carries the backup; save to a file instead');
  if (group !== undefined && options.database !== undefined)
    throw new UsageError('--db and --group exclude each other');
  if (fresh && resume) throw new UsageError('--fresh and --resume exclude each other');
  const chosen = await readEncryption(encryption, io);
  const recipients = chosen ?? [];
  const target = await openTarget(text, io, recipients.length > 0);
  const progress = new ByteProgress('saving', context);
  const job = {
    target,
    recipients,
    progress,
    isFresh: fresh,
    acceptsOlder: resume,
    canRestart: text !== '-',
  };
  const save = async (): Promise<readonly Saved[]> => {
    if (chosen === undefined && text !== '-') await requireNoneEncrypted(target, context);
    return group === undefined
      ? await saveAll(context, job)
      : [await saveGroup(context, job, group)];
  };
  const saved = await save().finally(() => {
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
  const groups = saved.map(({ header, ...same }) => ({
    ...same,
    ...archiveToJson(header, isEncrypted),
  }));
  if (text === '-') output.note(summary);
  else await output.printResult(summary, groups.length === 1 ? groups[0] : { groups });
  return exitCodes.done;
}

async function requireNoneEncrypted({ store }: Location, { signal }: BackupContext): Promise<void> {
  if (!(await holdsEncrypted(store, signal))) return;
  throw new UsageError(
    `${store.locate('')} holds encrypted backups, and this one would not be; pass --encrypt-to or --no-encrypt`,
  );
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
  // An interrupted group goes first, because its node does not wait for long.
  const interrupted: string[] = [];
  for (const { name, clusterId } of groups)
    if (
      (await findNotes(job.target, clusterId, context.signal)).some(({ group }) => group === name)
    )
      interrupted.push(name);
  return await saveGroups(
    [...new Set([...interrupted, ...groups.map(({ name }) => name)])],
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
  for (let looksBack = job.canRestart; ;) {
    const nodes = await rankNodes(context);
    const failures: KvorumCallError[] = [];
    for (const endpoint of nodes.endpoints) {
      try {
        if (looksBack && nodes.clusterId !== '') {
          const resumed = await resumeSave(endpoint, context, job, nodes);
          if (resumed !== undefined) return resumed;
          looksBack = false;
          deadline = clock.monotonic() + options.timeoutMs;
        }
        return await saveFrom(endpoint, context, job, nodes);
      } catch (error) {
        signal.throwIfAborted();
        if (error instanceof KvorumCallError && !finalCodes.has(error.code)) {
          if (error.code === 'SLOW_READER') throw tooSlow(error);
          failures.push(error);
          if (job.progress.bytes === 0) continue;
        } else if (!(error instanceof SaveLostError) || error.loss !== 'gone') throw error;
        if (restartsLeft === 0) throw brokenOff(endpoint, error);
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

/** Continues an interrupted save of the same data. Removes those that cannot continue. */
async function resumeSave(
  endpoint: string,
  context: BackupContext,
  job: Job,
  nodes: Nodes,
): Promise<Saved | undefined> {
  const { target, progress } = job;
  const { clusterId, database, group, keys } = requestOf(context, job, nodes);
  for (const note of await findNotes(target, clusterId, context.signal)) {
    const isSame =
      note.clusterId === clusterId && note.database === database && note.group === group;
    if (!isSame && target.kind === 'repository') continue;
    const isWanted = isSame && note.keys === keys && !job.isFresh;
    const isOutdated =
      isWanted && !job.acceptsOlder && note.point !== (await findPoint(endpoint, context, job));
    const earlier = `the save that began at ${formatTime(note.startedAt)}`;
    if (isOutdated)
      progress.warn(
        `${earlier} may lack later writes, so a new backup begins; next time, pass --resume to continue such a save`,
      );
    if (!isWanted || isOutdated) {
      if (await new SaveStream(note, nodes.endpoints, context, progress).discard(true))
        await removeSave(target, note, context.signal);
      continue;
    }
    progress.warn(`continuing ${earlier}${job.acceptsOlder ? ', which lacks later writes' : ''}`);
    try {
      return await saveKept(context, { ...job, ...nodes }, note);
    } catch (error) {
      if (!(error instanceof SaveLostError) || error.loss === 'unreachable') throw error;
      progress.warn(`${error.message}; beginning a new backup`);
      progress.jumpTo(0);
    }
  }
  return undefined;
}

/** Returns the point that a new backup would have. The node confirms that point like a strong read. */
async function findPoint(
  endpoint: string,
  context: BackupContext,
  { group }: Job,
): Promise<string> {
  const done = new AbortController();
  const signal = AbortSignal.any([context.signal, done.signal]);
  const request = { database: context.options.database, group: group?.name, signal };
  const { input } = await callSave(context, endpoint, request);
  try {
    return pointOf((await relayArchive(input.rest(), `the backup from ${endpoint}`)).header);
  } finally {
    done.abort();
    await input.close();
  }
}

function pointOf(header: ArchiveHeader): string {
  const { index, term } = header.kind === 'full' ? header.mark : header.last;
  return `${header.clusterId} ${index} ${term}`;
}

function requestOf(
  { options }: BackupContext,
  { group, recipients }: Job,
  { clusterId }: Nodes,
): SaveRequest {
  const keys = createHash('sha256').update(recipients.toSorted().join()).digest('hex');
  return { clusterId, database: options.database ?? '', group: group?.name ?? '', keys };
}

async function saveFrom(
  endpoint: string,
  context: BackupContext,
  job: Job,
  nodes: Nodes,
): Promise<Saved> {
  const { options, signal, clock } = context;
  const { target, recipients, progress, group } = job;
  // Ends the call if the target fails.
  const done = new AbortController();
  const request = {
    database: options.database,
    group: group?.name,
    ...(recipients.length <= sentKeysMax && { resumable: true, recipients }),
    signal: AbortSignal.any([signal, done.signal]),
  };
  /** Returns the name of the archive. */
  const prepare = async (header: ArchiveHeader): Promise<string> => {
    if (group !== undefined && header.clusterId !== group.clusterId)
      throw new UsageError(
        `${endpoint} is not in group ${group.name}; if that was restored, run kvorum group reconnect`,
      );
    if (target.kind === 'archive') return target.name;
    if (header.kind === 'full' && header.group !== undefined)
      await putLabel(target.store, header.clusterId, header.group, signal);
    return nameOfArchive(header, recipients.length > 0);
  };
  try {
    const [source, startedAt] = [`the backup from ${endpoint}`, Math.floor(clock.wall())];
    progress.expect(0);
    const call = await callSave(context, endpoint, request, progress);
    if (call.first !== undefined) {
      const { id, totalBytes } = call.first;
      const header = decodeHeader(call.first.header, source);
      const clusterId = nodes.clusterId || header.clusterId;
      const place = placeNote(target, clusterId, { id, name: await prepare(header) });
      const partBytes = choosePartBytes(target, totalBytes);
      const note = {
        ...requestOf(context, job, nodes),
        ...place,
        clusterId,
        endpoint,
        startedAt,
        point: pointOf(header),
        partBytes,
      };
      return await saveKept(context, { ...job, ...nodes }, note, call);
    }
    const { header, bytes: plain } = await relayArchive(call.input.rest(), source);
    const name = await prepare(header);
    const counted = async function* (): Bytes {
      for await (const chunk of encrypt(plain, recipients)) {
        progress.add(chunk.length);
        yield chunk;
      }
    };
    await target.store.put(name, counted(), signal);
    const { bytes } = progress;
    return {
      header,
      location: target.store.locate(name),
      bytes,
      endpoint,
      resumedBytes: 0,
      receivedBytes: bytes,
    };
  } finally {
    done.abort();
  }
}

/** Returns the endpoints to try: followers, then the leader, then nodes that have no leader or do not respond. */
async function rankNodes({ client, options: { endpoints } }: BackupContext): Promise<Nodes> {
  const clusterIds = new Map<string, string>();
  const ranks = new Map(endpoints.map((endpoint) => [endpoint, 3]));
  const ask = async (endpoint: string): Promise<readonly string[]> => {
    const status = await client.status(endpoint).catch(() => undefined);
    if (status === undefined) return [];
    clusterIds.set(endpoint, status.clusterId ?? '');
    ranks.set(endpoint, status.leaderId === undefined ? 2 : Number(status.role === 'leader'));
    const places = { namedBy: endpoint, endpoints };
    return status.members.map(({ grpcAddress }) => locateMember(grpcAddress, places));
  };
  const members = new Set((await Promise.all(endpoints.map(ask))).flat());
  // The advertised addresses may be unreachable from here, so they are tried only for want of a follower.
  if (![...ranks.values()].includes(0))
    await Promise.all([...members].filter((member) => !ranks.has(member)).map(ask));
  return {
    endpoints: [...ranks].toSorted(([, a], [, b]) => a - b).map(([endpoint]) => endpoint),
    clusterId: endpoints.map((endpoint) => clusterIds.get(endpoint)).find(Boolean) ?? '',
  };
}

function tooSlow({ code, message }: KvorumCallError): CommandError {
  const text = `the target takes the backup too slowly (${message}); save to a local file, and copy that`;
  return new CommandError(text, { code, exitCode: exitCodes.unavailable });
}

function brokenOff(endpoint: string, { message }: Error): CommandError {
  const text = `${endpoint} failed during the backup (${message}); nothing complete was saved`;
  return new CommandError(text, { code: 'UNAVAILABLE', exitCode: exitCodes.unavailable });
}
