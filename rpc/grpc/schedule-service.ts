/** The handlers of the Queue service for schedules. */
import { encodeRun, InvalidRequestError } from '../../api/index.ts';
import { featureVersions, noRunReasons } from '../../api/model/index.ts';
import { requireValid } from '../../api/wire/index.ts';
import type { MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type * as wire from '../../protos/gen/queue.ts';
import { ClientData, type Gateway, type Grant } from '../../service/index.ts';
import {
  encodeSchedule,
  findScheduleProblem,
  findZoneProblem,
  parseTiming,
  readHold,
  readRuns,
  readSchedules,
} from '../../storage/index.ts';
import type {
  Hold,
  Schedule,
  ScheduleCommand,
  ScheduleResult,
  StoredSchedule,
} from '../../storage/index.ts';
import { decodeBackoff, decodeTopic } from '../codec/enqueue-codec.ts';
import { toRefusalError } from '../codec/refusals.ts';
import type { QueueService } from './queue-service.ts';
import type { Action } from './routes.ts';

type Deps = {
  readonly clock: Clock;
  readonly gateway: Gateway;
  readonly queues: Pick<QueueService, 'read'>;
};

export class ScheduleService {
  readonly #deps: Omit<Deps, 'gateway'>;
  readonly #data: ClientData;
  readonly #clusterVersion: () => number;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#data = new ClientData(deps);
    this.#clusterVersion = () => deps.gateway.state.clusterVersion;
  }

  async setSchedule(
    request: wire.SetScheduleRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.ISetScheduleResponse> {
    const schedule = toSchedule(request.schedule, this.#deps.clock.wall());
    const old = await this.#find(access, schedule.name, deadline);
    // A program that stored such a zone under an earlier release must still start.
    const problem =
      old?.timeZone === schedule.timeZone ? undefined : findZoneProblem(schedule.timeZone);
    if (problem !== undefined) throw new InvalidRequestError(problem);
    // Every instance declares its schedules at its start, which must work on a full disk too.
    const isSame = old !== undefined && encodeSchedule(old, 0) === encodeSchedule(schedule, 0);
    const { fromMs } = isSame
      ? old
      : await this.#write(
          access,
          { kind: 'setSchedule', database: access.database, ...schedule },
          deadline,
        );
    return { nextTickMs: nextTickOf(schedule, fromMs) };
  }

  async deleteSchedule(
    { name }: wire.DeleteScheduleRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IDeleteScheduleResponse> {
    // This also keeps an invalid name out of the log.
    if ((await this.#find(access, name, deadline)) === undefined) return { existed: false };
    const { existed } = await this.#write(
      access,
      { kind: 'deleteSchedule', database: access.database, name },
      deadline,
    );
    return { existed };
  }

  runSchedule({ name }: wire.RunScheduleRequest): Action<Promise<wire.IRunScheduleResponse>> {
    return {
      describe: (database) => ({ database, name }),
      run: async (deadline, access) => {
        // This also keeps an invalid name out of the log.
        if ((await this.#find(access, name, deadline)) === undefined)
          return { reason: noRunReasons.indexOf('notFound') };
        const command = { kind: 'runSchedule', database: access.database, name } as const;
        const result = await this.#data.write(access, command, { deadline });
        if (result.kind === 'rejected') throw toRefusalError(result);
        invariant(result.kind === 'runRequested', 'runSchedule returned another kind of result');
        const { tickMs, isBehind, reason } = result;
        return { tickMs, isBehind, reason };
      },
    };
  }

  async listSchedules(
    { eventual, withRuns }: wire.ListSchedulesRequest,
    deadline: MonotonicMs,
    access: Grant,
  ): Promise<wire.IListSchedulesResponse> {
    const schedules = await this.#deps.queues.read(
      access,
      deadline,
      async (view, slot) => {
        const hold = await readHold(view, slot);
        const listed: wire.ISchedule[] = [];
        const hasRuns = withRuns && this.#clusterVersion() >= featureVersions.scheduleRuns;
        for (const schedule of await readSchedules(view, slot)) {
          const runs = hasRuns && {
            lastRuns: { runs: (await readRuns(view, slot, schedule.name)).map(encodeRun) },
          };
          listed.push({ ...toWireSchedule(schedule, hold), ...runs });
        }
        return listed;
      },
      !eventual,
    );
    return { schedules };
  }

  async #find(
    access: Grant,
    name: string,
    deadline: MonotonicMs,
  ): Promise<StoredSchedule | undefined> {
    const [found] = await this.#deps.queues.read(
      access,
      deadline,
      async (view, slot) => await readSchedules(view, slot, name),
    );
    return found;
  }

  async #write(
    access: Grant,
    command: ScheduleCommand,
    deadline: MonotonicMs,
  ): Promise<Extract<ScheduleResult, { kind: 'scheduleChanged' }>> {
    const result = await this.#data.write(access, command, { deadline });
    if (result.kind === 'rejected') throw toRefusalError(result);
    invariant(
      result.kind === 'scheduleChanged',
      'a schedule command returned another kind of result',
    );
    return result;
  }
}

function toSchedule(given: wire.Schedule | undefined, now: number): Schedule {
  requireValid(given !== undefined, 'The request does not set schedule.');
  const schedule = {
    name: given.name,
    cron: given.cron.trim().replaceAll(/\s+/g, ' '),
    timeZone: given.timeZone.trim() || 'UTC',
    payload: given.payload,
    topic: decodeTopic(given),
    backoffMs: decodeBackoff(given.backoffSchedule),
    skipIfQueued: given.skipIfQueued,
    ...(given.orderingKey !== '' && { orderingKey: given.orderingKey }),
  };
  const problem = findScheduleProblem(schedule, now);
  if (problem !== undefined) throw new InvalidRequestError(problem);
  return schedule;
}

function toWireSchedule(schedule: StoredSchedule, hold: Hold | undefined): wire.ISchedule {
  const { backoffMs, fromMs, ...fields } = schedule;
  return {
    backoffSchedule: { intervalsMs: backoffMs },
    nextTickMs: nextTickOf(schedule, fromMs),
    ...(hold?.schedules.includes(schedule.name) === true && { isHeldBack: true }),
    ...fields,
  };
}

function nextTickOf(schedule: Schedule, fromMs: number): number {
  const tickFrom = parseTiming(schedule);
  return typeof tickFrom === 'string' ? fromMs : (tickFrom(fromMs) ?? fromMs);
}
