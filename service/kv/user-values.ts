/** Keeps a user from storing an entry at which the reads of others would fail (U-4). */
import {
  InvalidRequestError,
  LimitExceededError,
  limits,
  OverloadedError,
} from '../../api/index.ts';
import { hasTarget, type Mutation } from '../../api/model/index.ts';
import { check, PortableValues, Unreadable } from '../../api/values/index.ts';
import type { Clock } from '../../base/clock.ts';
import type { AtomicCommand } from '../../storage/index.ts';
import type { KvReads } from '../ports/gateway.ts';
import { fixedRate, type RateLimit } from '../usage/rate-limit.ts';

/** The users of a database divide this much time for validation. */
const microsecondsPerSecond = 250_000;
/** The rest of a longer validation was a pause of the process. */
const chargedMsMax = 500;

/** The versionstamp adds 22 bytes, and a list cannot continue after a key that exceeds the limit. */
const stampedKeyBytesMax = limits.keyBytesMax - 22;

export class UserValues {
  readonly #clock: Clock;
  readonly #time: RateLimit;

  constructor(clock: Clock, state: Pick<KvReads, 'isLive'>) {
    this.#clock = clock;
    this.#time = fixedRate(clock, state, microsecondsPerSecond);
  }

  /** Returns the commit to propose, or throws a `KvorumError`. The user pays for the time either way. */
  require(command: AtomicCommand, user: string): AtomicCommand {
    const party = { database: command.database, user };
    if (this.#time.delayMs(party) > 0)
      throw new OverloadedError(
        'this user is over a fair share of the time for validating values; try again later',
      );
    const startedAt = this.#clock.monotonic();
    try {
      return withPortableValues(command);
    } finally {
      const tookMs = Math.min(this.#clock.monotonic() - startedAt, chargedMsMax);
      this.#time.take(party, 1000 * tookMs);
    }
  }
}

/** The front ends have checked the keys and the other encodings. */
function withPortableValues(command: AtomicCommand): AtomicCommand {
  const values = new PortableValues();
  let totalBytes = 0;
  const toPortable = (mutation: Mutation): Mutation => {
    if (hasTarget(mutation, 'newKey') && mutation.key.length > stampedKeyBytesMax)
      throw new LimitExceededError(
        `A key exceeds the key size limit: ${stampedKeyBytesMax} bytes are allowed before a versionstamp.`,
      );
    if (!('value' in mutation)) return mutation;
    const { bytes: sent, encoding } = mutation.value;
    const bytes = encoding === 'v8' ? values.require(sent) : sent;
    totalBytes += bytes.length;
    check(
      bytes.length <= limits.valueBytesMax && totalBytes <= limits.atomicBytesMax,
      'it is too large in the form that Deno reads',
    );
    return bytes === sent ? mutation : { ...mutation, value: { encoding, bytes } };
  };
  try {
    return { ...command, mutations: command.mutations.map(toPortable) };
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    throw new InvalidRequestError(
      `A token with key prefixes may store only a value that every client can read, but ${error.message}.`,
    );
  }
}
