/** The examples in docs/internals/formats.md and golden/format-examples.txt, encoded by the current code. */
import { storeFileTokens } from '../../../storage/identity/stored-file-tokens.ts';
import { storeTimeout } from '../../../storage/identity/stored-timeout.ts';
import { asLogIndex, asNodeId, asTerm, asWallMs } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { encodeMembership } from '../../../raft/index.ts';
import type { Membership } from '../../../raft/index.ts';
import type { EngineWrite } from '../../../storage/engine/engine.ts';
import { Generations } from '../../../storage/engine/generations.ts';
import { MemoryEngine } from '../../../storage/engine/memory-engine.ts';
import { storeBootstrapRecord } from '../../../storage/identity/bootstrap-record.ts';
import { storePeerStarts } from '../../../storage/identity/peer-starts.ts';
import { openIdentity } from '../../../storage/identity/identity.ts';
import { ApplyJournal } from '../../../storage/kv/memtable/apply-journal.ts';
import { encodeDatabase, encodeToken } from '../../../storage/kv/catalog/catalog-record.ts';
import { encodeCheckpointMark } from '../../../storage/kv/memtable/checkpoint-mark.ts';
import { countCheckOf, rangeCheckOf } from '../../../storage/kv/model/checked-range.ts';
import { encodeCommand, encodeCommandResult } from '../../../storage/kv/command-codec.ts';
import { encodeKey, formatVersionstamp, versionstampAt } from '../../../api/model/index.ts';
import {
  bytesOfText,
  databaseKey,
  metaAppliedKey,
  sessionKey,
  textOfBytes,
  tokenKey,
  userDataPrefix,
} from '../../../storage/kv/model/keyspace.ts';
import { expiryKey, wireOfExpiryKey } from '../../../storage/kv/expiry/expiry-key.ts';
import { encodeDelivery, queueKey } from '../../../storage/kv/queue/queue-keys.ts';
import { encodeDeadLetter, encodeQueueSummary } from '../../../storage/kv/queue/queue-records.ts';
import { encodeQueuedMessage } from '../../../storage/kv/queue/queued-message.ts';
import { withEnvelope } from '../../../storage/kv/record-checksum.ts';
import { encodeRecord, inRawForm } from '../../../storage/kv/model/record.ts';
import {
  addToTotals,
  encodeEnd,
  encodeHeader,
  encodeRecords,
  noTotals,
} from '../../../storage/kv/snapshot/snapshot-format.ts';
import { encodeResponse, encodeSession } from '../../../storage/kv/model/session-record.ts';
import { writeHint } from '../../../storage/wal/durable-hint.ts';
import {
  batchFrameLength,
  encodeBatchFrame,
  encodeSegmentEnd,
  paddedLength,
} from '../../../storage/wal/frame.ts';
import { encodeSegmentHeader, segmentSalt } from '../../../storage/wal/segment-header.ts';
import { encodeMarkerFrame } from '../../../storage/wal/snapshot-marker.ts';
import { textOfCommit } from './change-text.ts';
import {
  pointerTo,
  putFileRecord,
  putValueRecord,
} from '../../../storage/engine/value-log/value-index.ts';
import { regionalMembership } from './golden-regions.ts';
import { CLUSTER_ID, NODE_ID, FrozenClock, makeEntry, makeHardState } from '../wal/log-fixtures.ts';
import { seededRandom } from '../seeded-random.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';
import { simEngineOpener } from './machine-snapshots.ts';

const owner = { clusterId: CLUSTER_ID, nodeId: NODE_ID };
const key = encodeKey(['a', 1n]);
const value = { bytes: Uint8Array.of(0xff, 0x2a), encoding: 'bytes' } as const;
const versionstamp = versionstampAt(asLogIndex(258));
const commit = {
  index: asLogIndex(258),
  isExpiry: false,
  writes: new Map([
    [userDataPrefix(0) + textOfBytes(key), encodeRecord(value, formatVersionstamp(versionstamp))],
    [userDataPrefix(0) + textOfBytes(encodeKey(['b'])), undefined],
  ]),
};

