/**
 * Caches authorization per set of request headers until the catalog changes, since most requests repeat their headers.
 */
import type { Access, AccessControl } from '../../service/index.ts';
import type { HttpHead } from '../http/http-port.ts';

/** A token and the access that it grants. */
export type Caller = { readonly token: string; readonly access: Access };

export class Callers {
  readonly access: AccessControl;
  readonly #known = new WeakMap<object, { readonly caller: Caller; readonly epoch: object }>();

  constructor(access: AccessControl) {
    this.access = access;
  }

  /** Returns the caller if these headers were validated and the catalog has not changed since. */
  find({ identity }: HttpHead): Caller | undefined {
    const known = this.#known.get(identity);
    return known?.epoch === this.access.epoch ? known.caller : undefined;
  }

  /** Call only after all headers of a data path request have been validated. */
  remember({ identity }: HttpHead, caller: Caller): void {
    // An expiry does not change the epoch.
    if (caller.access.expiresMs !== undefined) return;
    this.#known.set(identity, { caller, epoch: this.access.epoch });
  }
}
