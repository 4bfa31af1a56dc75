/**
 * Decides whether another token can be stored; see `tokenLimits`.
 *
 * An operator must always get in. So admin tokens are counted apart, and so are the tokens of token files and
 * `reset-admin`. Each of the two may have more tokens than a whole cluster below version 4.
 */
import type { DatabaseNumber } from '../../../base/brand.ts';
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

  countOf(holder: Holder): number {
    return this.#counts.get(holder) ?? 0;
  }

  hasRoom(token: Counted): boolean {
    const { tokensReserved, tokensMax, tokensPooledMax } = this.#limits;
    const holder = holderOf(token);
    const count = this.countOf(holder);
    if (typeof holder === 'string') return count < tokensReserved + tokensMax;
    return count < tokensMax && (count < tokensReserved || this.#pooled < tokensPooledMax);
  }

  /** Returns true if the full `database` can use the place of a token of `other`. */
  canTakeFrom(database: DatabaseNumber, other: number): boolean {
    const { tokensReserved, tokensMax } = this.#limits;
    return (
      other === database ||
      (this.countOf(database) < tokensMax && this.countOf(other) > tokensReserved)
    );
  }

  count(token: Counted, change: 1 | -1): void {
    const holder = holderOf(token);
    const before = this.countOf(holder);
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
