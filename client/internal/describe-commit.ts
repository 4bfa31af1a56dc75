/** Formats an atomic operation for `console.log`, as Deno does. */
import type { CommitPlan, PlannedMutation } from './commit.ts';
import type { PlannedEnqueue } from './enqueue.ts';
import { deserializeValue } from './values.ts';
import type { ValueCodec } from './values.ts';

type Inspect = (value: unknown) => string;

export function describeCommit(
  codec: ValueCodec,
  { checks, mutations, enqueues }: CommitPlan,
  inspect: Inspect,
): string {
  const lines = [
    ...checks.map(({ key, versionstamp }) => {
      const stamp = versionstamp === null ? 'null' : `"${versionstamp}"`;
      return `check({ key: ${inspect(key)}, versionstamp: ${stamp} })`;
    }),
    ...mutations.map((mutation) => describeMutation(codec, mutation, inspect)),
    ...enqueues.map((enqueue) => describeEnqueue(codec, enqueue, inspect)),
  ];
  return lines.length === 0
    ? 'AtomicOperation (empty)'
    : ['AtomicOperation', ...lines].join('\n  ');
}

function describeMutation(codec: ValueCodec, mutation: PlannedMutation, inspect: Inspect): string {
  const args = ['key' in mutation ? inspect(mutation.key) : '…'];
  if ('value' in mutation) args.push(inspect(deserializeValue(codec, mutation.value)));
  const options = Object.entries<Uint8Array>('bounds' in mutation ? mutation.bounds : {})
    .filter(([, bytes]) => bytes.length > 0)
    .map(([name, bytes]) => `${name}: ${inspect(codec.deserialize(bytes))}`);
  if ('expireIn' in mutation && mutation.expireIn !== undefined)
    options.push(`expireIn: ${mutation.expireIn}`);
  if (options.length > 0) args.push(`{ ${options.join(', ')} }`);
  return `${mutation.type}(${args.join(', ')})`;
}

function describeEnqueue(
  codec: ValueCodec,
  { payload, options }: PlannedEnqueue,
  inspect: Inspect,
): string {
  const { delay, keysIfUndelivered, backoffSchedule, topic, deduplicationKey, orderingKey } =
    options;
  const shown = [
    (delay ?? 0) !== 0 && `delay: ${delay}`,
    (keysIfUndelivered ?? []).length > 0 && `keysIfUndelivered: ${inspect(keysIfUndelivered)}`,
    backoffSchedule !== undefined && `backoffSchedule: ${inspect(backoffSchedule)}`,
    topic !== undefined && `topic: ${inspect(topic)}`,
    deduplicationKey !== undefined && `deduplicationKey: ${inspect(deduplicationKey)}`,
    orderingKey !== undefined && `orderingKey: ${inspect(orderingKey)}`,
  ].filter((option) => option !== false);
  const message = inspect(codec.deserialize(payload));
  return shown.length === 0
    ? `enqueue(${message})`
    : `enqueue(${message}, { ${shown.join(', ')} })`;
}
