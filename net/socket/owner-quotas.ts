/**
 * Divides a port's quota among the owners of authenticated requests, by the rule of base/fair-share.ts. An owner is an
 * opaque number. One alone can reach the port's limits on calls and bytes, and all together a quarter more.
 */
import type { Socket } from 'node:net';
import { FairShare, limitWithin, shareBeside } from '../../base/fair-share.ts';
import type { ConnectionGate } from './connection-gate.ts';
import type { Quota, ServerLoad } from './server-limits.ts';

/** Idle quotas are kept until there are this many, so that a call allocates none. */
const idleQuotasMax = 1024;

export class OwnerQuotas {
  readonly #pool: Quota;
  readonly #gate: ConnectionGate | undefined;
  readonly #connections: FairShare;
  readonly #quotas = new Map<number, Quota>();
  #pruneAt = idleQuotasMax;

  /** Connections are shared only with a `gate`, which closes those that are refused. */
  constructor(pool: Quota, gate: ConnectionGate | undefined) {
    this.#pool = pool;
    this.#gate = gate;
    this.#connections = new FairShare(limitWithin(pool.bounds.connectionsMax));
  }

  /** See `ConnectionGate.claim`. */
  claim(socket: Socket, owner: number): boolean {
    return this.#gate?.claim(socket, owner, this.#connections) ?? true;
  }

  /** Its usage also counts in the pool. Count a call in it at once, since a quota without calls may be dropped. */
  of(owner: number): Quota {
    const known = this.#quotas.get(owner);
    if (known !== undefined) return known;
    if (this.#quotas.size >= this.#pruneAt) {
      for (const [other, { load }] of this.#quotas)
        if (load.calls === 0) this.#quotas.delete(other);
      this.#pruneAt = this.#quotas.size + idleQuotasMax;
    }
    const quota = shareOf(this.#pool);
    this.#quotas.set(owner, quota);
    return quota;
  }
}

/** Returns the quota of one more owner. */
export function shareOf({ bounds, load: total }: Quota): Quota {
  const load = new OwnerLoad(total);
  return {
    load,
    bounds: {
      ...bounds,
      get callsMax() {
        return shareBeside(bounds.callsMax, total.calls - load.calls);
      },
      get requestBytesMax() {
        return shareBeside(bounds.requestBytesMax, total.requestBytes - load.requestBytes);
      },
      get responseBytesMax() {
        return shareBeside(bounds.responseBytesMax, total.responseBytes - load.responseBytes);
      },
    },
  };
}

class OwnerLoad implements ServerLoad {
  readonly #total: ServerLoad;
  #calls = 0;
  #requestBytes = 0;
  #responseBytes = 0;

  constructor(total: ServerLoad) {
    this.#total = total;
  }

  get calls(): number {
    return this.#calls;
  }

  set calls(count: number) {
    this.#total.calls += count - this.#calls;
    this.#calls = count;
  }

  get requestBytes(): number {
    return this.#requestBytes;
  }

  set requestBytes(bytes: number) {
    this.#total.requestBytes += bytes - this.#requestBytes;
    this.#requestBytes = bytes;
  }

  get responseBytes(): number {
    return this.#responseBytes;
  }

  set responseBytes(bytes: number) {
    this.#total.responseBytes += bytes - this.#responseBytes;
    this.#responseBytes = bytes;
  }
}
