/**
 * Keeps the keys of issuers current (U-6). The leader fetches each key set regularly. Any node also fetches a set for a
 * token that no known key verifies, so that the first token after a rotation works. The keys are committed, so every node
 * has them while the provider is down.
 */
import { CatalogFullError } from '../../api/index.ts';
import { issuerKeyBytesMax, type PublicSigningKey } from '../../api/model/index.ts';
import { asMonotonicMs, type MonotonicMs } from '../../base/brand.ts';
import { pause, type Clock } from '../../base/clock.ts';
import { reasonOf } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import { repeat, type Loop } from '../../base/loop.ts';
import { within } from '../../base/waits.ts';
import { hasKeys } from '../../storage/index.ts';
import type {
  CatalogReads,
  ClientCommand,
  CommandResult,
  StoredIssuer,
} from '../../storage/index.ts';

export const keyRefreshMs = 300_000;
/** For the leader to notice its role, and new issuers. */
const checkMs = 10_000;
/** Anyone can send a token that does not verify. A node then makes this many fetches at once, and one more in each gap. */
const demand = { burst: 3, gapMs: 10_000 };
/** How long a token waits for new keys. The fetch goes on. */
const waitMsMax = 3000;
/** How long a listing waits for a fetch. A later listing has the result of a slower one. */
const listingWaitMs = 1000;
const pollMs = 20;
const commitMsMax = 10_000;
/** A shorter outage of a provider is no cause for a warning. */
const failingMsMin = 3 * keyRefreshMs;

type Deps = {
  readonly catalog: () => Pick<CatalogReads, 'issuersOf' | 'allIssuers'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Rejects if the URL has no usable key. */
  readonly fetchKeys: (url: string) => Promise<readonly PublicSigningKey[]>;
  readonly write: (command: ClientCommand, deadline: MonotonicMs) => Promise<CommandResult>;
  /** True if this node leads the group that has the directory. */
  readonly isInCharge: () => boolean;
  readonly onFatal: (error: unknown) => void;
};

type Fetches = {
  startedAt: number;
  /** When the fetches for tokens will have been paid for. */
  paidAt: number;
  running: Promise<boolean> | undefined;
  failure: { readonly since: number; readonly reason: string } | undefined;
};

