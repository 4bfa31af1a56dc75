/** What the parts of this folder share: the node, its applied directory, and the way to change that. */
import {
  GroupConflictError,
  InvalidRequestError,
  NoLeaderError,
  OutcomeUnknownError,
  UpgradeRequiredError,
} from '../../api/index.ts';
import {
  asMonotonicMs,
  type DatabaseNumber,
  type MonotonicMs,
  type Term,
} from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { regionOf } from '../../base/region.ts';
import type { Scheduler } from '../../base/scheduler.ts';
import type { Membership, RaftNode } from '../../raft/index.ts';
import {
  DatabaseRecords,
  encodeCommand,
  findChangeProblem,
  versionOfChange,
  groupWire as wire,
  isNewerGroup,
  type Applied,
  type CatalogResult,
  type DirectoryReads,
  type KvStateMachine,
  type ReadView,
  type UsageMeter,
  CorruptionError,
  isUnderRepair,
} from '../../storage/index.ts';
import { refusals } from '../kv/proposal-outcomes.ts';
import type { Gateway } from '../ports/gateway.ts';
import { ignoreFailure } from '../../base/errors.ts';
import { stopAdvice } from '../../base/pinned-messages.ts';
import { Wakeup } from '../../base/waits.ts';
import { LocationIndex, type Locations } from './directory/locations.ts';

export const groupDefaults = {
  /** The records of one batch of a move. */
  batchRecords: 2000,
  /** How long the source keeps its copy at least, so that reads in progress can end. */
  keptMs: 10_000,
  /** How long a copy that was set aside is kept (Z-16). */
  asideMs: 7 * 24 * 3_600_000,
  /** Between the balancer's surveys. */
  surveyMs: 5000,
};

export type GroupLimits = typeof groupDefaults;

export type GroupDeps = {
  readonly name: string;
  readonly clusterId: string;
  readonly limits: GroupLimits;
  /** If present, the cluster asks to become this group, and serves nothing until it is. */
  readonly joins: wire.GroupAddress | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly scheduler: Pick<Scheduler, 'start'>;
  readonly machine: KvStateMachine;
  /** Reads skip damaged records, so nothing may be copied from this state, or deleted in favor of it (S-19). */
  readonly isSalvaged?: boolean;
  readonly node: Pick<
    RaftNode<Applied>,
    'leaderTerm' | 'leadership' | 'proposeInternal' | 'fullDisks'
  >;
  readonly gateway: Gateway;
  readonly usage: Pick<UsageMeter, 'usageOf' | 'refresh'>;
  readonly backup: { awaitShipped(deadline: MonotonicMs): Promise<string | undefined> };
  readonly membership: () => Membership;
  /** How many voters could not commit a write now. Only a leader knows. */
  readonly impairedVoters: () => number;
  readonly disk: () => {
    readonly totalBytes: number;
    readonly freeBytes: number;
    readonly isTight: boolean;
  };
  /** Called when this group may rise to a higher cluster version. */
  readonly onCeilingRaised: () => void;
  readonly onFatal: (error: unknown) => void;
};

/** Why a group calls no other, and what to do. Only a detached group serves its databases meanwhile. */
const isolationReasons = {
  detached: 'was restored or recovered; run "kvorum group reconnect" on the first group',
  stale:
    'has lost changes that another group knows of, and serves nothing; start it on its newest data directories, or run "kvorum group reconnect" on it',
  replaced: `was replaced by a restored or recovered group, and serves nothing; point clients at the new nodes, and ${stopAdvice.replaced}`,
} as const;

type Isolation = keyof typeof isolationReasons;

const noGroup = wire.Group.decode(new Uint8Array());

export class GroupContext {
  readonly deps: GroupDeps;
  /** Each gives up the wait for a proposed change. */
  readonly #waits = new Set<() => void>();
  readonly #roleChange: Wakeup;
  readonly #index = new LocationIndex();
  #isStopped = false;
  #heardSuccessor: wire.Group | undefined;

  constructor(deps: GroupDeps) {
    this.deps = deps;
    this.#roleChange = new Wakeup(deps.clock);
  }

