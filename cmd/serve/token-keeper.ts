/**
 * Creates the token in a node's token file once the cluster has a leader. Several nodes may try at every start, but
 * they derive the same id, so the token is created only once. A revoked token is not recreated.
 */
import type { MonotonicMs } from '../../base/brand.ts';
import { asMonotonicMs } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import { fileTokenLabels, idOfSharedToken } from '../../storage/index.ts';
import type { TokenRequest } from '../../api/index.ts';

/** How long one attempt waits for a leader, and the pause before the next. */
const attemptMs = 10_000;
const pauseMs = 1000;

const files = {
  full: { name: 'token file', scope: 'the default database' },
  admin: { name: 'admin token file', scope: 'everything' },
} as const;

export type FileToken = {
  /** SHA-256 of the token, 64 hex digits. */
  readonly hash: string;
  readonly tokenKind: keyof typeof files;
};

export type TokenKeeperDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Creates the token unless it exists, and resolves to its id. Rejects with a `KvorumError`. */
  readonly ensure: (token: TokenRequest, deadline: MonotonicMs) => Promise<string>;
};

export class TokenKeeper {
  readonly #token: FileToken;
  readonly #deps: TokenKeeperDeps;
  #timer: Timer | undefined;
  #stopped = false;
  #isSettled = false;
  #isCreated = false;

  static start(token: FileToken, deps: TokenKeeperDeps): TokenKeeper {
    const keeper = new TokenKeeper(token, deps);
    void keeper.#attempt();
    return keeper;
  }

  private constructor(token: FileToken, deps: TokenKeeperDeps) {
    this.#token = token;
    this.#deps = deps;
  }

  /** True if `hash` is this token's, and the cluster has neither created nor rejected it yet. */
  isCreating(hash: string): boolean {
    return !this.#isSettled && hash === this.#token.hash;
  }

  /** True once the cluster has accepted the token. */
  get isCreated(): boolean {
    return this.#isCreated;
  }

  /** Stops retrying. Idempotent. */
  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  async #attempt(): Promise<void> {
    const { clock, logger, ensure } = this.#deps;
    const { hash, tokenKind } = this.#token;
    const { name, scope } = files[tokenKind];
    const token: TokenRequest = {
      id: idOfSharedToken(hash),
      hash,
      tokenKind,
      database: undefined,
      label: fileTokenLabels[tokenKind],
    };
    try {
      const tokenId = await ensure(token, asMonotonicMs(clock.monotonic() + attemptMs));
      this.#isCreated = true;
      logger.info({ tokenId }, `the token from the ${name} grants access to ${scope}`);
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      if (this.#stopped) return;
      // No leader, a full disk and an unknown outcome are transient, and creation is idempotent.
      if (error.retryable || error.outcome === 'unknown') {
        this.#timer = clock.after(pauseMs, () => void this.#attempt());
        return;
      }
      logger.error({ err: error }, `failed to create the token from the ${name}`);
    }
    this.#isSettled = true;
  }
}
