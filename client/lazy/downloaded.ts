/**
 * What `kvorum-web/lazy` downloads on first use. In that build, an import of a module below leads to stand-ins.ts instead;
 * see scripts/build-web.mjs. So none of this code may throw synchronously, or take a place among the calls, in a program's call.
 */
export { fetchBlob, fetchBlobStream, uploadBlob } from '../blob-streams.ts';
export { readChanges } from '../change-events.ts';
export { BlobClient } from '../core/blob-client.ts';
export { errorText } from '../core/queue/error-text.ts';
export { listenToQueue } from '../core/queue/listen.ts';
export { followChanges } from '../core/streams/changes.ts';
export { createIndex, listIndexes, withIndexes } from '../indexes.ts';
export { describeCommit } from '../internal/describe-commit.ts';
export { handleMessages } from '../queue-listener.ts';
export { deleteSchedule, listSchedules, runSchedule, setSchedule } from '../schedules.ts';
export { runTransaction } from '../transaction/start.ts';
export { withQueueCalls } from '../with-queue-calls.ts';
