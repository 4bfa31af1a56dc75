/** The real `Kv`, on the simulator's clock and network. */
import { deserializeOrThrow, serialize } from '../../../api/values/index.ts';
import type { Random } from '../../../base/random.ts';
import { Connection, KvorumCallError, type ClientChannel } from '../../../client/core/index.ts';
import {
  Calls,
  keyedSender,
  Kv,
  OutcomeUnknownError,
  sessionSender,
} from '../../../client/internal/index.ts';
import type { Sender } from '../../../client/internal/index.ts';
import { openClient } from '../groups/channel.ts';
import type { World } from '../groups/world.ts';
import { clientClock } from './client-channel.ts';
import { bytesOf } from './client.ts';

export const timeoutMs = 4000;
/** Any other error that is not retryable is a finding. */
const transientCodes: ReadonlySet<string> = new Set([
  'DEADLINE_EXCEEDED',
  'DISK_FULL',
  'GRPC',
  'INDEX_NOT_READY',
  'OUTCOME_UNKNOWN',
  'TRANSACTION_CONFLICT',
]);

type Options = {
  readonly database: number;
  readonly random: Random;
  /** Begins each idempotency key of a client that sends like the web client. Without it, the client uses sessions. */
  readonly keyPrefix?: string | undefined;
  /** Its connections do not break at random. */
  readonly isReliable?: boolean;
  readonly through?: (channel: ClientChannel) => ClientChannel;
};

export function openRealKv(
  { database, random, keyPrefix, isReliable = false, through }: Options,
  deps: Pick<World, 'seed' | 'cluster' | 'spawn'>,
): Kv {
  const { hosts, scheduler } = deps.cluster;
  const clock = clientClock(scheduler);
  const codec = { serialize, deserialize: deserializeOrThrow };
  let keyCount = 0;
  const sender = (calls: Calls): Sender =>
    keyPrefix === undefined
      ? sessionSender(calls, (task) => clock.soon(task))
      : keyedSender(calls, { newKey: () => bytesOf(`${keyPrefix} ${(keyCount += 1)}`) });
  const connection = new Connection(clock);
  const client = openClient({ database, random, hosts, isReliable, connection, through }, deps);
  return new Kv(new Calls({ timeoutMs }, { client, codec, clock, random, sender, connection }));
}

export function ignoreTransient(error: unknown): void {
  const isTransient =
    error instanceof KvorumCallError && (error.retryable || transientCodes.has(error.code));
  if (!isTransient && !(error instanceof OutcomeUnknownError)) throw error;
}
