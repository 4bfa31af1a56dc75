/** Applies the commands of schedules (N-8). It evaluates no expression: nodes may differ in their time zone data. */
import { featureVersions, noRunReasons, versionstampAt } from '../../../api/model/index.ts';
import type { NoRunReason } from '../../../api/model/index.ts';
import type { Slot } from '../../../base/brand.ts';
import { databaseNotFound, refused, rejected } from '../atomic.ts';
import type { Effects, FindRecord, Writes } from '../effects.ts';
import { noWrites } from '../effects.ts';
import type { Executor } from '../executor.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { EnqueueTicksCommand, ScheduleCommand, Timing } from '../model/schedule.ts';
import { encodeHold, findHold, holdKey } from '../queue/hold-record.ts';
import { countEnqueued } from '../queue/queue-changes.ts';
import { QueueCommit } from '../queue/queue-commit.ts';
import { headPlace, linkKey } from '../queue/queue-keys.ts';
import { runsKey, withRun } from '../queue/run-record.ts';
import { decodeTimerKey, timerKey, timerKeyOfWire } from '../queue/queue-timers.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import type { StoredSchedule } from '../queue/schedule-record.ts';
import {
  decodeSchedule,
  decodeScheduleCount,
  encodeSchedule,
  encodeScheduleCount,
  scheduleCountKey,
  scheduleKey,
  schedulesMax,
  slotOfSchedule,
} from '../queue/schedule-record.ts';
import { releaseAfterSwap } from './holds.ts';
import { oldVersions } from '../model/old-versions.ts';

export function setSchedule(
  command: Extract<ScheduleCommand, { kind: 'setSchedule' }>,
  { now }: ApplyPosition,
  state: Executor,
): Effects {
  const { catalog, find } = state;
  if (!catalog.isLive(command.database)) return databaseNotFound;
  const slot = catalog.slots.of(command.database);
  const key = scheduleKey(slot, command.name);
  const old = findSchedule(key, find);
  const { count, isPaused } = decodeScheduleCount(find(scheduleCountKey(slot)));
  if (old === undefined && count >= schedulesMax)
    return rejected(`Too many schedules in this database: ${schedulesMax} are allowed.`);
  // A program declares its schedules at every start, and must start in order to delete.
  const storesMore = old === undefined || (state.hasFullQuotas && outgrows(command, old));
  const full = storesMore ? state.findSizeRefusal(command.database) : undefined;
  if (full !== undefined) return refused(full);
  // A tick at `now` may have been enqueued already. One that is overdue must not be lost.
  const fromMs = Math.min(now + 1, old?.fromMs ?? Infinity);
  const writes = replace(key, old, { ...command, fromMs });
  // A program that declares a schedule uses the database, so a pause ends.
  if (old === undefined || isPaused)
    writes.set(scheduleCountKey(slot), encodeScheduleCount(count + Number(old === undefined)));
  return { result: { kind: 'scheduleChanged', existed: old !== undefined, fromMs }, writes };
}

export function deleteSchedule(
  { database, name }: ScheduleCommand,
  _: ApplyPosition,
  { catalog, find }: Executor,
): Effects {
  if (!catalog.isLive(database)) return databaseNotFound;
  const slot = catalog.slots.of(database);
  const key = scheduleKey(slot, name);
  const old = findSchedule(key, find);
  const result = { kind: 'scheduleChanged', existed: old !== undefined, fromMs: 0 } as const;
  if (old === undefined) return { result, writes: noWrites };
  const { count, isPaused } = decodeScheduleCount(find(scheduleCountKey(slot)));
  const left = count > 1 ? encodeScheduleCount(count - 1, isPaused) : undefined;
  const writes = replace(key, old, undefined).set(scheduleCountKey(slot), left);
  if (find(runsKey(slot, name)) !== undefined) writes.set(runsKey(slot, name), undefined);
  // A later schedule of this name is the copy's own.
  const hold = findHold(slot, find);
  if (hold?.schedules.includes(name) === true) {
    const schedules = hold.schedules.filter((each) => each !== name);
    writes.set(holdKey(slot), encodeHold({ ...hold, schedules }));
  }
  return { result, writes };
}

/**
 * Call after a swap. Releases the jobs of the new data, and pauses the schedules of the kept data: nobody consumes
 * their ticks, and an undo would deliver them all.
 */
export function handOverJobs(database: number, kept: number, state: Executor): Writes {
  const { catalog, find, version } = state;
  const writes = new Map(releaseAfterSwap(database, kept, state));
  if (version.current < oldVersions.pausedSchedules) return writes;
  for (const each of [database, kept]) {
    const key = scheduleCountKey(catalog.slots.of(each));
    const { count } = decodeScheduleCount(find(key));
    if (count > 0) writes.set(key, encodeScheduleCount(count, each === kept));
  }
  return writes;
}

