import { decodeCount, decodeTerm } from '../codec-fields.ts';
import { topicOf } from '../queue/queue-codec.ts';
import { releaseQueues } from '../schedule/holds.ts';
import { deleteSchedule, enqueueTicks, runSchedule, setSchedule } from '../schedule/schedules.ts';
import { nothing } from '../touches/touches.ts';
import type { Definitions } from './definition.ts';

export const scheduleCommands: Definitions<
  'setSchedule' | 'deleteSchedule' | 'runSchedule' | 'releaseQueues' | 'enqueueTicks'
> = {
  setSchedule: {
    storesMore: true,
    cost: ({ payload }) => ({ writes: 1, checks: 0, bytes: payload.length }),
    encode: (command) => command,
    decode: (wire) => ({ kind: 'setSchedule', ...wire, topic: topicOf(wire.topic) }),
    touches: () => nothing,
    apply: setSchedule,
  },
  deleteSchedule: {
    storesMore: false,
    cost: () => ({ writes: 1, checks: 0, bytes: 0 }),
    encode: (command) => command,
    decode: (wire) => ({ kind: 'deleteSchedule', ...wire }),
    touches: () => nothing,
    apply: deleteSchedule,
  },
  runSchedule: {
    storesMore: true,
    cost: () => ({ writes: 1, checks: 0, bytes: 0 }),
    encode: (command) => command,
    decode: (wire) => ({ kind: 'runSchedule', ...wire }),
    touches: () => nothing,
    apply: runSchedule,
  },
  releaseQueues: {
    storesMore: false,
    cost: () => 'exempt',
    encode: (command) => command,
    decode: (wire) => ({ kind: 'releaseQueues', ...wire }),
    touches: () => nothing,
    apply: releaseQueues,
  },
  enqueueTicks: {
    encode: (command) => command,
    decode: (wire) => ({
      kind: 'enqueueTicks',
      ...wire,
      term: decodeTerm(wire.term),
      nextMs: decodeCount(wire.nextMs),
    }),
    touches: () => nothing,
    apply: enqueueTicks,
  },
};
