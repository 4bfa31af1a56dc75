/**
 * Encrypts the ids of sessions and uploads for one token. They are log indexes, so anyone could guess another client's.
 * An id that the token was not given opens to a random one of 2^52 numbers, and nothing has to be stored.
 *
 * The cipher is a Feistel network over SHA-256, because an id must stay a safe integer. Nodes of different releases must
 * agree on it.
 */
import { createHash } from 'node:crypto';
import { isCount } from '../../base/brand.ts';

const half = 2 ** 26;
const rounds = [0, 1, 2, 3, 4, 5, 6, 7];
const roundsBack = rounds.toReversed();

export class SealedIds {
  readonly #secret: string;

  constructor(secret: string) {
    this.#secret = secret;
  }

  seal(id: number): number {
    return this.#permute(id, rounds);
  }

  open(sealed: number): number {
    return this.#permute(sealed, roundsBack);
  }

  #permute(id: number, order: readonly number[]): number {
    // No log reaches such an index, so the caller finds nothing, or refuses the number.
    if (!isCount(id) || id >= half * half) return id;
    let [left, right] = [Math.floor(id / half), id % half];
    for (const round of order) {
      const digest = createHash('sha256').update(`${this.#secret} ${round} ${right}`).digest();
      [left, right] = [right, left ^ (digest.readUInt32BE() % half)];
    }
    return right * half + left;
  }
}
