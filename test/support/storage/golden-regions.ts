/** The log in test/storage/golden/wal-regions. Like the other golden files, it is never regenerated. */
import { asLogIndex, asNodeId } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { encodeMembership } from '../../../raft/index.ts';
import type { Member, Membership } from '../../../raft/index.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import { Wal } from '../../../storage/wal/wal.ts';
import { immediateClock } from '../immediate-clock.ts';
import {
  CLUSTER_ID,
  NODE_ID,
  makeEntry,
  makeFirstEntry,
  makeHardState,
  makeWrite,
} from '../wal/log-fixtures.ts';

const replicaId = asNodeId('0123456789abcdff');
const voter: Member = {
  name: 'n1',
  peerAddress: '127.0.0.1:4514',
  grpcAddress: '127.0.0.1:4513',
  region: 'us',
  zone: 'us-1a',
};
const replica: Member = {
  name: 'r1',
  peerAddress: '127.0.0.1:4524',
  grpcAddress: '127.0.0.1:4523',
  region: 'eu',
  staysLearner: true,
  isReplica: true,
};

export const regionalMembership: Membership = {
  voters: [NODE_ID],
  learners: [replicaId],
  members: new Map([
    [NODE_ID, voter],
    [replicaId, replica],
  ]),
  placement: { leaderRegions: ['us'], readLeaseRegions: ['eu', 'us'] },
};

export async function openRegionalLog(directory: string): Promise<Wal> {
  return await Wal.open(
    { directory, clusterId: CLUSTER_ID, nodeId: NODE_ID, incarnation: 1, segmentBytes: 4096 },
    { disk: new NodeDisk(), clock: immediateClock, logger: silentLogger },
  );
}

/** Writes `regionalMembership` into a snapshot marker at entry 2, and into entry 3. */
export async function writeRegionalLog(directory: string): Promise<void> {
  const first = { hardState: makeHardState(1, 1), entries: [makeFirstEntry()] };
  const owner = { clusterId: CLUSTER_ID, nodeId: NODE_ID };
  await Wal.create({ directory, ...owner, first }, { disk: new NodeDisk() });
  const log = await openRegionalLog(directory);
  const command = encodeMembership(regionalMembership);
  const changes = [2, 3].map((index) => makeEntry({ index, kind: 'config', command }));
  await log.append(makeWrite(1, changes, { hardState: makeHardState(1, 3) }));
  const index = asLogIndex(2);
  await log.compact({ index, membership: { index, membership: regionalMembership } });
  await log.close();
}
