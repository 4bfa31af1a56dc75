/**
 * Reference model of access tokens. A repeated creation never restores a revoked token. The model covers only what the
 * workload creates: one kind of token, for the default database.
 */
import { idOfSharedToken } from '../../../../storage/index.ts';
import type { Command } from '../../../../storage/index.ts';

export class TokenModel {
  /** Ids of live tokens, by hash. */
  readonly #live = new Map<string, string>();
  readonly #retired = new Set<string>();

  /** Applies the next entry. Returns the expected outcome and id if it creates or revokes a token. */
  apply(command: Command | undefined): string | undefined {
    if (command?.kind === 'createToken') return this.#create(command.id, command.hash);
    return command?.kind === 'revokeToken' ? this.#revoke(command.id) : undefined;
  }

  #create(id: string, hash: string): string {
    const live = this.#live.get(hash);
    if (live !== undefined) {
      if (live !== id) this.#retired.add(id);
      return `done ${live}`;
    }
    if (this.#retired.has(id)) return 'exists ';
    this.#live.set(hash, id);
    return `done ${id}`;
  }

  #revoke(id: string): string {
    const [hash] = [...this.#live].find(([, live]) => live === id) ?? [];
    if (hash === undefined) return `notFound ${id}`;
    this.#live.delete(hash);
    this.#retired.add(id);
    this.#retired.add(idOfSharedToken(hash));
    return `done ${id}`;
  }
}
