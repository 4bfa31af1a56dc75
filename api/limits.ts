/**
 * The limits that a client can reach. They apply per node, not per client: a per-connection share would only make a
 * client open more connections. docs/reference/limits.md lists those that make a request fail.
 */

// Deno KV's data model. A Deno program must get the same results from a cluster.

/** Encoded bytes of a key that is read or written. A stored key may be longer by its versionstamp part. */
export const keyBytesMax = 2048;
/** Encoded bytes of a range boundary or a checked key: the longest key plus a successor byte. */
export const boundaryBytesMax = 2049;
export const valueBytesMax = 65_536;
export const le64Bytes = 8;
export const versionstampBytes = 10;
/** Checks in one atomic write. */
export const checksMax = 100;
/** Mutations in one atomic write. */
export const mutationsMax = 1000;
/** Bytes of all keys and values of one atomic write. */
export const atomicBytesMax = 819_200;
/** Keys in one get. Deno's own client sends at most 10. */
export const getKeysMax = 1000;
/** Keys in one watch over gRPC. Deno's own client watches at most 10. */
export const watchKeysMax = 1000;

// Kvorum's extensions. api/model/blob.ts defines the limits of blobs; a test compares them.

/** Checks of both kinds in a validation, or in a commit that has a range check. */
export const transactionChecksMax = 1100;
/** Range checks in one request; their entries; and the bytes of their keys and bounds. */
export const rangeChecksMax = 100;
export const checkedEntriesMax = 10_000;
export const rangeCheckBytesMax = 819_200;
/** The total of the counts that one request checks. */
export const countedEntriesMax = 100_000;
/** Range deletions in one atomic write. */
export const rangeDeletesMax = 100;
export const blobChunkBytesMax = 256 * 1024;
export const blobChunksMax = 1024;
export const blobBytesMax = blobChunksMax * blobChunkBytesMax;
/** An upload is removed after this long without a write. */
export const blobIdleMsMax = 30_000;

/** Idle timeout of a session. A shorter one would expire before a retry; a longer one outlives its client. */
export const sessionTtlMsMin = 1000;
export const sessionTtlMsMax = 86_400_000;

export const idempotencyKeyBytesMax = 256;

/** Characters of one value as JSON. A string of control characters needs six for each stored byte. */
export const jsonCharactersMax = 512 * 1024;
/** Strings, numbers and punctuation marks of a value with tags, which takes the slower parser. */
export const taggedJsonTokensMax = 65_536;
/** Characters of the keys and values in one gRPC message with JSON: the largest get fits as hex. */
export const jsonMessageCharactersMax = 20 * 1024 * 1024;

// Messages.

/** Bytes of one request message: the largest atomic write with its framing fits twice. */
export const requestBytesMax = 2 * 1024 * 1024;
/** Longer requests have their fields counted while decoding, so that malformed input is cheap to reject. */
export const countedRequestBytesMin = 16 * 1024;
/** Protobuf fields in one request, nested ones included: enough for the largest atomic write, with a margin. */
export const fieldsMax = 40_000;
/** Bytes of a membership request. Status requests may be longer. */
export const adminRequestBytesMax = 4096;
/** Characters of a member's name or id in a request. */
export const memberNameCharactersMax = 128;
/** Databases or tokens in one page of a listing. */
export const catalogPageMax = 1000;
export const tokenLabelCharactersMax = 128;
/** The prefixes of one token, and their total encoded bytes. Every node keeps all tokens in memory. */
export const tokenPrefixesMax = 16;
export const tokenPrefixBytesMax = 1024;
/** A signed token. It holds the most prefixes, with a UUID in each, and leaves 4 KiB of a request's head. */
export const signedTokenCharactersMax = 12_288;
/** In each of the claims `read` and `write`. */
export const signedTokenPrefixesMax = 64;
export const subjectCharactersMax = 256;
/** Bytes of the entries in one get response. */
export const getResponseBytesMax = 8 * 1024 * 1024;
/** Entries and bytes in one message of a list. The last value may exceed the byte limit. */
export const listChunkEntriesMax = 500;
export const listChunkBytesMax = 256 * 1024;
/** Entries and stored bytes in the page of a live list. A larger page ends the list. */
export const livePageEntriesMax = 1000;
export const livePageBytesMax = 2 * 1024 * 1024;
/** A cached list up to this size is served synchronously. Larger ones go through the scan scheduler. */
export const instantListBytesMax = 128 * 1024;
/** A changes message ends with the commit that reaches this size, which keeps it below 4 MiB. */
export const changesMessageBytes = 256 * 1024;

/** Bytes of one message of a pipelined stream: the largest request plus its envelope. */
export const pipelineMessageBytesMax = requestBytesMax + 64;

/** Watches, live lists and change feeds in one `Web.Multiplex` request. */
export const multiplexedCallsMax = 500;
/** The earlier commits that one commit may name. */
export const predecessorsMax = 100;

/** Pending requests across all pipelined streams of a node. */
export const pipelinedOnNodeMax = 20_000;

// Backpressure on one pipelined stream. At a limit, the stream's next request waits.

/** Pending requests. A get counts once for each of its first 128 keys. */
export const pipelinedRequestsMax = 1024;
/** Bytes of pending requests. The last one may exceed the limit. */
export const pipelinedRequestBytesMax = 4 * 1024 * 1024;
/** Bytes of unsent responses; the last one may exceed the limit. Also the approximate size of a response message. */
export const pipelineUnsentBytesMax = 256 * 1024;
/**
 * A stream starts requests for this long before it yields, but always at least this many bytes of them. Otherwise a
 * node that is short of CPU would start them one by one, each in a batch of its own.
 */
