/** Keeps a client away from the old nodes of a group, once any node has named their successor. */
import type { Connection } from '../../net/index.ts';

/** See IdentifyResponse in protos/kv.proto. */
export type GenerationReport = {
  readonly groupNumber?: number | undefined;
  readonly generations?: readonly number[] | undefined;
};

type Link = Pick<Connection, 'close' | 'closed'>;
type Standing = { readonly group: number; readonly generation: number };

/** A cluster has no more groups in its life. */
const groupsMax = 1000;

export class Generations {
  /** By group. */
  readonly #newest: number[] = [];
  readonly #open = new Map<Link, Standing>();

  /** Returns false if the node was replaced or removed. Closes the connections that the report shows to be so. */
  admit(link: Link, { groupNumber: group = 0, generations = [] }: GenerationReport): boolean {
    if (generations.length === 0) return true;
    for (const [number, generation] of generations.slice(0, groupsMax).entries())
      this.#newest[number] = Math.max(generation, this.#newest[number] ?? 0);
    for (const [other, standing] of this.#open) if (this.#isOld(standing)) other.close();
    const standing = { group, generation: generations[group] ?? 0 };
    if (this.#isOld(standing)) return false;
    this.#open.set(link, standing);
    void link.closed.then(() => this.#open.delete(link));
    return true;
  }

  #isOld({ group, generation }: Standing): boolean {
    return generation < (this.#newest[group] ?? 0);
  }
}
