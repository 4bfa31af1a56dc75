/**
 * The workload for expiring entries: sets with short or past expiry times, alone and in pairs; overwrites, sums and
 * deletes before the expiry; checked writes; reads. It has its own keys, because only the client oracle models expiry,
 * not the linearizability checker.
 */
import type { Random } from '../../../base/random.ts';
import type { AtomicWrite } from '../../../client/core/index.ts';
import { encodeKey, type Expiry, type Mutation } from '../../../api/model/index.ts';
import { textOf } from '../oracle/model/model-key.ts';
import { chance, pick } from '../seeded-random.ts';
import type { Script } from './client.ts';
import { checkOf, increment, markedWrite, remove, setCounter } from './mutations.ts';
import type { OperationResult, Found, Operation } from './operation.ts';

/** Number of clients that run this script. */
export const expiryClients = 2;
/** Expiry times range from below a heartbeat interval to beyond an election. */
export const expireInMsMax = 3000;
const expireInMs = [0, 30, 200, 800, 800, expireInMsMax];
const keyCount = 6;
/** Above every write id that another script uses. */
const firstWrite = 1_000_000;

export class ExpiryScript implements Script {
  readonly #random: Random;
  readonly #keys = Array.from({ length: keyCount }, (_, at) => textOf(encodeKey(['x', `${at}`])));
  readonly #lastSeen = new Map<string, Found>();
  #nextWrite = firstWrite;

  constructor(random: Random) {
    this.#random = random;
  }

  next(client: number): Operation {
    const consistency = chance(this.#random, 0.75) ? 'strong' : 'eventual';
    const key = this.#key();
    const draw = this.#random.next();
    if (draw < 0.25) return { kind: 'get', keys: this.#keys, consistency };
    if (draw < 0.4) {
      const [prefix, reverse] = [textOf(encodeKey(['x'])), chance(this.#random, 0.5)];
      return { kind: 'list', prefix, consistency, reverse, limit: pick(this.#random, [0, 2]) };
    }
    if (draw < 0.6) return this.#write(client, [], [this.#set(key)]);
    if (draw < 0.7) {
      const pair = this.#keys.slice(0, 2);
      const expiry = this.#expiry();
      return this.#write(
        client,
        [],
        pair.map((each) => this.#set(each, expiry)),
      );
    }
    if (draw < 0.85) {
      const index = this.#lastSeen.get(`${client} ${key}`)?.index;
      return this.#write(client, [checkOf(key, index)], [this.#set(key)]);
    }
    if (draw < 0.95) return this.#write(client, [], [increment(key)]);
    return this.#write(client, [], [remove(key)]);
  }

  onResult(client: number, _operation: Operation, response: OperationResult): void {
    if (response.kind !== 'read') return;
    for (const found of response.entries) this.#lastSeen.set(`${client} ${found.key}`, found);
  }

  #key(): string {
    return pick(this.#random, this.#keys);
  }

  #expiry(): Expiry | undefined {
    if (chance(this.#random, 0.15)) return undefined;
    // In the past on every clock.
    if (chance(this.#random, 0.1)) return { kind: 'at', ms: 1 };
    return { kind: 'in', ms: pick(this.#random, expireInMs) };
  }

  #set(key: string, expiry = this.#expiry()): Mutation {
    return setCounter(key, this.#nextWrite, expiry);
  }

  #write(client: number, checks: AtomicWrite['checks'], mutations: readonly Mutation[]): Operation {
    return markedWrite(client, this.#nextWrite++, { checks, mutations });
  }
}
