/** Authenticates tokens, allowing for a new one that this node has not applied yet. */
import type { Clock } from '../../base/clock.ts';
import { SharedBarrier } from '../../service/index.ts';
import type { Access, AccessControl, DatabaseChoice, Gateway } from '../../service/index.ts';
import { NoLeaderError, tokenWaitMsMax } from '../../api/index.ts';
import { textResponse } from '../http/http-port.ts';
import type { HttpHandler } from '../http/http-port.ts';
import { bearerToken, deniedDatabase, refusalOf } from './admission.ts';
import { toErrorResponse } from './failures.ts';
import { holdMs } from './limits.ts';

type TokenCheckDeps = {
  readonly gateway: Gateway;
  readonly clock: Clock;
  readonly access: AccessControl;
};

export class TokenCheck {
  readonly #access: AccessControl;
  readonly #barrier: SharedBarrier;

  constructor(deps: TokenCheckDeps) {
    this.#access = deps.access;
    this.#barrier = new SharedBarrier(deps, holdMs);
  }

  /**
   * Returns the token's access to `database`, by default its own; a promise if the node must catch up first. Throws or
   * rejects with a refusal, which is final, or with `NoLeaderError`.
   */
  open(token: string, database?: DatabaseChoice): Access | Promise<Access> {
    return this.#decide(token, database, false) ?? this.#openLate(token, database);
  }

  async #openLate(token: string, database: DatabaseChoice | undefined): Promise<Access> {
    await this.#barrier.passWithin(tokenWaitMsMax);
    const opened = this.#decide(token, database, true);
    if (opened === undefined) throw new NoLeaderError();
    return opened;
  }

  #decide(
    token: string,
    database: DatabaseChoice | undefined,
    hasCaughtUp: boolean,
  ): Access | undefined {
    const own = this.#access.authenticate(token, hasCaughtUp);
    if (own === undefined && this.#access.isRefusalFinal(token, hasCaughtUp))
      throw refusalOf(token, this.#access);
    if (own === undefined || database === undefined) return own;
    const chosen = this.#access.choose(token, database, hasCaughtUp);
    if (chosen === 'denied') throw deniedDatabase(database);
    return chosen;
  }
}

/**
 * Responds to a request whose body was dropped because its token was not known: 401 if the token is wrong, else 503.
 * Clients
 * repeat a 503 forever, so it must not be sent for a wrong token.
 */
export function makeDroppedBodyHandler(deps: TokenCheckDeps): HttpHandler {
  const check = new TokenCheck(deps);
  return async (request) => {
    try {
      await check.open(bearerToken(request));
      return textResponse(
        503,
        'This node had not applied the token yet. Nothing was written. Try again.',
      );
    } catch (error) {
      const failure = toErrorResponse(error);
      if (failure === undefined) throw error;
      return failure.response;
    }
  };
}
