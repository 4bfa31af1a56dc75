/** `doctor --alert` and `--ping`: tells a webhook what has changed since the last check. */
import { hash } from 'node:crypto';
import { homedir, hostname } from 'node:os';
import { join } from 'node:path';
import type { NodeStatus } from '../../api/index.ts';
import { briefReasonOf } from '../../base/errors.ts';
import { explainUnchecked, isVoter } from '../../tools/doctor/index.ts';
import type { ClusterView, Finding } from '../../tools/doctor/index.ts';
import type { CommandIo } from '../common/command-io.ts';
import type { Context } from '../common/context.ts';
import { CommandError } from '../common/errors.ts';
import { exitCodes } from '../exit-codes.ts';
import { composeMessage } from './message.ts';
import { hasShape, readState, writeState, type Shape } from './state-file.ts';
import { everything, track, type Memory, type Tracked } from './track.ts';
import { parseWebhook, ping, postMessage } from './webhook.ts';

/** A node's start is derived from two clocks, so the hosts may differ on the order of starts that are closer than this. */
const sameStartMs = 20;

export type AlarmOptions = {
  readonly alert?: string;
  readonly ping?: string;
  readonly onEachHost?: boolean;
};

export type Alarms = {
  readonly alert: URL | undefined;
  readonly ping: URL | undefined;
  readonly onEachHost: boolean;
};

export type Observation = {
  readonly findings: readonly Finding[];
  /** One for each group. Empty if the check failed. */
  readonly views: readonly ClusterView[];
  /** What was not examined, apart from what `views` show. */
  readonly skipped: readonly string[];
  /** Of the node at the first endpoint. */
  readonly own: NodeStatus | undefined;
};

/** Throws `UsageError`. */
export function readAlarms(options: AlarmOptions, { environment }: CommandIo): Alarms {
  const read = (name: 'alert' | 'ping', variable: string): URL | undefined => {
    const [given, text = ''] = [options[name], environment[variable]];
    if (given !== undefined) return parseWebhook(`--${name}`, given);
    return text === '' ? undefined : parseWebhook(variable, text);
  };
  return {
    alert: read('alert', 'KVORUM_ALERT_URL'),
    ping: read('ping', 'KVORUM_PING_URL'),
    onEachHost: options.onEachHost === true,
  };
}

/** Throws if nothing can be remembered. Then it does not ping either, so that someone notices. */
export async function raiseAlarms(
  alarms: Alarms,
  observation: Observation,
  context: Context,
): Promise<void> {
  if (alarms.alert !== undefined) await alert(alarms.alert, alarms, observation, context);
  const isHealthy = observation.findings.every(({ severity }) => severity === 'note');
  const failure = isHealthy && alarms.ping !== undefined ? await ping(alarms.ping) : undefined;
  if (failure !== undefined) context.io.writeError(`warning: the ping failed: ${failure}\n`);
}

async function alert(
  url: URL,
  { onEachHost }: Alarms,
  observation: Observation,
  { io, clock, options, output }: Context,
): Promise<void> {
  const { findings, own } = observation;
  const paths = pathsOf([url.href, ...(onEachHost ? [] : options.endpoints)], io);
  const memory = await recall(paths, io);
  const { news, before, after } = track(memory, {
    nowMs: clock.wall(),
    findings,
    blindSpots: blindSpotsOf(observation),
    senders: onEachHost ? sendersOf(observation) : [],
    ownId: own?.nodeId,
  });
  let isDelivered = false;
  if (news.length > 0) {
    // A state that cannot be written would repeat the message at each check. One copy proves it, and a stalled disk is not asked.
    const pending = { ...before, serial: memory.serial + 1 };
    await remember(paths.slice(0, 1), pending).catch(async () => await remember(paths, pending));
    const cluster = own?.clusterId ? `, cluster ${own.clusterId.slice(0, 8)}` : '';
    const message = composeMessage(`${hostname()}${cluster}`, news, io.environment);
    const failure = await postMessage(url, message);
    isDelivered = failure === undefined;
    if (failure === undefined) output.note(`sent this alert:\n${message}`);
    else
      io.writeError(
        `warning: the alert was not delivered: ${failure}; the next check repeats it\n`,
      );
  }
  await remember(paths, { ...(isDelivered ? after : before), serial: memory.serial + 2 });
}

