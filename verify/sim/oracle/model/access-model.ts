/**
 * The entries that took access away: revoked tokens, removed signing keys and dropped databases. A node authorizes a read
 * by the catalog of the state that it reads, so the state of a strong read must include each one that was committed
 * before (G-7).
 */

/** A revocation has no database, because a caller of any database may hold the token. */
type Loss = { readonly index: number; readonly database: number | undefined };

export class AccessModel {
  readonly #losses: Loss[] = [];

  get last(): Loss | undefined {
    return this.#losses.at(-1);
  }

  onLost(index: number, database?: number): void {
    this.#losses.push({ index, database });
  }

  /** Describes an entry in (after, upTo] that concerns the readers of `database`, if there is one. */
  findLoss(database: number, after: number, upTo: number): string | undefined {
    const loss = this.#losses.findLast(
      (each) =>
        each.index > after && each.index <= upTo && (each.database ?? database) === database,
    );
    if (loss === undefined) return undefined;
    return `entry ${loss.index} had ${loss.database === undefined ? 'revoked a token' : 'dropped the database, or removed a signing key'}`;
  }
}
