/** The routes that make a commit. */
import {
  kvMethods,
  isOrderingKey,
  orderingKeyRule,
  queueLimits,
  wireTopicOf,
} from '../../../api/index.ts';
import { requireValid } from '../../../api/wire/index.ts';
import { isWellFormed } from '../../../base/byte-arrays.ts';
import { invariant } from '../../../base/invariant.ts';
import * as wire from '../../../protos/gen/kv.ts';
import { decodeJsonValue } from '../../codec/json-codec.ts';
import { decodeEach, encodeValue } from '../../codec/kv-codec.ts';
import { idBytes } from '../../codec/queue-codec.ts';
import { conditionally, preconditionFailed } from '../conditions.ts';
import { Failure } from '../failure.ts';
import * as input from '../inputs.ts';
import * as output from '../outputs.ts';
import { route } from '../route.ts';
import { checkFields, checksOf } from './checks.ts';

const kinds = {
  set: wire.MutationKind.MUTATION_KIND_SET,
  delete: wire.MutationKind.MUTATION_KIND_DELETE,
  increment: wire.MutationKind.MUTATION_KIND_INCREMENT,
  sum: wire.MutationKind.MUTATION_KIND_SUM,
  min: wire.MutationKind.MUTATION_KIND_MIN,
  max: wire.MutationKind.MUTATION_KIND_MAX,
};
const one = encodeValue(decodeJsonValue('1'));
const nullValue = encodeValue(decodeJsonValue('null'));

const target = { key: input.key, expireIn: input.optional(input.milliseconds(0)) };
const bounds = { min: input.optional(input.value), max: input.optional(input.value) };
const mutation = {
  type: input.choice(kinds),
  ...target,
  value: input.optional(input.value),
  ...bounds,
};

export const topic = input.optional(input.text);
export const backoffSchedule = input.optional(
  input.list(input.milliseconds(0, queueLimits.backoffIntervalMsMax)),
);
const enqueueOptions = {
  topic,
  delay: input.optional(input.milliseconds(0, queueLimits.delayMsMax)),
  backoffSchedule,
  keysIfUndelivered: input.optional(input.list(input.key)),
  deduplicationKey: input.optional(input.text),
  orderingKey: input.optional(input.text),
};

const commit = { versionstamp: output.hex };
const counter = { value: output.value, expireAt: output.optional(output.time) };

export const writeRoutes = {
  set: route({
    verb: 'PUT',
    path: 'keys',
    summary: 'Stores the body as the value.',
    method: kvMethods.Atomic,
    query: target,
    rest: 'key',
    body: input.value,
    isConditional: true,
    request: ({ key, expireIn }, value, head) =>
      conditionally({ kind: kinds.set, key, value, expireInMs: expireIn }, head),
    output: output.object(commit),
    etag: ({ committed }) => committed?.versionstamp,
    result: ({ committed }) => committed ?? preconditionFailed,
  }),
  delete: route({
    verb: 'DELETE',
    path: 'keys',
    summary: 'Deletes the entry, if there is one.',
    method: kvMethods.Atomic,
    query: { key: input.key },
    rest: 'key',
    isConditional: true,
    request: ({ key }, _, head) => conditionally({ kind: kinds.delete, key }, head),
    output: output.object(commit),
    result: ({ committed }) => committed ?? preconditionFailed,
  }),
  increment: route({
    verb: 'POST',
    path: 'increment',
    summary:
      'Adds the body, or 1, and returns the result. Only a new counter gets the expiry. A result below min or above max fails with 409.',
    method: kvMethods.Atomic,
    query: { ...target, ...bounds },
    rest: 'key',
    body: input.optional(input.value),
    request: (query, value) => ({
      mutations: [toMutation({ type: kinds.increment, value, ...query })],
    }),
    output: output.object({ ...counter, ...commit }),
    result: (response) => {
      if (response.conflict) return failureOf(response.conflict);
      const { versionstamp, counters } = committedOf(response);
      return { versionstamp, ...counterOf(counters[0]) };
    },
  }),
  atomic: route({
    verb: 'POST',
    path: 'atomic',
    summary: 'Commits everything if all checks pass, and otherwise fails with 409.',
    method: kvMethods.Atomic,
    query: {},
    body: input.object({
      ...checkFields,
      mutations: input.optional(input.list(input.object(mutation))),
      enqueues: input.optional(
        input.list(input.object({ value: input.message, ...enqueueOptions })),
      ),
      acknowledge: input.optional(input.list(input.delivery)),
    }),
    request: (_, { mutations = [], enqueues, acknowledge, ...checks }) => ({
      checks: checksOf(checks),
      mutations: decodeEach('body.mutations', mutations, toMutation),
      enqueues: enqueues?.map((each) => toEnqueue(each, each.value)),
      acknowledge,
    }),
    output: output.object({
      ...commit,
      counters: output.list(output.mapped(output.object(counter), counterOf)),
      duplicates: output.optional(output.list(output.integer)),
    }),
    result: ({ committed, conflict }) =>
      (committed && { ...committed, duplicates: duplicatesOf(committed) }) ?? failureOf(conflict),
  }),
  enqueue: route({
    verb: 'POST',
    path: 'enqueue',
    summary: 'Enqueues the body as a message.',
    method: kvMethods.Atomic,
    query: enqueueOptions,
    rest: 'topic',
    body: input.message,
    request: (options, payload) => ({ enqueues: [toEnqueue(options, payload)] }),
    output: output.object({ id: output.hex, ...commit, duplicate: output.optional(output.flag) }),
    result: (response) => {
      const { versionstamp, duplicates } = committedOf(response);
      const duplicate = duplicates.length > 0 || undefined;
      return { id: idBytes({ versionstamp, position: 0 }), versionstamp, duplicate };
    },
  }),
};

