/** Actions of `backup start` and `backup stop`. */
import { randomBytes } from 'node:crypto';
import { posix, resolve } from 'node:path';
import type { BackupStatus, ProbeResult } from '../../../api/index.ts';
import { KvorumError } from '../../../base/errors.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { exitCodes } from '../../exit-codes.ts';
import type { ExitCode } from '../../exit-codes.ts';
import { parseDuration } from '../../input/duration.ts';
import { valueOf } from '../../input/parsed.ts';
import { expandHome } from '../../input/path.ts';
import { CommandError, UsageError } from '../../common/errors.ts';
import type { BackupContext } from '../context.ts';
import { backupToJson, describePoint, describeSetting } from './status.ts';
import { awaitLastCommits, reportMissing, requireShipped, waitMsDefault } from './last-commits.ts';
import { confirmSetting, findNodes, type ReachedNode } from './nodes.ts';
import { completeSetting, readGiven } from './start-setting.ts';
import type { SettingOptions } from './start-setting.ts';

export type StartOptions = SettingOptions & { readonly dryRun?: boolean };
export type StopOptions = { readonly wait?: string };

export async function startBackup(
  context: BackupContext,
  text: string,
  raw: StartOptions,
): Promise<ExitCode> {
  const { client, output, io, signal, onSending } = context;
  requireWholeCluster(context);
  const target = readTarget(text);
  const given = await readGiven(raw, io);
  // After a strong read, some node has applied the current setting, even if all have just restarted.
  if (raw.dryRun !== true) await client.read([encodeKey([''])], { consistency: 'strong' });

  const groups = await findNodes(context);
  for (const name of groups.flatMap(({ silent }) => silent))
    output.note(`${name} does not respond, so it could not try the target`);
  const nodes = groups.flatMap((group) => group.nodes);
  const { backup: before, newest } = groups.find((group) => group.nodes.length > 0) ?? {};
  // A shorter retention is the way to free a full target.
  const mayBeFull = before?.target === target && raw.dryRun !== true;
  const results = await tryTarget(context, { target, mayBeFull }, nodes);
  const reports = [...results.values()].flatMap(({ report }) => report ?? []);
  const { setting, missing } = completeSetting(target, given, {
    running: before,
    stopped: results.get(newest?.nodeId ?? '')?.stopped,
    restored: results.get(newest?.nodeId ?? '')?.restored,
    // In an upgrade, some nodes see only the cluster's own backups.
    found:
      before?.target === target
        ? undefined
        : (reports.find((each) => each.isEncrypted) ?? reports[0]),
  });
  if (missing.length > 0 && raw.dryRun !== true) throw new UsageError(missing.join('; '));
  for (const warning of new Set([...reports.flatMap(({ warnings }) => warnings), ...missing]))
    io.writeError(`warning: ${warning}\n`);

  const { everyMs, keepMs, recipients } = setting;
  const shown = { target, everyMs, keepMs, isEncrypted: recipients.length > 0 };
  const triedOn = nodes.map(({ name }) => name);
  const json = { ok: true, target, everyMs, keepMs, encrypted: shown.isEncrypted, triedOn };
  if (raw.dryRun === true) {
    const result = `${triedOn.join(', ')} can write there; would back up to ${describeSetting(shown)}`;
    await output.printResult(result, { ...json, dryRun: true });
    return exitCodes.done;
  }
  signal.throwIfAborted();
  onSending('backup');
  await client.continuousBackup.start({
    target,
    ...setting,
    ...(raw.encrypt === false && { noEncrypt: true }),
  });
  if (before !== undefined && before.target !== target) {
    output.note(`the backups in ${before.target} stay there, and no longer expire`);
  }
  const isSet = (backup: BackupStatus | undefined): boolean =>
    backup !== undefined &&
    describeSetting(backup) === describeSetting(shown) &&
    backup.recipients?.join() === recipients.join();
  const confirmed = await confirmSetting(context, groups, isSet);
  await output.printResult(`backing up to ${describeSetting(shown)}`, { ...json, ...confirmed });
  return exitCodes.done;
}

