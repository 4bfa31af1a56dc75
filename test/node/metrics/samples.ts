/** The state of a made-up node, from which the tests collect metrics. */
import type { MemberStatus, NodeStatus } from '../../../api/index.ts';
import { asLogIndex, asNodeId } from '../../../base/brand.ts';
import { Histogram } from '../../../base/metrics.ts';
import type { NodeSample } from '../../../node/metrics/node-sample.ts';
import { RaftMeters } from '../../../raft/meters.ts';
import { RequestMeter } from '../../../rpc/index.ts';
import { sampleStatus } from '../../rpc/grpc/fake-gateway.ts';
import { ManualClock } from '../../support/manual-clock.ts';

export function member(number: number, change: Partial<MemberStatus> = {}): MemberStatus {
  return {
    id: asNodeId(`00000000000000a${number}`),
    name: `n${number}`,
    peerAddress: '',
    grpcAddress: '',
    voter: true,
    matchIndex: asLogIndex(sampleStatus.commitIndex - 5),
    silentMs: 10,
    ...change,
  };
}

export function databaseOf(number: number) {
  const size = { entries: number, bytes: 10 * number, measuredMs: 1 };
  return {
    name: `db${number}`,
    usage: { reads: 1000 - number, writes: 2, messages: 3, size },
    quota: { bytes: number === 1 ? 40 : 0, readsPerSecond: 0, writesPerSecond: 0 },
    tokens: number,
    rateLimited: 0,
    streams: 0,
  };
}

export function sampleWith(status: Partial<NodeStatus> = {}): NodeSample {
  const depth = { database: 'shop', topic: 'mail', messages: 3, deadLetters: 1, ageMs: 1500 };
  const requests = new RequestMeter(new ManualClock());
  requests.operations.get.begin();
  return {
    status: {
      ...sampleStatus,
      members: [member(1), member(2), member(3)],
      backlogs: [{ task: 'expiry', amount: 0.2, ratio: 0.5, behindMs: 0 }],
      ...status,
    },
    requests,
    writesInFlight: 0,
    raft: new RaftMeters(),
    fsync: new Histogram(),
    logBytes: 1,
    streams: { watches: 0, changeFeeds: 0, consumers: 0, claims: 0 },
    queues: { depths: [depth], isTruncated: false },
    databases: [databaseOf(1)],
    group: undefined,
    backupSavedAtMs: undefined,
    warnings: [{ code: 'GRPC_PORT_OPEN', message: '' }],
    certificates: [{ setting: 'tls-cert', expiresAtMs: 2000 }],
    connections: { open: 1, limit: 10, refusals: 0 },
    eventLoopDelay: new Histogram(),
    startedAtMs: 0,
    heapBytes: 1,
    droppedLogLines: 0,
    scrub: { completedAtMs: 1000, repairedCount: 1 },
  };
}

export function sampleInGroup(): NodeSample {
  const groups = [{ name: 'g2', state: 'draining', clusterId: '', nodes: [] }];
  return {
    ...sampleWith({ group: 'g2', directory: { version: 1, groups } }),
    group: { settledCount: 1, ownerships: ['sealed', 'owned', 'absent'], moves: 1 },
  };
}