const member = { name: 'n1', peerAddress: '127.0.0.1:4514', grpcAddress: '127.0.0.1:4513' };
const membership: Membership = {
  voters: [NODE_ID],
  learners: [],
  members: new Map([[NODE_ID, member]]),
};

const dueAt = 1_700_000_000_258;
const enqueue = {
  payload: Uint8Array.of(0xff, 0x0f, 0x54),
  deadlineMs: dueAt,
  keysIfUndelivered: [key],
  backoffMs: [100, 200],
};

const queuePlace = { slot: 0, deadlineMs: dueAt, versionstamp, position: 1 };

const createdAt = asWallMs(1_700_000_000_258);
const database = {
  number: 1,
  id: '01234567-89ab-4cde-8f01-23456789abcd',
  name: 'shop',
  createdAt,
  isDropped: false,
};
const token = {
  id: '0123456789abcdef',
  hash: 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855',
  tokenKind: 'readOnly' as const,
  database: 1,
  createdAt,
  label: 'ci',
};

const session = {
  database: 0,
  ttlMs: 600,
  lastUse: asWallMs(1_700_000_000_258),
  lastUseIndex: asLogIndex(258),
  ackedUpTo: 2,
  responses: [
    encodeResponse(3, {
      digest: { high: 0x01_23_45_67, low: -2 },
      result: { kind: 'committed', versionstamp },
    }),
  ],
};

