/**
 * An operator's change names the membership that it is based on (M-7). Replicas that came or went since then must not
 * make it fail, so this tracks the run of memberships that differ in nothing else.
 */
import type { LogIndex } from '../../base/brand.ts';
import { encodeMembership } from '../../raft/index.ts';
import type { IndexedMembership, Membership } from '../../raft/index.ts';

export class ReplicaChurn {
  #run: { readonly first: LogIndex; readonly last: LogIndex; readonly text: string } | undefined;

  /** `memberships` are those in the log, oldest first. */
  constructor(memberships: readonly IndexedMembership[]) {
    for (const membership of memberships) this.update(membership);
  }

  /** Call with each membership that comes into force, also after a truncation. */
  update({ index, membership }: IndexedMembership): void {
    const run = this.#run;
    const text = new TextDecoder().decode(encodeMembership(withoutReplicas(membership)));
    const isSame = run !== undefined && run.first <= index && run.text === text;
    this.#run = { first: isSame ? run.first : index, last: index, text };
  }

  /** Returns the index of the latest membership if only replicas have changed since `basedOn`, and else `basedOn`. */
  rebase(basedOn: LogIndex): LogIndex {
    const run = this.#run;
    return run !== undefined && run.first <= basedOn && basedOn <= run.last ? run.last : basedOn;
  }
}

function withoutReplicas(membership: Membership): Membership {
  const members = new Map([...membership.members].filter(([, { isReplica }]) => !isReplica));
  return { ...membership, members, learners: membership.learners.filter((id) => members.has(id)) };
}