/** Refuses what gRPC ignores. */
function toMutation({
  type: kind,
  key,
  value: given,
  expireIn,
  min,
  max,
}: input.Read<typeof mutation>): wire.IMutation {
  const value = kind === kinds.set ? given : unlessNull(given);
  requireValid(kind !== kinds.delete || value === undefined, 'A delete takes no value.');
  requireValid(
    expireIn === undefined || kind === kinds.set || kind === kinds.increment,
    'Only a set or an increment takes expireIn.',
  );
  const sumMin = toBound(min);
  const sumMax = toBound(max);
  const isBounded = (sumMin ?? sumMax) !== undefined;
  requireValid(!isBounded || kind === kinds.increment, 'Only an increment takes min and max.');
  return {
    kind: isBounded ? wire.MutationKind.MUTATION_KIND_BOUNDED_INCREMENT : kind,
    key,
    value: value ?? (kind === kinds.increment ? one : undefined),
    expireInMs: expireIn,
    sumMin,
    sumMax,
  };
}

function toBound(given: wire.IValue | undefined): Uint8Array | undefined {
  const bound = unlessNull(given);
  if (bound === undefined) return undefined;
  requireValid(bound.encoding === one.encoding, 'min and max must be numbers or bigints.');
  return bound.data;
}

function failureOf(conflict: wire.Conflict | undefined): Failure {
  const { failedChecks, failedAcknowledge, outOfBounds = [] } = conflict ?? {};
  const details = { failedChecks, failedAcknowledge };
  return outOfBounds.length > 0
    ? new Failure(409, 'CHECK_FAILED', 'A counter would be out of bounds.', {
        outOfBounds,
        ...details,
      })
    : new Failure(409, 'CHECK_FAILED', 'A check or an acknowledgement failed.', details);
}

/** Where null cannot be the value, it means an absent field. */
function unlessNull(value: typeof nullValue | undefined): typeof nullValue | undefined {
  const isNull =
    value?.encoding === nullValue.encoding &&
    value?.data &&
    nullValue.data &&
    Buffer.compare(value.data, nullValue.data) === 0;
  return isNull === true ? undefined : value;
}

function toEnqueue(options: input.Read<typeof enqueueOptions>, payload: Uint8Array): wire.IEnqueue {
  const { deduplicationKey = '' } = options;
  requireValid(isWellFormed(deduplicationKey), 'deduplicationKey has half of a surrogate pair.');
  return {
    payload,
    topic: checkedTopicOf(options),
    orderingKey: options.orderingKey,
    delayMs: options.delay,
    backoffSchedule: options.backoffSchedule && { intervalsMs: options.backoffSchedule },
    keysIfUndelivered: options.keysIfUndelivered,
    deduplicationKey: Buffer.from(deduplicationKey),
  };
}

/** Checks the ordering key of a message or a schedule, and returns the topic for the request. */
export function checkedTopicOf(options: {
  readonly topic?: string | undefined;
  readonly orderingKey?: string | undefined;
}): string {
  const { orderingKey } = options;
  requireValid(
    orderingKey === undefined || isOrderingKey(orderingKey),
    `orderingKey must be ${orderingKeyRule}.`,
  );
  return wireTopicOf(options.topic ?? '', orderingKey);
}

function committedOf({ committed }: wire.AtomicResponse): wire.Committed {
  invariant(committed !== undefined, 'a commit without checks cannot conflict');
  return committed;
}

function duplicatesOf({ duplicates }: wire.Committed): readonly number[] | undefined {
  return duplicates.length > 0 ? duplicates : undefined;
}

function counterOf(found: wire.Counter | undefined): {
  value: wire.Value | undefined;
  expireAt: number | undefined;
} {
  return { value: found?.value, expireAt: found?.expireAtMs || undefined };
}
