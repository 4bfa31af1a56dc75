import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import * as limits from '../../api/limits.ts';
import * as index from '../../api/model/index-limits.ts';
import * as queue from '../../api/queue-limits.ts';
import { loadIdleMs, uploadedBlob } from '../../api/model/index.ts';
import { holdMs } from '../../rpc/kvconnect/limits.ts';
import * as relay from '../../rpc/relay/limits.ts';

const read = (page: string): string =>
  readFileSync(join(import.meta.dirname, '../../docs', page), 'utf8');
const count = (value: number): string => value.toLocaleString('en-US');
const bytes = (value: number): string => `${count(value)} bytes`;
const mib = (value: number): string => `${value / 1024 / 1024} MiB`;
const seconds = (ms: number): string => `${ms / 1000} s`;

test('docs/reference/limits.md has the limits of the code', () => {
  const page = read('reference/limits.md');
  const tables = page.slice(0, page.indexOf('## Transport'));
  const rows = [...tables.matchAll(/^\| (?!What|---)(.+?) \| (.+?) \|/gm)];
  expect(Object.fromEntries(rows.map(([, what = '', limit]) => [what, limit]))).toEqual({
    'Encoded key': bytes(limits.keyBytesMax),
    'Checked key or range boundary': bytes(limits.boundaryBytesMax),
    Value: bytes(limits.valueBytesMax),
    'Checks in a write': count(limits.checksMax),
    'Checks in a validation, or in a write with a range check': count(limits.transactionChecksMax),
    'Range checks in a request': count(limits.rangeChecksMax),
    'Entries of those range checks': `${count(limits.checkedEntriesMax)} entries, ${bytes(limits.rangeCheckBytesMax)}`,
    'Range checks that await the leader': count(limits.undecidedRangesMax),
    'Mutations and messages in a write': count(limits.mutationsMax),
    'Range deletions in a write': count(limits.rangeDeletesMax),
    Blob: mib(limits.blobBytesMax),
    'Chunks of a blob': `${count(limits.blobChunksMax)} of ${limits.blobChunkBytesMax / 1024} KiB`,
    'Total size of a write': bytes(limits.atomicBytesMax),
    'Keys in a get': count(limits.getKeysMax),
    'Keys in a watch': count(limits.watchKeysMax),
    'Response to a get, or state of a watch': mib(limits.getResponseBytesMax),
    'Request message or HTTP body': mib(limits.requestBytesMax),
    'Protobuf fields in a request': count(limits.fieldsMax),
    'Message of a list': `${limits.listChunkEntriesMax} entries, ${limits.listChunkBytesMax / 1024} KiB`,
    'Indexes in a database': count(index.indexesMax),
    'Name of an index': `${index.indexNameCharactersMax} characters`,
    'Fields of an index': count(index.indexFieldsMax),
    '`depth`': `1 to ${index.indexDepthMax}`,
    'Fields in `where`': count(index.indexConditionsMax),
    'Path of a field': `${index.fieldCharactersMax} characters, ${index.fieldNamesMax} levels`,
    'Encoded index key': bytes(index.indexKeyBytesMax),
    'Elements of an indexed array or Set': count(index.indexedElementsMax),
    'Index entries of a write': `${count(index.indexEntriesPerCommitMax)} keys, ${mib(index.indexBytesPerCommitMax)}`,
    Connections: count(limits.connectionsMax),
    'Streams on a connection': count(limits.streamsPerConnectionMax),
    'Calls in flight': count(limits.callsInFlightMax),
    'Pipelined requests in flight': count(limits.pipelinedOnNodeMax),
    'Writes in flight': count(limits.writesInFlightMax),
    'Bytes of requests in flight': mib(limits.arrivingBytesMax),
    'Results that the JSON API has yet to convert': mib(limits.callBytesInFlightMax),
    'Bytes of unread responses': mib(limits.callBytesInFlightMax),
    'Open lists': count(limits.listStreamsMax),
    'Watches and live lists': count(limits.watchesMax),
    'Page of a live list': `${count(limits.livePageEntriesMax)} entries, ${mib(limits.livePageBytesMax)}`,
    'Streams in one request of [a page](../guide/web.md#connections)': count(
      limits.multiplexedCallsMax,
    ),
    'Keys of all watches': `${count(limits.watchedKeysMax)} keys, ${mib(limits.watchedKeyBytesMax)}`,
    'Change feeds': count(limits.changeReadersMax),
    'Calls that a node serves for other groups': `${count(limits.callsInFlightMax)} calls, ${mib(limits.arrivingBytesMax)} of requests, ${mib(limits.callBytesInFlightMax)} of unsent responses`,
    'Requests that a node has yet to send': mib(limits.arrivingBytesMax),
    'In transit between two nodes': `About ${relay.windowBytes / 1024} KiB each way; a message counts ${bytes(relay.frameCostBytes)} more`,
    'In transit for one stream': 'One message each way',
    'Groups that a call asks in a row': count(relay.hopsMax),
    'Wait for a move': `The call's deadline; ${seconds(holdMs)} in KV Connect`,
    'Wait for a group that is down': `${seconds(limits.electionHoldMs)} after the first failed attempt`,
    'Sessions for commits without an identity': `${relay.sessionsMax} for each database and connection, of ${relay.sessionWritesMax} commits in flight each`,
    'Calls whose group is down, or that have waited 2 s': `${count(relay.stalledMax)}; a call counts once more for each ${relay.stalledUnitBytes / 1024} KiB`,
    'Default deadline': seconds(limits.defaultDeadlineMs),
    'Longest deadline': seconds(limits.deadlineMsMax),
    'Wait for a leader': seconds(limits.electionHoldMs),
    'Wait for a cluster version': seconds(limits.upgradeWaitMs),
    'Idle upload of a blob': seconds(limits.blobIdleMsMax),
    'Idle restore of a database': seconds(loadIdleMs),
    'Read of a blob after its removal': seconds(uploadedBlob.graceMs),
    'Request that does not advance': seconds(limits.arrivalMsMax),
    'Stream that is not read': seconds(limits.listStallMs),
    'Response that is not read': seconds(limits.unreadMsMax),
    'Duration of a list': seconds(limits.streamedReadMsMax),
    'Silent gRPC connection': `${seconds(limits.keepaliveIntervalMs)}, then ${seconds(limits.keepaliveTimeoutMs)}`,
  });
});

