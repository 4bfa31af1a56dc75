/** The protobuf codec for model/blob.ts; see command-codec.ts. */
import { asTerm } from '../../../base/brand.ts';
import { kvorum } from '../../../protos/gen/storage.js';
import { decodeCount, emptyBytes, encodeCount, unknown } from '../codec-fields.ts';
import type { BlobCommand, BlobOutcome, BlobResult, RemoveBlobsCommand } from '../model/blob.ts';

const wireOutcome = kvorum.storage.v1.BlobOutcome;
const outcomes: readonly (readonly [BlobOutcome, kvorum.storage.v1.BlobOutcome])[] = [
  ['done', wireOutcome.BLOB_OUTCOME_DONE],
  ['notFound', wireOutcome.BLOB_OUTCOME_NOT_FOUND],
  ['tooLarge', wireOutcome.BLOB_OUTCOME_TOO_LARGE],
  ['chunkDiffers', wireOutcome.BLOB_OUTCOME_CHUNK_DIFFERS],
];

export function encodeBlobCommand(
  command: BlobCommand | RemoveBlobsCommand,
): kvorum.storage.v1.ICommand {
  switch (command.kind) {
    case 'beginBlob':
      return { beginBlob: { database: command.database } };
    case 'writeBlob': {
      const { database, blob, chunk, data } = command;
      return { writeBlob: { database, blob: encodeCount(blob), chunk, data } };
    }
    case 'abortBlob':
      return { abortBlob: { database: command.database, blob: encodeCount(command.blob) } };
    case 'removeBlobs':
      return { removeBlobs: { term: command.term, blobs: command.blobs.map(encodeCount) } };
  }
}

/** Returns undefined for any other command. */
export function decodeBlobCommand(
  message: kvorum.storage.v1.ICommand,
): BlobCommand | RemoveBlobsCommand | undefined {
  const { beginBlob, writeBlob, abortBlob, removeBlobs } = message;
  if (beginBlob) return { kind: 'beginBlob', database: beginBlob.database ?? 0 };
  if (writeBlob) {
    return {
      kind: 'writeBlob',
      database: writeBlob.database ?? 0,
      blob: decodeCount(writeBlob.blob),
      chunk: writeBlob.chunk ?? 0,
      data: writeBlob.data ?? emptyBytes,
    };
  }
  if (abortBlob)
    return {
      kind: 'abortBlob',
      database: abortBlob.database ?? 0,
      blob: decodeCount(abortBlob.blob),
    };
  if (!removeBlobs) return undefined;
  const term = asTerm(decodeCount(removeBlobs.term));
  return { kind: 'removeBlobs', term, blobs: (removeBlobs.blobs ?? []).map(decodeCount) };
}

export function encodeBlobResult({ outcome, blob }: BlobResult): kvorum.storage.v1.IBlobResult {
  return { outcome: outcomes.find(([name]) => name === outcome)?.[1] ?? null, blob };
}

export function decodeBlobResult(result: kvorum.storage.v1.IBlobResult): BlobResult {
  const outcome = outcomes.find(([, number]) => number === result.outcome)?.[0];
  if (outcome === undefined) throw unknown('a blob result of an unknown kind');
  return { kind: 'blob', outcome, blob: decodeCount(result.blob) };
}
