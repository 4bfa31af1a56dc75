import type { Network } from './network.ts';

/**
 * Returns how many more of the `working` voters may fail, if the best-connected one leads. It is negative without a
 * quorum. A slow voter or link counts in full.
 */
export function countSpareVoters(
  working: readonly { readonly name: string }[],
  voterCount: number,
  network: Pick<Network, 'isOpen'>,
): number {
  const reached = working.map(
    (one) =>
      working.filter((other) => other === one || network.isOpen(one.name, other.name)).length,
  );
  return Math.max(0, ...reached) - (Math.floor(voterCount / 2) + 1);
}

type Group = {
  readonly hasMajority: boolean;
  readonly nodes: readonly { readonly name: string }[];
};

/**
 * Whether a database must be available. `needed` is its owner, or both ends of its move: a sealed database waits until
 * the source has reached the target.
 */
export function canServe(needed: readonly Group[], network: Pick<Network, 'isOpen'>): boolean {
  const areLinked = (one: Group, other: Group): boolean =>
    one === other ||
    one.nodes.some((from) => other.nodes.some((to) => network.isOpen(from.name, to.name)));
  return needed.every((one) => one.hasMajority && needed.every((other) => areLinked(one, other)));
}