test.each([
  `up to ${limits.deadlineMarginMs} ms early`,
  `${count(limits.pipelinedRequestsMax)} pending requests, ${mib(limits.pipelinedRequestBytesMax)} of them`,
  `${limits.pipelineUnsentBytesMax / 1024} KiB of unread responses`,
  `every ${seconds(limits.watchKeepAliveMs)}`,
  `no leader for ${seconds(queue.leaderlessMsMax)}`,
])('docs/reference/protocol.md says "%s"', (text) => {
  expect(read('reference/protocol.md')).toContain(text);
});

test.each([
  `every ${limits.watchGapMs} ms from 200`,
  queue.defaultBackoffMs.join(', ').replace(/, (\d+)$/, ' and $1 ms'),
  `| Delay | ${queue.delayMsMax / 86_400_000} days |`,
  `| Backoff schedule | ${queue.backoffIntervalsMax} intervals`,
  `| \`keysIfUndelivered\` | ${queue.undeliveredKeysMax} |`,
  `| [Ordering key](ordered-queues.md) | ${bytes(queue.orderingKeyBytesMax)}`,
  `| Deduplication key | ${bytes(queue.deduplicationKeyBytesMax)}`,
  `${count(queue.inFlightMax)} per consumer, ${count(queue.claimsMax)} per node`,
  `| Consumers | ${count(queue.consumersMax)} per node |`,
])('docs/guide/watch-queues.md says "%s"', (text) => {
  expect(read('guide/watch-queues.md')).toContain(text);
});

test('the limits are consistent with each other', () => {
  const framing = (limits.transactionChecksMax + limits.mutationsMax) * 64;
  expect(limits.atomicBytesMax + framing).toBeLessThan(limits.requestBytesMax);
  expect(limits.requestBytesMax).toBeLessThan(limits.arrivingBytesMax);
  expect(limits.watchesMax).toBeLessThanOrEqual(limits.callsInFlightMax / 2);
  expect(limits.getResponseBytesMax).toBeLessThan(limits.callBytesInFlightMax);
  expect(limits.boundaryBytesMax).toBe(limits.keyBytesMax + 1);
  expect(index.indexKeyBytesMax).toBe(limits.keyBytesMax);
  expect(uploadedBlob).toMatchObject({
    chunkBytesMax: limits.blobChunkBytesMax,
    chunksMax: limits.blobChunksMax,
    idleMs: limits.blobIdleMsMax,
  });
});
