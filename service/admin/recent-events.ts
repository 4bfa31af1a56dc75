/** What has happened to this node lately, for the console and `kvorum doctor`. It is kept in memory only. */
import type { NodeEvent } from '../../api/index.ts';
import type { NodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { describeElection, type Audit } from '../../base/pinned-messages.ts';
import type { CoreEvent, Membership } from '../../raft/index.ts';

/** The limit is for each kind, so that a burst of one kind cannot push out the others. */
const eventsMax = 32;
const messageCharactersMax = 300;

type Kind = 'election' | 'membership' | 'snapshot' | 'health' | 'admin';

export class RecentEvents {
  readonly #clock: Clock;
  readonly #nameOf: (id: NodeId) => string;
  /** Oldest first. */
  readonly #events: NodeEvent[] = [];

  constructor(deps: { readonly clock: Clock; readonly nameOf: (id: NodeId) => string }) {
    this.#clock = deps.clock;
    this.#nameOf = deps.nameOf;
  }

  /** Administrative actions name their actors and arguments, so only admins see them. */
  list({ isAdmin }: { readonly isAdmin: boolean }): readonly NodeEvent[] {
    return this.#events.filter(({ kind }) => isAdmin || kind !== 'admin');
  }

  add(kind: Kind, message: string, actor?: string, audit?: Audit): void {
    const ofKind = this.#events.filter((event) => event.kind === kind);
    const [oldest] = ofKind;
    if (oldest !== undefined && ofKind.length >= eventsMax)
      this.#events.splice(this.#events.indexOf(oldest), 1);
    this.#events.push({
      timeMs: Math.floor(this.#clock.wall()),
      kind,
      message: shorten(message),
      ...(actor !== undefined && { actor }),
      ...(audit && { audit }),
    });
  }

  onCoreEvent(event: CoreEvent): void {
    if (event.kind === 'leaderChanged' && event.leader !== undefined) {
      this.add('election', describeElection(this.#nameOf(event.leader), event.term));
    } else if (event.kind === 'transferToPreferred') {
      this.add('election', `hands over to ${this.#nameOf(event.target)}, in a preferred region`);
    } else if (event.kind === 'membershipChanged' && event.membership.votersOld === undefined) {
      this.add('membership', describeMembers(event.membership));
    } else if (event.kind === 'snapshotInstalled') {
      this.add('snapshot', `installed a snapshot at index ${event.last.index}`);
    } else {
      const alarm = this.#describeAlarm(event);
      if (alarm !== undefined) this.add('health', alarm);
    }
  }

  #describeAlarm(event: CoreEvent): string | undefined {
    if (event.kind === 'diverged') return `the state of ${this.#nameOf(event.node)} diverged`;
    if (event.kind === 'stateDisputed') return 'the states differ, and no quorum agrees';
    if (event.kind === 'peerLostState')
      return `${this.#nameOf(event.peer)} lost entries that it had acknowledged`;
    return event.kind === 'clockChanged' ? clockMessages[event.clock.kind] : undefined;
  }
}

const clockMessages = {
  unknown: undefined,
  right: 'the clock agrees with the others again',
  off: 'the clock is skewed',
  disputed: 'the clocks differ, and no majority agrees',
} as const;

function describeMembers({ voters, learners, members }: Membership): string {
  const namesOf = (ids: readonly NodeId[]): string =>
    ids
      .map((id) => members.get(id)?.name ?? id)
      .toSorted()
      .join(', ');
  return `voters: ${namesOf(voters)}${learners.length > 0 ? `; learners: ${namesOf(learners)}` : ''}`;
}

export function shorten(text: string): string {
  if (text.length <= messageCharactersMax) return text;
  // Do not split a surrogate pair.
  return `${text.slice(0, messageCharactersMax - 1).replace(/[\uD800-\uDBFF]$/, '')}…`;
}