function blindSpotsOf({ views, skipped }: Observation): readonly string[] {
  if (views.length === 0) return [everything];
  const silent = views
    .flatMap(({ members }) => members)
    .filter(({ status, isReplica }) => status === undefined && !isReplica)
    .map(({ name }) => `node ${name}`);
  const leaderless = views.flatMap(({ leader }, group) => (leader ? [] : `leader ${group}`));
  const unchecked = views.flatMap((view) =>
    view.members
      .filter((member) => explainUnchecked(member, view) !== undefined)
      .map(({ name }) => `target of ${name}`),
  );
  return [...leaderless, ...silent, ...unchecked, ...skipped];
}

/**
 * The host of the voter that has run longest sends. All hosts see that alike without a quorum, an election does not change
 * it, and a host that comes back does not repeat what the others told meanwhile.
 */
function sendersOf({ views, own }: Observation): readonly string[] {
  const startOf = ({ details, uptimeMs, nodeId }: NodeStatus): number =>
    (details?.wallTimeMs ?? 0) - uptimeMs - (nodeId === own?.nodeId ? sameStartMs : 0);
  return views
    .flatMap(({ members }) => members.filter(isVoter))
    .flatMap(({ status }) => status ?? [])
    // The host of another release may have no timer.
    .filter(({ version }) => version === (own?.version ?? version))
    .toSorted((a, b) => startOf(a) - startOf(b))
    .map(({ nodeId }) => nodeId);
}

/** systemd sets both variables. The copy in memory outlasts a full disk, and the copy on disk a reboot. */
function pathsOf(subject: readonly string[], { environment }: CommandIo): readonly string[] {
  const [inMemory, onDisk] = ['RUNTIME_DIRECTORY', 'STATE_DIRECTORY'].map(
    (name) => environment[name]?.split(':')[0] || undefined,
  );
  const states = (): string => environment['XDG_STATE_HOME'] || join(homedir(), '.local/state');
  const name = `alarms-${hash('sha256', subject.join(' ')).slice(0, 16)}.json`;
  return [inMemory ?? [], onDisk ?? join(states(), 'kvorum')]
    .flat()
    .map((directory) => join(directory, name));
}

/** `serial` tells which copy is newer, whatever the clock did. */
type Stored = Memory & { readonly serial: number };

const storedShape: Shape<Stored> = { serial: 'number', checkedAtMs: 'number', tracked: 'object' };
const trackedShape: Shape<Tracked> = {
  key: 'string',
  problem: 'string',
  blindSpots: 'object',
  seenMs: 'number',
  goneMs: 'number?',
  isDue: 'boolean',
  toldAtMs: 'number?',
  isToldCritical: 'boolean?',
  toldBy: 'string?',
};

async function recall(paths: readonly string[], io: CommandIo): Promise<Stored> {
  const copies = await Promise.all(
    paths.map(async (path) => await readState(path, storedShape, io)),
  );
  const [newest] = copies
    .filter((copy) => copy !== undefined)
    .filter(
      ({ tracked }) =>
        Array.isArray(tracked) &&
        tracked.every((each) => hasShape(each, trackedShape) && Array.isArray(each.blindSpots)),
    )
    .toSorted((a, b) => b.serial - a.serial);
  return newest ?? { serial: 0, checkedAtMs: 0, tracked: [] };
}

async function remember(paths: readonly string[], stored: Stored): Promise<void> {
  const writes = await Promise.allSettled(
    paths.map(async (path) => await writeState(path, stored)),
  );
  const failures = writes.filter((write) => write.status === 'rejected');
  if (failures.length < paths.length) return;
  throw new CommandError(
    `no alert can be sent, because ${paths.join(' and ')} cannot be written: ${briefReasonOf(failures[0]?.reason)}. Set STATE_DIRECTORY to another directory`,
    { exitCode: exitCodes.otherError, code: 'IO' },
  );
}
