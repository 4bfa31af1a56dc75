/** Finds the schedules whose messages nobody takes, as when a cron job was removed from its program. */
import { shellWord } from '../../../base/format.ts';
import type { Finding } from '../finding.ts';
import { formatAge } from '../format.ts';

/** A restart of the consumers is no finding. */
const waitMsMax = 60_000;

type DatabaseSchedules = {
  readonly database: string;
  readonly schedules: readonly { readonly name: string; readonly topic: string }[];
  readonly queues: readonly {
    readonly topic: string;
    readonly firstDueMs?: number | undefined;
    readonly hasConsumer?: boolean | undefined;
  }[];
};

/** A note, because a consumer that only runs now and then looks the same. */
export function checkSchedules(
  { database, schedules, queues }: DatabaseSchedules,
  nowMs: number,
): readonly Finding[] {
  return schedules.flatMap(({ name, topic }): readonly Finding[] => {
    const { firstDueMs = nowMs, hasConsumer } = queues.find((each) => each.topic === topic) ?? {};
    if (hasConsumer !== false || nowMs - firstDueMs < waitMsMax) return [];
    return [
      {
        code: 'SCHEDULE_WITHOUT_CONSUMER',
        severity: 'note',
        nodes: [],
        problem: `the schedule ${JSON.stringify(name)} of the database ${database} has no consumer, and a message in its queue has waited for ${formatAge(nowMs - firstDueMs)}`,
        remedy:
          'Start the program that handles it. If the job is gone for good, delete the schedule:',
        command: `kvorum queue schedule delete ${shellWord(name)} --db ${database}`,
        runbook: 'a-schedule-has-no-consumer',
      },
    ];
  });
}
