/** Stores `portLock` once the cluster has had an admin token, or a token from a token file. */
import { AlreadyExistsError } from '../../api/index.ts';
import type { TokenRequest } from '../../api/index.ts';
import { asMonotonicMs, type MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { repeat, type Loop } from '../../base/loop.ts';
import { unlessFailed } from '../../service/index.ts';
import { portLock, type CatalogReads } from '../../storage/index.ts';

const checkIntervalMs = 1000;
const attemptMs = 10_000;

type Deps = {
  readonly catalog: () => Pick<CatalogReads, 'hasAdminToken' | 'hasPortLock' | 'findTokenById'>;
  readonly catchUp: (deadline: MonotonicMs) => Promise<unknown>;
  readonly ensure: (token: TokenRequest, deadline: MonotonicMs) => Promise<unknown>;
  readonly isInCharge: () => boolean;
  readonly clock: Clock;
  readonly onFatal: (error: unknown) => void;
};

/** The methods reject with a `KvorumError`. */
export class PortLock {
  readonly #deps: Deps;
  readonly #loop: Loop;
  #isSettled = false;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#loop = repeat(deps, async () => await this.#step(), checkIntervalMs);
  }

  async ensure(deadline: MonotonicMs): Promise<void> {
    if (this.#isDone) return;
    try {
      await this.#deps.ensure({ ...portLock, database: undefined }, deadline);
    } catch (error) {
      // Release 0.6.0 lists the lock, and can revoke it for good. That must not block other tokens.
      if (!(error instanceof AlreadyExistsError)) throw error;
    }
    this.#isSettled = true;
  }

  /** The last admin token may be revoked before the next step. */
  async beforeRevoking(id: string, deadline: MonotonicMs): Promise<void> {
    if (this.#isDone) return;
    const { catalog, catchUp } = this.#deps;
    if (catalog().findTokenById(id) === undefined) await catchUp(deadline);
    if (catalog().findTokenById(id)?.tokenKind === 'admin') await this.ensure(deadline);
  }

  stop(): void {
    void this.#loop.stop();
  }

  get #isDone(): boolean {
    return this.#isSettled || this.#deps.catalog().hasPortLock;
  }

  /** Does not wait for a revocation, because a restore applies later revocations to an earlier state. */
  async #step(): Promise<number> {
    const { catalog, isInCharge, clock } = this.#deps;
    if (catalog().hasAdminToken && isInCharge())
      await unlessFailed(this.ensure(asMonotonicMs(clock.monotonic() + attemptMs)));
    return this.#isDone ? Infinity : checkIntervalMs;
  }
}
