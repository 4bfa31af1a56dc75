import { Queue } from '../protos/gen/queue.ts';
import { withPolicies } from './methods.ts';

export const queueMethods = /* @__PURE__ */ withPolicies(Queue, {
  Listen: { access: 'write', retry: 'idempotent', metric: 'queue_listen' },
  Poll: { access: 'write', retry: 'idempotent', metric: 'queue_poll' },
  Receive: { access: 'write', retry: 'idempotent', metric: 'queue_poll', isRechecked: true },
  Settle: { access: 'write', retry: 'idempotent', metric: 'queue_write' },
  Extend: { access: 'write', retry: 'idempotent', metric: 'queue_write' },
  Peek: { access: 'read', retry: 'read', metric: 'queue_read' },
  Stats: { access: 'read', retry: 'read', metric: 'queue_read' },
  Cancel: { access: 'write', retry: 'write', metric: 'queue_write', audit: 'queue.cancel' },
  Purge: { access: 'write', retry: 'write', metric: 'queue_write', audit: 'queue.purge' },
  ListDeadLetters: { access: 'read', retry: 'read', metric: 'queue_read' },
  RetryDeadLetters: {
    access: 'write',
    retry: 'write',
    metric: 'queue_write',
    audit: 'deadLetters.retry',
  },
  PurgeDeadLetters: {
    access: 'write',
    retry: 'write',
    metric: 'queue_write',
    audit: 'deadLetters.purge',
  },
  Release: { access: 'write', retry: 'idempotent', metric: 'queue_write', audit: 'queue.release' },
  SetSchedule: { access: 'write', retry: 'idempotent', metric: 'queue_write' },
  DeleteSchedule: { access: 'write', retry: 'idempotent', metric: 'queue_write' },
  RunSchedule: { access: 'write', retry: 'write', metric: 'queue_write', audit: 'schedule.run' },
  ListSchedules: { access: 'read', retry: 'read', metric: 'queue_read' },
});