export const pipelineSliceMs = 5;
export const pipelineSliceBytesMin = 16 * 1024;
/** The stream also yields at this many response bytes, so the client processes them while the node continues. */
export const pipelineSliceResponseBytes = 8 * 1024;

// Concurrency on one node. Unless noted, a request beyond a limit fails with RESOURCE_EXHAUSTED. Databases share the
// limits by the rule of base/fair-share.ts: one alone can reach each, and all together a quarter more.

/** Calls that are being handled, or whose response the client has not read. */
export const callsInFlightMax = 20_000;
/** Bytes of responses that have not left the process. */
export const callBytesInFlightMax = 64 * 1024 * 1024;
/** Bytes of requests, from their arrival until their calls end. */
export const arrivingBytesMax = 64 * 1024 * 1024;
/** Responses up to this size do not count toward `callBytesInFlightMax`, so a plain write never loses its response. */
export const smallResponseBytesMax = 1024;
/** Open list streams, each of which holds one view. */
export const listStreamsMax = 1024;
/** Concurrent client scans, unless they are small; further ones wait. Matches the size of Node's thread pool. */
export const scansAtOnceMax = 4;
/** Open watches. They are long-lived, so they get only half of `callsInFlightMax`. */
export const watchesMax = 10_000;
/** Keys across all watches, and their bytes. */
export const watchedKeysMax = 100_000;
export const watchedKeyBytesMax = 16 * 1024 * 1024;
/** Entries in the last pages of the live lists that get differences. A further list gets whole pages. */
export const comparedEntriesMax = 2_000_000;
/** Open change streams. */
export const changeReadersMax = 5000;
/** Writes that await their outcome. */
export const writesInFlightMax = 10_000;
/** Range checks that await the leader's verdict. Apply compares each write of their database with them. */
export const undecidedRangesMax = 2048;
/** The leader holds the keys of a checked count, so this many of them weigh as much as another range check. */
export const countedEntriesPerRange = 500;
/** Views that are kept between reads. A caller at its share loses its least recently used view. */
export const keptViewsMax = 10_000;
/** Transactions that have a turn or wait for one. A further commit asks for no turn. */
export const turnsMax = 256;
/** Client connections. A full port closes the oldest unauthenticated one, or else the new one. */
export const connectionsMax = 10_000;
/** Concurrent calls on one connection. Further calls wait silently in the client, so this exceeds `watchesMax`. */
export const streamsPerConnectionMax = 16_000;

// Time.

/** The deadline of a call that sets none. */
export const defaultDeadlineMs = 10_000;
/** Longer deadlines are capped to this. */
export const deadlineMsMax = 60_000;
/**
 * How long a request waits for a leader; an election takes less. It then fails with `NO_LEADER`, so that the client of
 * a partitioned node has time left to try another.
 */
export const electionHoldMs = 2000;
/**
 * How long a write waits for the cluster version that it needs. The leader of a new or just upgraded cluster raises
 * the version within a second.
 */
export const upgradeWaitMs = 1500;
/** The node times out this much before the caller (at most a tenth of the timeout), so its response arrives in time. */
export const deadlineMarginMs = 100;
/** A call fails if its request has not arrived within this time, unless its connection makes progress (net/socket/progress.ts). */
export const arrivalMsMax = 10_000;
/** A node whose state may be staler than this ends a stream with `NO_LEADER` rather than `UNAUTHENTICATED`. */
export const catalogAgeMsMax = 1000;
/**
 * How long a request with an unknown token or database waits for the node to catch up. Its connection stays open
 * slightly longer.
 */
export const tokenWaitMsMax = 4000;
/**
 * The minimum interval between messages of a KV Connect watch; changes in between are coalesced. Deno reads every
 * state in order, so a slow program would otherwise fall minutes behind. Change streams batch for at most this long.
 */
export const watchGapMs = 20;
/** The longest pause between two reads of a live list that keeps changing, unless its user's own lists cost more. */
export const liveListPauseMsMax = 5000;
/** A watch sends a keepalive after this much silence. */
export const watchKeepAliveMs = 5000;
/** A client leaves a stream that has missed three keepalives. */
export const streamSilenceMsMax = 3 * watchKeepAliveMs;
/** A gRPC watch waits this long for a read barrier, then starts from the local state. */
export const watchCatchUpMs = 1000;
/** A stream ends when the client has read nothing for this long. */
export const listStallMs = 30_000;
/** The maximum duration of a list or a chunked read. While it runs, LevelDB retains overwritten data. */
export const streamedReadMsMax = 600_000;
/** A kept view ends this long after its last read, and after `streamedReadMsMax` in any case. */
export const viewIdleMsMax = 10_000;
/** The views that one get may release. */
export const releasedViewsMax = 1000;
/** The longest turn of a transaction, and the longest that a commit waits for turns. */
export const turnMsMax = 1500;
/** A response, or the end of a stalled list, is dropped with its call if it stays unread for this long. */
export const unreadMsMax = 30_000;
/** Idle connections are pinged at this interval, and closed if they do not respond within the timeout. */
export const keepaliveIntervalMs = 30_000;
export const keepaliveTimeoutMs = 10_000;
