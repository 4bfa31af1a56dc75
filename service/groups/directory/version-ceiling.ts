/** Keeps a group's cluster version at or below the first group's, so that one hold there holds every group (Z-18). */
import { oldestClusterVersion, latestClusterVersion } from '../../../api/model/index.ts';
import { ignoreFailure } from '../../../base/errors.ts';
import type { groupWire as wire } from '../../../storage/index.ts';
import { awaitClusterVersion } from '../../kv/version-gate.ts';
import type { GroupContext } from '../context.ts';

/** A group whose own members hold it back goes on after this long. */
const riseMsMax = 1000;

export class VersionCeiling {
  readonly #context: GroupContext;
  /** What this node last heard of the first group. */
  #firstVersion: number = oldestClusterVersion;

  constructor(context: GroupContext) {
    this.#context = context;
  }

  /** The highest version to which this group may rise now. */
  get version(): number {
    return this.#context.isFirst ? latestClusterVersion : this.#firstVersion;
  }

  /** Returns true if the version is news that lets this group rise. */
  hear(firstVersion: number = oldestClusterVersion): boolean {
    const { machine, onCeilingRaised } = this.#context.deps;
    const mayRise = firstVersion > Math.max(this.#firstVersion, machine.clusterVersion);
    this.#firstVersion = firstVersion;
    if (mayRise) onCeilingRaised();
    return mayRise;
  }

  /** Like `hear`, but waits for the rise: an enlistment stores only what the group's version knows. */
  async follow(firstVersion: number | undefined): Promise<void> {
    if (!this.hear(firstVersion)) return;
    const context = this.#context;
    const times = { deadline: context.deadlineIn(riseMsMax) };
    await awaitClusterVersion(this.#firstVersion, times, context.deps).catch(ignoreFailure);
  }

  /** A detached group also listens to a restored first group, which is reconnecting it. */
  async onCall({ kind, from, first }: wire.GroupRequest): Promise<void> {
    const { identity, groups } = this.#context.directory;
    if (first === undefined || this.#context.isFirst || first.rootId !== identity?.rootId) return;
    if (identity.isDetached && kind === 'describe') await this.follow(first.clusterVersion);
    else if (from === groups.get(0)?.clusterId) this.hear(first.clusterVersion);
  }
}

/** Returns why a cluster at `version` cannot become a group; empty if it can. */
export function findVersionObstacle(version: number, firstVersion: number): string {
  return version > firstVersion
    ? `these nodes are at cluster version ${version}, which is above the first group's; finish the upgrade of the first group, or start these nodes on empty data directories with --max-cluster-version set to the first group's version`
    : '';
}