export async function stopBackup(context: BackupContext, { wait }: StopOptions): Promise<ExitCode> {
  const { client, output, signal, onSending } = context;
  requireWholeCluster(context);
  const waitMs = wait === undefined ? waitMsDefault : valueOf('--wait', parseDuration(wait));
  const found = await findNodes(context);
  const isOn = found.some(({ backup }) => backup !== undefined);
  const groups = isOn
    ? await Promise.all(found.map(async (group) => await awaitLastCommits(context, group, waitMs)))
    : found;
  if (waitMs > 0) requireShipped(groups);
  signal.throwIfAborted();
  onSending('backup');
  // A backlog can outlast any call's deadline, so this command has waited itself. It has not if it saw no backup.
  await client.continuousBackup.stop({ atOnce: isOn || waitMs === 0 });
  const confirmed = await confirmSetting(context, groups, (backup) => backup === undefined);
  const left = groups.map(({ name, backup }) =>
    backup?.restorable
      ? `; ${backup.target} restores ${name && `${name} `}up to ${describePoint(backup.restorable)}`
      : '',
  );
  await output.printResult(`continuous backup is off${left.join('')}`, {
    ok: true,
    backup: backupToJson(groups[0]?.backup),
    ...reportMissing(context, groups),
    ...confirmed,
  });
  return exitCodes.done;
}

function requireWholeCluster({ options }: BackupContext): void {
  if (options.database === undefined) return;
  throw new UsageError('continuous backup covers every database; leave out --db');
}

/** Returns the form in which equal targets compare equal. An error does not quote a URL, which may hold a secret. */
function readTarget(text: string): string {
  if (text === '' || text === '-') {
    throw new UsageError('the target must be a directory or s3://BUCKET/PREFIX');
  }
  // The nodes may run on Linux while this command runs on Windows, which would add a drive.
  if (/^\/(?!\/)/.test(text)) return posix.resolve(text);
  if (!/^(?:[a-z][a-z\d+]+:\/\/|s3:)/i.test(text)) return resolve(expandHome(text));
  const [, bucket, prefix = ''] = /^s3:\/\/([\w.-]+)(?:\/+([^?]*?))?\/*$/i.exec(text) ?? [];
  if (bucket !== undefined) return prefix === '' ? `s3://${bucket}` : `s3://${bucket}/${prefix}`;
  throw new UsageError(
    'a URL as the target must be s3://BUCKET/PREFIX; set AWS_ENDPOINT_URL and the credentials in the environment of each node',
  );
}

/** Each node in turn writes a probe, and must see those of the nodes before it. Returns the results by node id. */
async function tryTarget(
  { client, io, signal }: BackupContext,
  { target, mayBeFull }: { readonly target: string; readonly mayBeFull: boolean },
  nodes: readonly ReachedNode[],
): Promise<ReadonlyMap<string, ProbeResult>> {
  const id = randomBytes(8).toString('hex');
  const probe = async ({ endpoint }: ReachedNode, removes: boolean): Promise<ProbeResult> =>
    await client.continuousBackup.probe(endpoint, { target, id, removes });
  const written: ReachedNode[] = [];
  const results = new Map<string, ProbeResult>();
  try {
    for (const node of nodes) {
      signal.throwIfAborted();
      const result = await probe(node, false).catch((error: unknown) => {
        if (!(error instanceof KvorumError) || error.code !== 'BACKUP_TARGET') throw error;
        if (mayBeFull && error.reason === 'TARGET_FULL') return undefined;
        throw refusal(`${node.name} cannot use the target: ${error.message}`);
      });
      if (result === undefined) {
        io.writeError(`warning: ${target} is full, so ${node.name} could not try it\n`);
        continue;
      }
      const unseen = written.find((other) => !result.nodeIds.includes(other.id));
      written.push(node);
      results.set(node.id, result);
      if (unseen === undefined) continue;
      const advice = target.startsWith('s3://')
        ? 'give every node the same AWS_ENDPOINT_URL'
        : 'mount one network file system there on every node, or use s3://';
      throw refusal(
        `the nodes do not share ${target}: ${node.name} does not see what ${unseen.name} wrote there; ${advice}`,
      );
    }
    return results;
  } finally {
    // A probe that stays is empty and harmless.
    await Promise.allSettled(written.map(async (node) => await probe(node, true)));
  }
}

function refusal(message: string): CommandError {
  return new CommandError(message, { exitCode: exitCodes.otherError, code: 'BACKUP_TARGET' });
}
