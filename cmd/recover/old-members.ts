/**
 * The recovered node stops the old members. The handshake already keeps the two clusters apart, but old members that
 * return could serve clients among themselves, so this looks for them and tells them to stop.
 */
import type { NodeWarning } from '../../api/index.ts';
import type { PeerInfo } from '../../service/index.ts';
import type { ClusterId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { ignoreFailure, KvorumError } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import { repeat, type Loop } from '../../base/loop.ts';
import type { Lineage, RecoveryCalls } from '../../rpc/index.ts';
import type { RecoveryRecord } from '../../storage/index.ts';

export const searchIntervalMs = 5000;
/** After this long, only an old member that dials this node is found. */
export const searchMsMax = 30 * 24 * 60 * 60_000;
/** Visits at a time. Callers name their own address, so there could be any number. */
const visitsMax = 64;

export type OldMembersDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly hello: (address: string) => Promise<Pick<PeerInfo, 'name' | 'clusterId'>>;
  readonly calls: Pick<RecoveryCalls, 'supersede'>;
  /** The peer addresses of the current members. */
  readonly memberAddresses: () => readonly string[];
  readonly onFatal: (error: unknown) => void;
};

export class OldMembers {
  readonly #record: RecoveryRecord;
  readonly #lineage: Lineage;
  readonly #deps: OldMembersDeps;
  readonly #visiting = new Set<string>();
  /** The latest old member that did not stop. */
  #running: { readonly message: string; readonly at: number } | undefined;
  readonly #searches: Loop;

  constructor(clusterId: ClusterId, record: RecoveryRecord, deps: OldMembersDeps) {
    this.#record = record;
    this.#lineage = { clusterId, formerClusterIds: record.formerClusterIds };
    this.#deps = deps;
    this.#searches = repeat(deps, () => this.#search(), this.#search());
  }

  /** Set while an old member runs and does not stop. */
  get warning(): NodeWarning | undefined {
    const running = this.#running;
    if (running === undefined || this.#deps.clock.monotonic() - running.at > 3 * searchIntervalMs)
      return undefined;
    return { code: 'OLD_MEMBER', message: running.message };
  }

  /** Handles a handshake from another cluster. Returns false if that cluster is not a former one. */
  onCall({
    clusterId,
    peerAddress,
  }: {
    readonly clusterId: ClusterId;
    readonly peerAddress: string;
  }): boolean {
    if (!this.#record.formerClusterIds.includes(clusterId)) return false;
    this.#visit(peerAddress);
    return true;
  }

  stop(): void {
    void this.#searches.stop();
  }

  /** Returns the delay until the next search. */
  #search(): number {
    const { clock, memberAddresses } = this.#deps;
    if (clock.wall() - this.#record.recoveredAt > searchMsMax) return Infinity;
    const current = memberAddresses();
    for (const address of this.#record.formerPeers)
      if (!current.includes(address)) this.#visit(address);
    return searchIntervalMs;
  }

  #visit(address: string): void {
    if (this.#visiting.has(address) || this.#visiting.size >= visitsMax) return;
    this.#visiting.add(address);
    this.#stopOldMember(address).then(() => this.#visiting.delete(address), this.#deps.onFatal);
  }

  async #stopOldMember(address: string): Promise<void> {
    const { clock, logger, hello, calls } = this.#deps;
    const found = await hello(address).catch(ignoreFailure);
    if (found?.clusterId === undefined || !this.#record.formerClusterIds.includes(found.clusterId))
      return;
    const { name } = found;
    try {
      await calls.supersede(address, this.#lineage);
      logger.info({ name, address }, 'stopped a member of the cluster from before the recovery');
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      const message =
        `${name} (${address}) belongs to the cluster from before the recovery, and may serve its old data. ` +
        `Stop it yourself: it did not stop when told to (${error.message})`;
      this.#running = { message, at: clock.monotonic() };
    }
  }
}
