/**
 * Divides a port's quota among the owners of authenticated requests, by the rule of base/fair-share.ts. One database
 * alone can reach the port's limits on calls and bytes, and all together a quarter more.
 */
import type { Socket } from 'node:net';
import {
  type FairShare,
  limitWithin,
  partyKeyOf,
  shareBeside,
  userShareBeside,
  type Party,
} from '../../base/fair-share.ts';
import type { ConnectionGate } from './connection-gate.ts';
import { localLedger, type LoadLedger } from './ledger.ts';
import type { Quota, ServerLoad } from './server-limits.ts';

/** Idle quotas are kept until there are this many, so that a call allocates none. */
const idleQuotasMax = 1024;

export class OwnerQuotas {
  readonly #pool: Quota;
  readonly #gate: ConnectionGate | undefined;
  readonly #ledger: LoadLedger;
  readonly #connections: FairShare;
  /** By `partyKeyOf`. The load of a database includes that of its users. */
  readonly #quotas = new Map<number | string, Quota>();
  /** The load of all users, by their database's quota. */
  readonly #usersLoads = new WeakMap<Quota, ServerLoad>();
  #pruneAt = idleQuotasMax;

  /** Connections are shared only with a `gate`, which closes those that are refused. */
  constructor(pool: Quota, gate: ConnectionGate | undefined, ledger = localLedger) {
    this.#ledger = ledger;
    this.#pool = pool;
    this.#gate = gate;
    this.#connections = ledger.share(limitWithin(pool.bounds.connectionsMax));
  }

  /** See `ConnectionGate.claim`. */
  claim(socket: Socket, owner: Party): boolean {
    return this.#gate?.claim(socket, owner, this.#connections) ?? true;
  }

  /** Its usage also counts in the pool. Count a call in it at once, since a quota without calls may be dropped. */
  of({ database, user }: Party): Quota {
    const key = partyKeyOf(database, user);
    const known = this.#quotas.get(key);
    if (known !== undefined) return known;
    if (this.#quotas.size >= this.#pruneAt) {
      for (const [other, { load }] of this.#quotas)
        if (load.calls === 0) this.#quotas.delete(other);
      this.#pruneAt = this.#quotas.size + idleQuotasMax;
    }
    const quota =
      user === undefined
        ? shareOf(this.#pool, this.#ledger.load({ database, user: undefined }, this.#pool.load))
        : this.#userShareOf({ database, user });
    this.#quotas.set(key, quota);
    return quota;
  }

  #userShareOf(party: Party): Quota {
    const { database } = party;
    const whole = this.of({ database, user: undefined });
    const users = this.#usersLoads.getOrInsertComputed(whole, () =>
      this.#ledger.load({ usersOf: database }, whole.load),
    );
    const load = this.#ledger.load(party, users);
    return quotaOf(this.#pool, load, (used, max) =>
      userShareBeside(whole.bounds[max] - whole.load[used] + users[used], users[used] - load[used]),
    );
  }
}

/** Returns the quota of one more owner. */
export function shareOf(pool: Quota, load = localLedger.load('unauthenticated', pool.load)): Quota {
  return quotaOf(pool, load, (used, max) =>
    shareBeside(pool.bounds[max], pool.load[used] - load[used]),
  );
}

function quotaOf(
  { bounds }: Quota,
  load: ServerLoad,
  share: (used: keyof ServerLoad, max: `${keyof ServerLoad}Max`) => number,
): Quota {
  return {
    load,
    bounds: {
      ...bounds,
      get callsMax() {
        return share('calls', 'callsMax');
      },
      get requestBytesMax() {
        return share('requestBytes', 'requestBytesMax');
      },
      get responseBytesMax() {
        return share('responseBytes', 'responseBytesMax');
      },
    },
  };
}