export function enqueueTicks(
  command: EnqueueTicksCommand,
  at: ApplyPosition,
  state: Executor,
): Effects {
  const { term, now } = at;
  const { catalog, find, version } = state;
  const { time, key } = decodeTimerKey(timerKeyOfWire(command.timer));
  const slot = slotOfSchedule(key);
  const old = findSchedule(key, find);
  const isCurrent = old?.fromMs === time && hasSameTiming(old, command);
  const isDue = command.ticksMs.every((tickMs) => tickMs <= now);
  if (!isCurrent || !isDue || command.term !== term || !catalog.isLive(catalog.slots.ownerOf(slot)))
    return { result: { kind: 'queueTimersEnded', count: 0 }, writes: noWrites };
  const writes = replace(key, old, { ...old, fromMs: command.nextMs });
  const { ticksMs } = command;
  const reasons = enqueueRuns({ slot, schedule: old, ticksMs, isManual: false, writes }, at, state);
  const runs = runsKey(slot, old.name);
  for (const [position, tickMs] of ticksMs.entries()) {
    const reason = reasons[position];
    if (reason === undefined || version.current < featureVersions.scheduleRuns) continue;
    const run = {
      outcome: 'skipped',
      reason,
      tickMs,
      isManual: false,
      count: 1,
      endedMs: now,
    } as const;
    writes.set(
      runs,
      withRun(runs, run, (each) => writes.get(each) ?? find(each)),
    );
  }
  return { result: { kind: 'queueTimersEnded', count: 1 }, writes };
}

export function runSchedule(
  { database, name }: ScheduleCommand,
  at: ApplyPosition,
  state: Executor,
): Effects {
  const { catalog, find } = state;
  if (!catalog.isLive(database)) return databaseNotFound;
  const slot = catalog.slots.of(database);
  const schedule = findSchedule(scheduleKey(slot, name), find);
  if (schedule === undefined) return notRun('notFound');
  const writes = new Map<KeyText, RecordText | undefined>();
  const [reason] = enqueueRuns(
    { slot, schedule, ticksMs: [at.now], isManual: true, writes },
    at,
    state,
  );
  if (reason !== undefined) return notRun(reason);
  const { topic, orderingKey } = schedule;
  const isBehind =
    orderingKey !== undefined &&
    find(linkKey({ slot, topic }, orderingKey, headPlace)) !== undefined;
  return { result: { kind: 'runRequested', tickMs: at.now, isBehind, reason: 0 }, writes };
}

function notRun(why: NoRunReason): Effects {
  const reason = noRunReasons.indexOf(why);
  return {
    result: { kind: 'runRequested', tickMs: undefined, isBehind: false, reason },
    writes: noWrites,
  };
}

type Ticks = {
  readonly slot: Slot;
  readonly schedule: StoredSchedule;
  readonly ticksMs: readonly number[];
  readonly isManual: boolean;
  readonly writes: Map<KeyText, RecordText | undefined>;
};

/** Adds a message for each tick to `writes`. Returns why each tick got none, by position. */
function enqueueRuns(
  { slot, schedule, ticksMs, isManual, writes }: Ticks,
  at: ApplyPosition,
  state: Executor,
): readonly (NoRunReason | undefined)[] {
  const { catalog, find, usage, version } = state;
  const obstacle = findObstacle(slot, schedule, state);
  if (obstacle !== undefined) return ticksMs.map(() => obstacle);
  const database = catalog.slots.ownerOf(slot);
  const versionstamp = versionstampAt(state.stamped(at, database).index);
  const commit = new QueueCommit({ versionstamp, now: at.now }, find, writes);
  const { name, payload, topic, backoffMs, skipIfQueued, orderingKey } = schedule;
  // No text starts with this byte, so the key is not one of the client's.
  const deduplication = { key: Uint8Array.of(0xff, ...Buffer.from(name)), windowMs: 0 };
  const message = { payload, topic, backoffMs, keysIfUndelivered: [], deadlineMs: 0, delayMs: 0 };
  const keepsRuns = version.current >= featureVersions.scheduleRuns;
  const run = keepsRuns ? { schedule: name, isManual } : undefined;
  const reasons = ticksMs.map((tickMs, position) => {
    const tick = { tickMs, run, orderingKey, ...message, ...(skipIfQueued && { deduplication }) };
    if (commit.enqueue(slot, tick, position) !== undefined) return 'full';
    return commit.duplicates.includes(position) ? 'overlap' : undefined;
  });
  usage.countWrites(database, 0, countEnqueued(writes, versionstamp));
  return reasons;
}

/** A timer that stayed due would hold up those of other databases, so ticks that could pile up are skipped. */
function findObstacle(
  slot: Slot,
  schedule: StoredSchedule,
  state: Executor,
): NoRunReason | undefined {
  const { catalog, find } = state;
  if (decodeScheduleCount(find(scheduleCountKey(slot))).isPaused) return 'paused';
  if (findHold(slot, find)?.schedules.includes(schedule.name) === true) return 'heldBack';
  if (schedule.skipIfQueued) return undefined;
  const refusal = state.findSizeRefusal(catalog.slots.ownerOf(slot));
  return refusal?.code === 'QUOTA_EXCEEDED' ? 'full' : undefined;
}

/** With another topic, a schedule with `skipIfQueued` could queue one more tick. */
function outgrows(next: Pick<StoredSchedule, 'payload' | 'topic'>, old: StoredSchedule): boolean {
  return next.payload.length > old.payload.length || next.topic !== old.topic;
}

function hasSameTiming(one: Timing, other: Timing): boolean {
  return one.cron === other.cron && one.timeZone === other.timeZone;
}

function findSchedule(key: KeyText, find: FindRecord): StoredSchedule | undefined {
  const record = find(key);
  return record === undefined ? undefined : decodeSchedule(key, record);
}

/** Returns the writes to a schedule and its timer. */
function replace(
  key: KeyText,
  old: StoredSchedule | undefined,
  next: StoredSchedule | undefined,
): Map<KeyText, RecordText | undefined> {
  const writes = new Map([[key, next && encodeSchedule(next, next.fromMs)]]);
  if (old !== undefined) writes.set(timerKey(old.fromMs, key), undefined);
  if (next !== undefined) writes.set(timerKey(next.fromMs, key), '');
  return writes;
}
