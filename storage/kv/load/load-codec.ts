/** The protobuf codec for api/model/load.ts; see command-codec.ts. */
import type * as wire from '../../../protos/gen/storage.ts';
import { bytesOfUuid, uuidOf } from '../catalog/catalog-codec.ts';
import { decodeCount, encodeCount, unknown } from '../codec-fields.ts';
import { encodeLoadAction } from '../../../api/model/index.ts';
import type { LoadAction, LoadCommand } from '../../../api/model/index.ts';

/** The caller adds the origin. */
export function encodeLoad({ id, step, action }: LoadCommand): wire.ILoadDatabase {
  return { id: bytesOfUuid(id), step: encodeCount(step), ...encodeLoadAction(action) };
}

export function decodeLoad(message: wire.LoadDatabase): LoadCommand {
  const action = decodeLoadAction(message);
  if (action === undefined) throw unknown('a load step of an unknown kind');
  return { kind: 'loadDatabase', id: uuidOf(message.id), step: decodeCount(message.step), action };
}

export function decodeLoadAction(
  message: Pick<wire.LoadDatabase, LoadAction['kind']>,
): LoadAction | undefined {
  const { begin, records, blobChunk, blobs, publish } = message;
  if (begin) return { kind: 'begin', name: begin.name };
  if (records) return { kind: 'records', chunk: records.chunk };
  if (blobs) return { kind: 'blobs', blobs: blobs.blobs };
  if (!blobChunk) return publish ? { kind: 'publish' } : undefined;
  const { expiresAtMs, ...same } = blobChunk;
  return { kind: 'blobChunk', ...same, expiresAt: expiresAtMs };
}
