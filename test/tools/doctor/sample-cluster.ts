/** A cluster with nothing to find, which tests break in one place. */
import type { BackupStatus, MemberStatus, NodeDetails, NodeStatus } from '../../../api/index.ts';
import type { Placement } from '../../../base/region.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { FakeClient } from '../../cmd/fake-client.ts';
import { addressOf, idOf, sampleMembers, sampleStatus } from '../../cmd/node-status.ts';
import { healthy } from '../../support/sample-health.ts';

export const nowMs = Date.UTC(2030, 0, 31);
export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;
export const point = { index: asLogIndex(99), timeMs: nowMs - 1000 };

export const backup: BackupStatus = {
  target: '/mnt/backups',
  everyMs: dayMs,
  keepMs: 7 * dayMs,
  isEncrypted: false,
  restorable: point,
  lastFull: point,
  problem: undefined,
  gaps: [],
};

const replica = { voter: false, standing: 'learner', staysLearner: true, isReplica: true } as const;

/** Of each two nodes, the later measures a little more. */
const roundTripsMs = new Map([
  ['eu us', 90],
  ['asia us', 190],
  ['asia eu', 160],
]);

export class SampleCluster {
  readonly client = new FakeClient();
  readonly endpoints: readonly string[];

  constructor(size = 3) {
    const names = Array.from({ length: size }, (_, at) => `n${at + 1}`);
    this.endpoints = names.map(addressOf);
    const members = names.map((name) => ({
      id: idOf(name),
      name,
      peerAddress: `${name}:4514`,
      grpcAddress: addressOf(name),
      voter: true,
      matchIndex: asLogIndex(100),
      silentMs: 10,
    }));
    const details = {
      wallTimeMs: nowMs,
      totals: undefined,
      certificates: [{ setting: 'tls-cert', expiresAtMs: nowMs + 30 * dayMs }],
      events: [],
      backupSavedAtMs: undefined,
    };
    for (const name of names) {
      const status = sampleStatus(name, {
        role: name === 'n1' ? 'leader' : 'follower',
        uptimeMs: dayMs,
        diskRoom: { freeBytes: 2 ** 30, isLow: false },
        members,
        backup,
        targetReach: { isChecked: name !== 'n1', problem: '', isOnDataDisk: false },
        health: healthy,
        details,
      });
      this.client.statuses.set(addressOf(name), status);
    }
  }

  /** Changes what the named nodes report; undefined removes a field. */
  set(
    names: string,
    change: { [Field in keyof NodeStatus]?: NodeStatus[Field] | undefined },
  ): this {
    for (const status of this.#statusesOf(names)) Object.assign(status, change);
    return this;
  }

  setDetails(names: string, change: Partial<NodeDetails>): this {
    for (const status of this.#statusesOf(names))
      Object.assign(status, { details: { ...status.details, ...change } });
    return this;
  }

  /** Changes what the leader reports about a member. */
  setMember(name: string, change: Partial<MemberStatus>): this {
    const members = this.#statusesOf('n1')[0]?.members ?? [];
    return this.set('n1', {
      members: members.map((each) => (each.name === name ? { ...each, ...change } : each)),
    });
  }

  /**
   * Puts n1, n2, … in the given `region` or `region/zone`; a final `*` makes a replica. Every node reports the same
   * membership, and every member of a region with read leases but the leader holds one.
   */
  place(locations: string, placement: Partial<Placement> = {}): this {
    const { leaderRegions = [], readLeaseRegions = [] } = placement;
    const placed = locations.split(' ').map((location, at) => {
      const [region = '', zone] = location.replace('*', '').split('/');
      return {
        region,
        ...(zone !== undefined && { zone }),
        ...(location.endsWith('*') && replica),
        holdsReadLease: at > 0 && readLeaseRegions.includes(region),
      };
    });
    const membership = {
      index: asLogIndex(8),
      isCommitted: true,
      isJoint: false,
      transferTarget: undefined,
      placement: { leaderRegions, readLeaseRegions },
    };
    for (const [own, status] of this.#statusesOf('all').entries()) {
      const members = status.members.map((member, at) => {
        const pair = [own, at]
          .map((each) => placed[each]?.region ?? '')
          .toSorted()
          .join(' ');
        const measured = at !== own && {
          roundTripMs: (roundTripsMs.get(pair) ?? 1) + (own > at ? 7 : 0),
        };
        return { ...member, ...placed[at], ...measured };
      });
      const holdsReadLease = placed[own]?.holdsReadLease;
      Object.assign(status, { members, membership, holdsReadLease, electionTimeoutMs: 2000 });
      if (own === 0) this.client.view = sampleMembers({ members, membership });
    }
    return this;
  }

  /** The node does not respond to the caller. */
  hide(name: string): this {
    this.client.statuses.delete(addressOf(name));
    return this;
  }

  kill(name: string): this {
    return this.setMember(name, { silentMs: 60_000 }).hide(name);
  }

  #statusesOf(names: string): readonly NodeStatus[] {
    const all = [...this.client.statuses.values()];
    return all.filter(({ name }) => names === 'all' || names.split(' ').includes(name));
  }
}
