/**
 * Decides whether there is room for another stored token. Each database has `tokensReserved` places of its own, and
 * takes further places from a pool of `tokensMax`.
 *
 * An operator must always get in. So admin tokens are counted apart, and so are the tokens of token files and
 * `reset-admin`. Each of the two may hold as many tokens as one database, which is more than a cluster below version 4 has.
 */
import type { tokenLimits } from '../../../api/model/index.ts';
import { idOfSharedToken, type Token } from './catalog-record.ts';

export type TokenLimits = Readonly<Record<keyof typeof tokenLimits, number>>;

type Counted = Pick<Token, 'id' | 'hash' | 'tokenKind' | 'database' | 'scope'>;
type Holder = number | 'admins' | 'nodes';

export class TokenShares {
  readonly #limits: TokenLimits;
  readonly #counts = new Map<Holder, number>();
  #pooled = 0;

  constructor(limits: TokenLimits) {
    this.#limits = limits;
  }

  /** The places of the pool that are taken. */
  get pooled(): number {
    return this.#pooled;
  }

  hasRoom(token: Counted): boolean {
    const { tokensReserved, tokensMax } = this.#limits;
    const holder = holderOf(token);
    const count = this.#counts.get(holder) ?? 0;
    if (typeof holder === 'string') return count < tokensReserved + tokensMax;
    return count < tokensReserved || this.#pooled < tokensMax;
  }

  count(token: Counted, change: 1 | -1): void {
    const holder = holderOf(token);
    const before = this.#counts.get(holder) ?? 0;
    const after = before + change;
    if (after === 0) this.#counts.delete(holder);
    else this.#counts.set(holder, after);
    if (typeof holder === 'number' && Math.max(before, after) > this.#limits.tokensReserved)
      this.#pooled += change;
  }
}

function holderOf({ id, hash, tokenKind, database, scope }: Counted): Holder {
  if (database === 0 && scope === undefined && id === idOfSharedToken(hash)) return 'nodes';
  return tokenKind === 'admin' ? 'admins' : database;
}
