import { decodeCount, decodeTerm, encodeCount } from '../codec-fields.ts';
import { joinWrites, type Effects } from '../effects.ts';
import type { Executor } from '../executor.ts';
import type { KeyText } from '../model/keyspace.ts';
import { textOfBytes, userDataPrefix } from '../model/keyspace.ts';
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
    since: 1,
    storesMore: false,
    cost: () => 'exempt',
    encode: (command) => command,
    decode: ({ errors, ...wire }) => ({
      kind: 'settleMessages',
      ...wire,
      ...(errors.length > 0 && { errors }),
    }),
    touches: ({ database, reject }, state) => touchesOfRejections(database, reject, state),
    apply,
  },
  changeDeadLetters: {
    since: 1,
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
    encode: (command) => command,
    decode: ({ errors, ...wire }) => ({
      kind: 'rejectMessages',
      ...wire,
      term: decodeTerm(wire.term),
      ...(errors.length > 0 && { errors }),
    }),
    touches: ({ database, deliveries }, state) =>
      touchesOfRejections(state.catalog.slots.ownerOf(database), deliveries, state),
    apply,
  },
  leaseMessages: {
    encode: (command) => command,
    decode: (wire) => ({ kind: 'leaseMessages', ...wire, term: decodeTerm(wire.term) }),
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
  const isLive = (slot: number): boolean => catalog.isLive(slots.ownerOf(slot));
  // The leader's dispatcher knows only slots, so its commands already name one.
  const resolved = 'term' in command ? command : slots.resolve(command);
  const pointers = state.draftPointers(at.now);
  const stamped = 'database' in resolved ? state.stamped(at, slots.ownerOf(resolved.database)) : at;
  const space =
    'database' in resolved ? spaceOf(slots.ownerOf(resolved.database), state) : undefined;
  const { result, writes } = executeQueueCommand(resolved, stamped, {
    clusterVersion: state.version.current,
    find,
    isLive,
    pointers,
    space,
  });
  return { result, writes: joinWrites(state.track(writes, at.now), pointers?.writes) };
}

function spaceOf(database: number, state: Executor): DeadLetterSpace | undefined {
  if (!state.hasFullQuotas) return undefined;
  return new DeadLetterSpace(state.findSizeRefusal(database), state.usage.freeBytesOf(database));
}

/** A rejected message may fall to its `keysIfUndelivered`, which never change. */
function touchesOfRejections(
  database: number,
  deliveries: readonly Uint8Array[],
  { find, catalog }: EarlierState,
): Touches {
  const prefix = userDataPrefix(database);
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
