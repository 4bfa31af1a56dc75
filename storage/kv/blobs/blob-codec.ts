/** The protobuf codec for the result of a blob command; see command-codec.ts. */
import * as wire from '../../../protos/gen/storage.ts';
import { decodeCount, unknown } from '../codec-fields.ts';
import type { BlobOutcome, BlobResult } from '../model/blob.ts';

const wireOutcome = wire.BlobOutcome;
const outcomes: readonly (readonly [BlobOutcome, wire.BlobOutcome])[] = [
  ['done', wireOutcome.BLOB_OUTCOME_DONE],
  ['notFound', wireOutcome.BLOB_OUTCOME_NOT_FOUND],
  ['tooLarge', wireOutcome.BLOB_OUTCOME_TOO_LARGE],
  ['chunkDiffers', wireOutcome.BLOB_OUTCOME_CHUNK_DIFFERS],
];

export function encodeBlobResult({ outcome, blob }: BlobResult): wire.IBlobResult {
  return { outcome: outcomes.find(([name]) => name === outcome)?.[1], blob };
}

export function decodeBlobResult(result: wire.BlobResult): BlobResult {
  const outcome = outcomes.find(([, number]) => number === result.outcome)?.[0];
  if (outcome === undefined) throw unknown('a blob result of an unknown kind');
  return { kind: 'blob', outcome, blob: decodeCount(result.blob) };
}
