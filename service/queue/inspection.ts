/** Reports to `Peek` and `Stats` what only the leader knows: which queues have consumers, and which messages run. */
import type { Slot } from '../../base/brand.ts';
import type { Delivery } from '../../storage/index.ts';
import { decodeDelivery, decodeQueueKey, queueNameOf } from '../../storage/index.ts';
import type { Activity, Inspection } from '../ports/dispatch.ts';
import type { Assignment } from './assignment.ts';
import type { Claims } from './claims.ts';
import type { DispatcherDeps, Leadership } from './dispatch-state.ts';
import type { Presence } from './presence.ts';

type Parts = Pick<DispatcherDeps, 'clock' | 'state'> & {
  readonly claims: Claims;
  readonly assignment: Assignment;
  readonly presence: Presence;
  readonly leadership: Leadership;
};

export function inspect(parts: Parts, slot: Slot, { topics, deliveries }: Inspection): Activity {
  const activity: Record<keyof Activity, number[]> = {
    withConsumer: [],
    withoutConsumer: [],
    running: [],
    due: [],
    delayed: [],
  };
  for (const [position, topic] of topics.entries()) {
    const name = queueNameOf({ slot, topic });
    const isRegistered = (parts.assignment.queues.get(name)?.consumers.size ?? 0) > 0;
    const hasConsumer = isRegistered || parts.presence.hasConsumer(slot, name);
    if (hasConsumer !== undefined)
      activity[hasConsumer ? 'withConsumer' : 'withoutConsumer'].push(position);
  }
  for (const [position, bytes] of deliveries.entries()) {
    const delivery = decodeDelivery(slot, bytes);
    const state = delivery && stateOf(parts, slot, delivery);
    if (state !== undefined) activity[state].push(position);
  }
  return activity;
}

/** Returns undefined if the attempt has ended, or a consumer may yet report that it holds the message. */
function stateOf(
  parts: Parts,
  slot: Slot,
  delivery: Delivery,
): 'running' | 'due' | 'delayed' | undefined {
  const { clock, state, claims, assignment, presence, leadership } = parts;
  const { key, attempts } = delivery;
  const claim = claims.byKey.get(key);
  if (claim !== undefined)
    return claim.attempts === attempts && claim.consumer !== undefined ? 'running' : undefined;
  if (decodeQueueKey(key).deadlineMs > Math.max(clock.wall(), state.now)) return 'delayed';
  const leaseMs = state.leaseOf(delivery) ?? 0;
  if (leaseMs > 0 && claims.leaseTime() < leadership.inheritedAt + leaseMs) return 'running';
  const mayBeReported =
    presence.isMoving(slot) || (presence.isLeaderNew && !assignment.isOfThisTerm(key, slot));
  return !mayBeReported && state.holds(delivery) ? 'due' : undefined;
}