/** Maps each example's name to its expected bytes. */
export async function encodeExamples(): Promise<ReadonlyMap<string, Uint8Array>> {
  const salt = segmentSalt(owner, 2);
  const batch = { hardState: makeHardState(1, 1), entries: [makeEntry({ index: 2 })] };
  const frame = new Uint8Array(paddedLength(batchFrameLength(batch)));
  const chain = encodeBatchFrame(
    frame,
    0,
    { prevChain: 0x0a0b0c0d, frame: 2, durableFrame: 1, salt },
    batch,
  );
  const end = new Uint8Array(32);
  encodeSegmentEnd(end, 0, { prevChain: chain, frame: 3, durableFrame: 2, salt });
  const place = { prevChain: chain, frame: 3, durableFrame: 2 };
  const marker = {
    base: { index: asLogIndex(258), term: asTerm(3) },
    membership: { index: asLogIndex(1), membership },
    hardState: makeHardState(3, 258),
    isRebase: false,
  };
  const files = await encodeFiles();
  const expiresAt = 1_700_000_000_258;
  const dataKey = userDataPrefix(0) + textOfBytes(key);
  const stamp = formatVersionstamp(versionstamp);
  const indexKey = expiryKey({ dataKey, expiresAt, versionstamp: stamp });
  const userKey = userDataPrefix(0) + textOfBytes(key);
  const placed = { file: 2, position: 4096, length: 3072 };
  const record = encodeRecord(value, formatVersionstamp(versionstamp));
  const large = { bytes: new Uint8Array(2048).fill(0xff), encoding: 'bytes' } as const;
  const largeRecord = encodeRecord(large, formatVersionstamp(versionstamp));
  const [journalWrite] = await encodeJournal();
  return new Map([
    [
      'segment-header',
      encodeSegmentHeader({
        owner,
        number: 2,
        firstIndex: 1,
        firstFrame: 1,
        durableFrame: 1,
        prevChain: 0,
        incarnation: 1,
      }),
    ],
    ['batch-frame', frame],
    ['end-frame', end],
    ['marker-frame', encodeMarkerFrame(marker, { ...place, salt }).bytes],
    ...files,
    ...(await encodeSnapshot()),
    ['user-key', bytesOfText(userDataPrefix(0) + textOfBytes(key))],
    ['record', bytesOfText(encodeRecord(value, formatVersionstamp(versionstamp)))],
    [
      'expiring-record',
      bytesOfText(encodeRecord(value, formatVersionstamp(versionstamp), expiresAt)),
    ],
    ['envelope', bytesOfText(withEnvelope({ kind: 'put', key: userKey, value: record }).value)],
    ['value-pointer', bytesOfText(pointerTo(placed))],
    ['value-file-record', keyAndValueOf(putFileRecord(2, 7168))],
    ['value-record', keyAndValueOf(putValueRecord({ ...placed, key: userKey }))],
    ['raw-record', bytesOfText(inRawForm(userKey, largeRecord).slice(0, 24))],
    [
      'command-version',
      encodeCommand({ kind: 'raiseClusterVersion', term: asTerm(3), version: 2 }),
    ],
    ['expiry-key', bytesOfText(indexKey)],
    ['versionstamp', versionstamp],
    ['session-key', bytesOfText(sessionKey(5))],
    ['session', bytesOfText(encodeSession(session))],
    ['message-key', bytesOfText(queueKey(queuePlace))],
    ['message', bytesOfText(encodeQueuedMessage({ ...enqueue, attempts: 0 }))],
    ['named-message-key', bytesOfText(queueKey({ ...queuePlace, topic: 'mail' }))],
    ['delivery', encodeDelivery({ key: queueKey(queuePlace), attempts: 2 })],
    [
      'queue-summary',
      bytesOfText(
        encodeQueueSummary({ messages: 3, deadLetters: 1, newestDeadLetter: 2, takenKeys: 0 }) ??
          '',
      ),
    ],
    [
      'queue-summary-with-account',
      bytesOfText(
        encodeQueueSummary({
          messages: 3,
          deadLetters: 1,
          newestDeadLetter: 2,
          takenKeys: 0,
          account: { firstNumber: 1, bytes: 96, dropped: 1, droppedAt: 1_700_000_000_000 },
        }) ?? '',
      ),
    ],
    [
      'dead-letter',
      bytesOfText(
        encodeDeadLetter({ diedAt: dueAt, id: queuePlace, message: { ...enqueue, attempts: 3 } }),
      ),
    ],
    ['changes', bytesOfText(textOfCommit(commit))],
    ['database-key', bytesOfText(databaseKey(1))],
    ['database', bytesOfText(encodeDatabase(database))],
    ['token-key', bytesOfText(tokenKey(token.id))],
    ['token', bytesOfText(encodeToken(token))],
    ['applied-key', bytesOfText(metaAppliedKey)],
    [
      'checkpoint-mark',
      encodeCheckpointMark({
        index: asLogIndex(258),
        term: asTerm(3),
        now: asWallMs(1_700_000_000_258),
        hash: { chain: { high: 0x01_23_45_67, low: -2 }, compared: { high: 1, low: 2 } },
      }),
    ],
    ['journal-key', bytesOfText(journalWrite?.key ?? '')],
    ['journal-value', bytesOfText(journalWrite?.kind === 'put' ? journalWrite.value : '')],
    [
      'expiring-command',
      encodeCommand({
        kind: 'atomic',
        database: 0,
        checks: [],
        mutations: [{ kind: 'set', key, value, expiry: { kind: 'in', ms: 258 } }],
      }),
    ],
    [
      'expire-command',
      encodeCommand({
        kind: 'expireEntries',
        term: asTerm(3),
        indexKeys: [wireOfExpiryKey(indexKey)],
      }),
    ],
    [
      'command',
      encodeCommand({
        kind: 'atomic',
        database: 0,
        checks: [{ key, versionstamp }],
        mutations: [{ kind: 'set', key, value }],
        origin: { nodeId: NODE_ID, requestId: 7, incarnation: 2 },
      }),
    ],
    [
      'command-enqueue',
      encodeCommand({
        kind: 'atomic',
        database: 0,
        checks: [],
        mutations: [],
        enqueues: [enqueue],
      }),
    ],
    [
      'command-queue',
      encodeCommand({
        kind: 'atomic',
        database: 0,
        checks: [],
        mutations: [],
        enqueues: [{ ...enqueue, deadlineMs: 0, delayMs: 258, topic: 'mail' }],
        acknowledgements: [Uint8Array.of(7)],
      }),
    ],
    [
      'command-range-check',
      encodeCheck(rangeCheckOf(aToB, [{ key: aToB.start, versionstamp: new Uint8Array(10) }])),
    ],
    ['command-count-check', encodeCheck(countCheckOf(aToB, { count: 3, atLeast: true }))],
    ['result', encodeCommandResult({ kind: 'committed', versionstamp })],
  ]);
}

