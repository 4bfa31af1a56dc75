/** The quotas of a port that threads share, for the bytes that pass between a client thread and the main thread. */
import type { Party } from '../../base/fair-share.ts';
import { OwnerQuotas, unauthenticatedBounds } from '../../net/index.ts';
import type { LoadLedger, Quota, ServerBounds } from '../../net/index.ts';

export class PortQuotas {
  readonly smallResponseBytesMax: number;
  readonly unauthenticated: Quota;
  readonly #owners: OwnerQuotas;

  constructor(bounds: ServerBounds, ledger: LoadLedger) {
    this.smallResponseBytesMax = bounds.smallResponseBytesMax;
    this.unauthenticated = {
      bounds: unauthenticatedBounds(bounds),
      load: ledger.load('unauthenticated'),
    };
    this.#owners = new OwnerQuotas({ bounds, load: ledger.load('all') }, undefined, ledger);
  }

  of(owner: Party | undefined): Quota {
    return owner === undefined ? this.unauthenticated : this.#owners.of(owner);
  }
}
