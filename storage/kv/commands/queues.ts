import { asSlot, type DatabaseNumber } from '../../../base/brand.ts';
import { decodeCount, decodeTerm, encodeCount } from '../codec-fields.ts';
import { joinWrites, type Effects } from '../effects.ts';
import type { Executor } from '../executor.ts';
import type { KeyText } from '../model/keyspace.ts';
import { textOfBytes, touchedPrefix } from '../model/keyspace.ts';
import { topicOf } from '../queue/queue-codec.ts';
import { decodeDelivery } from '../queue/queue-keys.ts';
import { decodeQueuedMessage } from '../queue/queued-message.ts';
import type { AnyQueueCommand } from '../queue/queues.ts';
import { executeQueueCommand } from '../queue/queues.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import type { Touches } from '../touches/touches.ts';
import { nothing, wholeDatabase } from '../touches/touches.ts';
import { DeadLetterSpace } from '../usage/dead-letter-space.ts';
import type { Definitions, EarlierState } from './definition.ts';

export const queueCommands: Definitions<AnyQueueCommand['kind']> = {
  settleMessages: {
    storesMore: false,
    cost: () => 'exempt',
    encode: (command) => command,
    decode: ({ errors, cancels, ...wire }) => ({
      kind: 'settleMessages',
      ...wire,
      ...(cancels && { cancels }),
      ...(errors.length > 0 && { errors }),
    }),
    touches: ({ database, reject }, state) => touchesOfRejections(database, reject, state),
    apply,
  },
  changeDeadLetters: {
    storesMore: false,
    cost: () => 'exempt',
    encode: ({ database, topic, numbers, isRetry }) => ({
      database,
      topic,
      numbers: numbers.map(encodeCount),
      retry: isRetry,
    }),
    decode: ({ database, topic, numbers, retry }) => ({
      kind: 'changeDeadLetters',
      database,
      topic: topicOf(topic),
      numbers: numbers.map(decodeCount),
      isRetry: retry,
    }),
    touches: () => nothing,
    apply,
  },
  rejectMessages: {
    encode: ({ slot, ...command }) => ({ ...command, database: slot }),
    decode: ({ database, errors, ...wire }) => ({
      kind: 'rejectMessages',
      ...wire,
      slot: asSlot(database),
      term: decodeTerm(wire.term),
      ...(errors.length > 0 && { errors }),
    }),
    touches: ({ slot, deliveries }, state) =>
      touchesOfRejections(state.catalog.slots.ownerOf(slot), deliveries, state),
    apply,
  },
  leaseMessages: {
    encode: ({ slot, ...command }) => ({ ...command, database: slot }),
    decode: ({ database, ...wire }) => ({
      kind: 'leaseMessages',
      ...wire,
      slot: asSlot(database),
      term: decodeTerm(wire.term),
    }),
    touches: () => nothing,
    apply,
  },
  endQueueTimers: {
    encode: (command) => command,
    decode: (wire) => ({ kind: 'endQueueTimers', ...wire, term: decodeTerm(wire.term) }),
    touches: () => nothing,
    apply,
  },
};

function apply(command: AnyQueueCommand, at: ApplyPosition, state: Executor): Effects {
  const { catalog, findVisible: find } = state;
  const { slots } = catalog;
  const pointers = state.draftPointers(at.now);
  // The leader's dispatcher knows only slots, so its commands already name one.
  const named = 'slot' in command ? command.slot : undefined;
  const slot = 'database' in command ? slots.of(command.database) : named;
  const owner = slot === undefined ? undefined : slots.ownerOf(slot);
  const stamped = owner === undefined ? at : state.stamped(at, owner);
  const space = owner === undefined ? undefined : spaceOf(owner, state);
  const { result, writes } = executeQueueCommand(command, stamped, {
    clusterVersion: state.version.current,
    find,
    slot: owner !== undefined && catalog.isLive(owner) ? slot : undefined,
    pointers,
    space,
  });
  return { result, writes: joinWrites(state.track(writes, at.now), pointers?.writes) };
}

function spaceOf(database: DatabaseNumber, state: Executor): DeadLetterSpace | undefined {
  if (!state.hasFullQuotas) return undefined;
  return new DeadLetterSpace(state.findSizeRefusal(database), state.usage.freeBytesOf(database));
}

/** A rejected message may fall to its `keysIfUndelivered`, which never change. */
function touchesOfRejections(
  database: DatabaseNumber,
  deliveries: readonly Uint8Array[],
  { find, catalog }: EarlierState,
): Touches {
  const prefix = touchedPrefix(database);
  const keys: KeyText[] = [];
  for (const bytes of deliveries) {
    const delivery = decodeDelivery(catalog.slots.of(database), bytes);
    if (delivery === undefined) continue;
    const record = find(delivery.key);
    // An entry between that state and this one may store the message.
    if (record === undefined) return wholeDatabase(database);
    for (const key of decodeQueuedMessage(record).keysIfUndelivered) {
      keys.push(prefix + textOfBytes(key));
    }
  }
  return { keys, spans: [] };
}