const aToB = { start: Buffer.from('a'), end: Buffer.from('b') };

function encodeCheck(check: ReturnType<typeof rangeCheckOf>): Uint8Array {
  const checks = [{ ...check, range: { ...check.range, passesUntil: 258 } }];
  return encodeCommand({ kind: 'atomic', database: 0, checks, mutations: [] });
}

async function encodeFiles(): Promise<readonly (readonly [string, Uint8Array])[]> {
  const disk = new SimDisk(1);
  const clock = new FrozenClock();
  const random = seededRandom(1);
  await openIdentity({ directory: '/node', name: 'n1' }, { disk, clock, random });
  await storeBootstrapRecord(
    '/node',
    { clusterId: CLUSTER_ID, membership, stampedAt: asWallMs(1_700_000_000_000) },
    { disk },
  );
  const start = { incarnation: 7, startedAtMs: 1_700_000_000_258, isRolledBack: false };
  await storePeerStarts('/node', new Map([[asNodeId('0123456789abcdee'), start]]), { disk });
  await storeTimeout({ directory: '/node', disk }, 500);
  await storeFileTokens(
    { directory: '/node', disk },
    { admin: ['a'.repeat(64), 'b'.repeat(64)], full: [] },
  );
  await writeHint(await disk.open('/node/hint', { create: true }), owner, 2);
  return [
    ['identity', disk.contents('/node/identity') ?? new Uint8Array()],
    ['founding', disk.contents('/node/founding') ?? new Uint8Array()],
    [
      'membership-regions',
      Buffer.concat([encodeMembership(regionalMembership), Buffer.from('\n')]),
    ],
    ['peers', disk.contents('/node/peers') ?? new Uint8Array()],
    ['timeout', disk.contents('/node/timeout') ?? new Uint8Array()],
    ['file-tokens', disk.contents('/node/file-tokens') ?? new Uint8Array()],
    ['hint', disk.contents('/node/hint') ?? new Uint8Array()],
  ];
}

/** A one-record snapshot, with its CURRENT file and marker. */
async function encodeSnapshot(): Promise<readonly (readonly [string, Uint8Array])[]> {
  const disk = new SimDisk(1);
  const deps = { disk, openEngine: simEngineOpener(disk), logger: silentLogger };
  await Generations.open({ directory: '/state' }, deps);
  const last = { index: asLogIndex(258), term: asTerm(3) };
  const header = {
    meta: { id: '0123456789abcdef-2-1', last, membership: { index: asLogIndex(1), membership } },
    mark: {
      ...last,
      now: asWallMs(1_700_000_000_258),
      hash: { chain: { high: 0x01_23_45_67, low: -2 }, compared: { high: 1, low: 2 } },
    },
  };
  const record = encodeRecord(value, formatVersionstamp(versionstamp));
  const records = encodeRecords([[userDataPrefix(0) + textOfBytes(key), record]]);
  const totals = addToTotals(noTotals, { count: 1, bytes: records });
  return [
    ['state-current', disk.contents('/state/CURRENT') ?? new Uint8Array()],
    ['snapshot-header', encodeHeader(header)],
    ['snapshot-records', records],
    ['snapshot-end', encodeEnd(totals)],
  ];
}

async function encodeJournal(): Promise<readonly EngineWrite[]> {
  const journal = await ApplyJournal.open(new MemoryEngine(), asLogIndex(0));
  return journal.record({ first: asLogIndex(1), last: asLogIndex(258) });
}

function keyAndValueOf(write: EngineWrite): Uint8Array {
  return bytesOfText(write.key + (write.kind === 'put' ? write.value : ''));
}