  get directory(): DirectoryReads {
    return this.deps.machine.catalog.directory;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Defined while this node leads, and has applied all that earlier leaders committed. */
  get term(): Term | undefined {
    const { node, machine, gateway } = this.deps;
    const isReady =
      !this.#isStopped && !gateway.isDiverged && machine.lastAppliedTerm === node.leaderTerm;
    return isReady ? node.leaderTerm : undefined;
  }

  /** The log time that the next entry would have. */
  get logTime(): number {
    return Math.max(this.deps.clock.wall(), this.deps.machine.now);
  }

  /** The record that has replaced or removed this group, which a node can learn of without a leader (Z-14). */
  get successor(): wire.Group | undefined {
    const { groups, ownNumber, isIsolated } = this.directory;
    const [listed, heard] = [groups.get(ownNumber), this.#heardSuccessor];
    if (listed === undefined || isIsolated) return undefined;
    if (heard !== undefined && isNewerGroup(heard, listed)) return heard;
    // A salvage's stand-in for a damaged record has no id.
    return listed.clusterId === this.deps.clusterId || listed.clusterId === '' ? undefined : listed;
  }

  hearOf(successor: wire.Group): void {
    if (isNewerGroup(successor, this.#heardSuccessor)) this.#heardSuccessor = successor;
  }

  get isolation(): Isolation | undefined {
    const { identity } = this.directory;
    if (identity === undefined) return undefined;
    if (identity.fence !== undefined) return identity.fence === 'stale' ? 'stale' : 'replaced';
    if (identity.isDetached) return 'detached';
    const { clusterId } = this.deps;
    return (this.successor?.clusterId ?? clusterId) === clusterId ? undefined : 'replaced';
  }

  get isIsolated(): boolean {
    return this.isolation !== undefined;
  }

  /** Empty unless the group is isolated. */
  get isolationReason(): string {
    const { isolation, directory } = this;
    return isolation === undefined
      ? ''
      : `group ${this.nameOfGroup(directory.ownNumber)} ${isolationReasons[isolation]}`;
  }

  requireConnected(): void {
    if (this.isIsolated) throw new GroupConflictError(this.isolationReason);
  }

  /** Returns an epoch or a generation above `last`. It follows the clock, so that no other history has it. */
  countOn(last: number): number {
    return Math.max(last + 1, Math.floor(this.deps.clock.wall()));
  }

  get awaitsEnlistment(): boolean {
    return this.deps.joins !== undefined && this.directory.identity === undefined;
  }

  /** Also true in a cluster without groups. */
  get isFirst(): boolean {
    return this.directory.ownNumber === 0 && !this.awaitsEnlistment;
  }

  /** Those that are not removed, in the order of `compareGroups`. */
  get groups(): readonly wire.Group[] {
    const listed = [...this.directory.groups.values()].filter(({ isRemoved }) => !isRemoved);
    return listed.length === 0 ? [this.own] : listed.toSorted(compareGroups);
  }

  /** This group as it is now, which the directory may not know yet. */
  get own(): wire.Group {
    const { clusterId, membership, joins } = this.deps;
    const members = [...membership().members.values()]
      .map((member) => ({
        name: member.name,
        peerAddress: member.peerAddress,
        grpcAddress: member.grpcAddress,
        region: regionOf(member),
      }))
      .toSorted((a, b) => (a.name < b.name ? -1 : 1));
    const listed = this.directory.groups.get(this.directory.ownNumber);
    return { ...(listed ?? { ...noGroup, name: joins?.name ?? 'g1' }), clusterId, members };
  }

  nameOfGroup(number: number): string {
    return this.directory.groups.get(number)?.name ?? 'g1';
  }

  nameOfDatabase(database: DatabaseNumber): string {
    return database === 0
      ? 'default'
      : (this.deps.machine.catalog.find(database)?.name ?? `#${database}`);
  }

  /** Read it again after a wait. */
  get locations(): Locations {
    return this.#index.update(this.deps.machine.catalog).locations;
  }

  /** See `LocationIndex.unsettled`. */
  get unsettled(): readonly number[] {
    return [...this.#index.update(this.deps.machine.catalog).unsettled];
  }

  /** Returns true if continuous backup has the entry at `index`. */
  hasBackedUp(index: number): boolean {
    const progress = this.deps.machine.backup?.progress;
    return progress?.clusterId === this.deps.clusterId && (progress.shipped?.index ?? -1) >= index;
  }

  deadlineIn(ms: number): MonotonicMs {
    return asMonotonicMs(this.deps.clock.monotonic() + ms);
  }

  requireTerm(term: Term): void {
    if (this.term !== term) throw new NoLeaderError();
  }

  /** Returns the encoded change. Throws a `KvorumError` unless every member of this group can apply it (N-9). */
  validate(change: wire.IGroupChange): Uint8Array {
    const bytes = wire.GroupChange.encode(change).finish();
    const decoded = wire.GroupChange.decode(bytes);
    const problem = findChangeProblem(decoded);
    if (problem !== undefined)
      throw new InvalidRequestError(`group ${this.own.name} refuses the change: ${problem}`);
    const [needed, current] = [versionOfChange(decoded), this.deps.machine.clusterVersion];
    if (needed > current)
      throw new UpgradeRequiredError(needed, current, 'the change', this.own.name);
    return bytes;
  }

  /** Commits a change in `term` only. Rejects with a `KvorumError`. */
  async change(term: Term, change: wire.IGroupChange): Promise<CatalogResult> {
    this.requireTerm(term);
    const command = encodeCommand({ kind: 'changeGroups', term, change: this.validate(change) });
    return await new Promise((resolve, reject) => {
      const giveUp = (): void => reject(new OutcomeUnknownError('the leader changed'));
      this.#waits.add(giveUp);
      this.deps.node.proposeInternal(term, command, (outcome) => {
        this.#waits.delete(giveUp);
        const result = outcome.kind === 'committed' ? outcome.result.result : undefined;
        if (outcome.kind === 'refused') reject(refusals[outcome.reason]());
        else if (result?.kind === 'catalog' && !this.deps.gateway.isDiverged) resolve(result);
        else giveUp();
      });
    });
  }

  async read<Result>(use: (view: ReadView) => Promise<Result>): Promise<Result> {
    if (this.#isStopped) throw new NoLeaderError();
    const view = this.deps.machine.openView();
    try {
      return await use(view);
    } finally {
      view.close();
    }
  }

  /** Returns a stored record, without blocking on the disk. */
  readonly fetch = async (key: string): Promise<string | undefined> => {
    if (this.#isStopped) throw new NoLeaderError();
    return await this.deps.machine.fetchStored(key);
  };

  recordsOf(database: DatabaseNumber): DatabaseRecords {
    const { machine } = this.deps;
    return new DatabaseRecords(machine.catalog.slots.addressOf(database), () =>
      machine.sessionsOf(database),
    );
  }

  /** Ends early if this node's role changes. */
  async pause(ms: number): Promise<void> {
    if (!this.#isStopped) await this.#roleChange.wait(ms);
  }

  onRoleChanged(): void {
    for (const end of this.#waits) end();
    this.#waits.clear();
    this.#roleChange.wake();
  }

  stop(): void {
    this.#isStopped = true;
    this.onRoleChanged();
  }
}

/** Returns the region of all its members, read replicas included; empty if they differ. */
export function regionOfGroup({ members }: Pick<wire.Group, 'members'>): string {
  const region = members[0]?.region ?? '';
  return members.every((member) => member.region === region) ? region : '';
}

export function isInRegion(group: Pick<wire.Group, 'members'>, region: string): boolean {
  return region === '' || regionOfGroup(group) === region;
}

/** For `catch`: rethrows a bug, and damage that this node must stop for. */
export function ignoreUnlessDamage(error: unknown): undefined {
  if (error instanceof CorruptionError && !isUnderRepair(error)) throw error;
  return ignoreFailure(error);
}

/** The first group, then by name, with g2 before g10. Numbers follow the order in which groups happened to join. */
export function compareGroups(a: wire.Group, b: wire.Group): number {
  return (
    Math.sign(a.number) - Math.sign(b.number) ||
    a.name.localeCompare(b.name, 'en', { numeric: true })
  );
}
