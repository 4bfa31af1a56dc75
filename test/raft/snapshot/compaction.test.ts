import { describe, expect, it } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { compactionTarget, defaultCompactionConfig } from '../../../raft/snapshot/compaction.ts';
import type { LogUse } from '../../../raft/snapshot/compaction.ts';

const config = {
  ...defaultCompactionConfig,
  compactAfterEntries: 1000,
  compactAfterBytes: 1_000_000,
  trailingEntries: 200,
  pinEntriesMax: 5000,
  pinBytesMax: 4_000_000,
};

type Numbers = {
  readonly base?: number;
  readonly sizeBytes?: number;
  readonly applied?: number;
  readonly durable?: number;
  readonly sending?: number;
  readonly peers?: readonly number[];
};

function target(given: Numbers): number | undefined {
  const { base = 0, sizeBytes = 0, applied = 2000, durable = 2000, sending, peers = [] } = given;
  const use: LogUse = {
    base: asLogIndex(base),
    sizeBytes,
    applied: asLogIndex(applied),
    durable: asLogIndex(durable),
    sending: sending === undefined ? undefined : asLogIndex(sending),
    peers: peers.map(asLogIndex),
  };
  return compactionTarget(use, config);
}

describe('the compaction target', () => {
  it.each<[string, Numbers, number | undefined]>([
    ['leaves the trailing entries (S-3)', {}, 1800],
    ['is undefined before enough entries are applied (S-1)', { applied: 999 }, undefined],
    ['counts from where the log begins', { base: 1500 }, undefined],
    ['never passes the durable index of the state machine', { durable: 1300 }, 1300],
    ['waits for a snapshot that is being sent', { sending: 700 }, 700],
    ['ignores a snapshot if the log is too large', { sizeBytes: 4_000_000, sending: 400 }, 1800],
    ['waits for a peer that catches up', { peers: [1900, 400] }, 400],
    ['ignores a peer that lags too far', { applied: 9000, durable: 9000, peers: [3000] }, 8800],
    ['waits for a peer even if the log is large', { sizeBytes: 3_999_999, peers: [400] }, 400],
    ['ignores peers if the log is too large', { sizeBytes: 4_000_000, peers: [400] }, 1800],
    ['is undefined for only a few entries', { peers: [3] }, undefined],
    [
      'comes early if the log is large, and leaves less',
      { applied: 400, sizeBytes: 2_000_000 },
      200,
    ],
  ])('%s', (_name, given, expected) => {
    expect(target(given)).toBe(expected);
  });
});

it('keeps the entries after the kept index, also in a log that no peer may pin', () => {
  const [base, applied] = [asLogIndex(0), asLogIndex(2000)];
  const use = { base, sizeBytes: 5e6, applied, durable: applied, sending: undefined, peers: [] };
  expect(compactionTarget({ ...use, kept: asLogIndex(700) }, config)).toBe(700);
  expect(compactionTarget({ ...use, kept: base }, config)).toBeUndefined();
});