export class IssuerKeys {
  readonly #deps: Deps;
  /** By `keyOf`. Each check removes those of issuers that are gone. */
  readonly #fetches = new Map<string, Fetches>();
  readonly #loop: Loop;
  #isStopped = false;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#loop = repeat(deps, async () => await this.#check().then(() => checkMs), checkMs);
  }

  /** The issuers whose keys this node has long failed to refresh. */
  get failures(): readonly { readonly issuer: StoredIssuer; readonly reason: string }[] {
    const { catalog, clock, isInCharge } = this.#deps;
    if (!isInCharge()) return [];
    return catalog()
      .allIssuers()
      .flatMap((issuer) => {
        const { since = Infinity, reason = '' } = this.#fetches.get(keyOf(issuer))?.failure ?? {};
        return clock.monotonic() - since >= failingMsMin ? [{ issuer, reason }] : [];
      });
  }

  /** Resolves when this node has the issuer's latest keys, or cannot get them now. Never rejects. */
  async refreshForToken(issuer: StoredIssuer): Promise<void> {
    const { clock } = this.#deps;
    if (issuer.keysUrl === '') return;
    const fetches = this.#fetchesOf(issuer);
    const now = clock.monotonic();
    if (fetches.running === undefined) {
      if (fetches.paidAt > now + (demand.burst - 1) * demand.gapMs) return;
      fetches.paidAt = Math.max(fetches.paidAt, now) + demand.gapMs;
    }
    const hasChanged = await within(clock, waitMsMax, this.#refresh(issuer));
    if (hasChanged !== true) return;
    // This node may apply the change later than the group that committed it.
    while (this.#isCurrent(issuer) && clock.monotonic() < now + waitMsMax)
      await pause(clock, pollMs);
  }

  /** Returns why this node cannot refresh the issuer's keys, if the last attempt failed. Never rejects. */
  async findProblem(issuer: StoredIssuer): Promise<string | undefined> {
    const { clock } = this.#deps;
    if (issuer.keysUrl === '') return undefined;
    const fetches = this.#fetchesOf(issuer);
    if (clock.monotonic() >= fetches.startedAt + demand.gapMs)
      await within(clock, listingWaitMs, this.#refresh(issuer));
    return fetches.failure?.reason;
  }

  stop(): void {
    this.#isStopped = true;
    void this.#loop.stop();
  }

  async #check(): Promise<void> {
    const { catalog, clock, isInCharge } = this.#deps;
    const issuers = catalog()
      .allIssuers()
      .filter(({ keysUrl }) => keysUrl !== '');
    const keys = new Set(issuers.map(keyOf));
    for (const key of this.#fetches.keys()) if (!keys.has(key)) this.#fetches.delete(key);
    for (const issuer of issuers) {
      if (this.#isStopped || !isInCharge()) return;
      if (clock.monotonic() >= this.#fetchesOf(issuer).startedAt + keyRefreshMs)
        await this.#refresh(issuer);
    }
  }

  #fetchesOf(issuer: StoredIssuer): Fetches {
    const none = {
      startedAt: -Infinity,
      paidAt: -Infinity,
      running: undefined,
      failure: undefined,
    };
    const fetches = this.#fetches.get(keyOf(issuer)) ?? none;
    this.#fetches.set(keyOf(issuer), fetches);
    return fetches;
  }

  #isCurrent({ database, requestId, revision }: StoredIssuer): boolean {
    const stored = this.#deps.catalog().issuersOf(database);
    return stored.some((each) => each.requestId === requestId && each.revision === revision);
  }

  /** Resolves to true if the keys have changed. Never rejects. */
  #refresh(issuer: StoredIssuer): Promise<boolean> {
    const fetches = this.#fetchesOf(issuer);
    fetches.running ??= this.#fetchAndCommit(issuer, fetches).finally(() => {
      fetches.running = undefined;
    });
    return fetches.running;
  }

  async #fetchAndCommit(issuer: StoredIssuer, fetches: Fetches): Promise<boolean> {
    const { clock, logger, fetchKeys, write } = this.#deps;
    const { database, requestId, name, revision } = issuer;
    fetches.startedAt = clock.monotonic();
    try {
      const keys = await fetchKeys(issuer.keysUrl);
      const hasChanged = !hasKeys(issuer, keys) && !this.#isStopped;
      if (hasChanged) {
        const action = { kind: 'refresh', revision, keys } as const;
        const result = await write(
          { kind: 'changeIssuer', database, requestId, name, action },
          asMonotonicMs(clock.monotonic() + commitMsMax),
        );
        if (result.kind === 'catalog' && result.outcome === 'limit') throw keysTooLarge();
        logger.info(
          { issuer: name, keys: keys.map(({ id }) => id) },
          'the keys of an issuer have changed',
        );
      }
      fetches.failure = undefined;
      return hasChanged;
    } catch (error) {
      const reason = reasonOf(error);
      if (fetches.failure === undefined)
        logger.warn(
          { issuer: name, reason },
          'cannot refresh the keys of an issuer; its stored keys stay valid',
        );
      fetches.failure = { since: fetches.failure?.since ?? fetches.startedAt, reason };
      return false;
    }
  }
}

export function keysTooLarge(): CatalogFullError {
  return new CatalogFullError(
    `the keys of a database's issuers may take ${issuerKeyBytesMax} bytes in all; have the provider list fewer old keys`,
  );
}

function keyOf({ database, requestId }: StoredIssuer): string {
  return `${database} ${requestId}`;
}
