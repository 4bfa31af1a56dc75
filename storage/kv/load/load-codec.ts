/** The protobuf codec for model/catalog-load.ts; see command-codec.ts. */
import type * as wire from '../../../protos/gen/storage.ts';
import { bytesOfUuid, uuidOf } from '../catalog/catalog-codec.ts';
import { decodeCount, emptyBytes, encodeCount, unknown } from '../codec-fields.ts';
import { encodeLoadAction } from '../../../api/model/index.ts';
import type { LoadAction, LoadCommand, WireAction } from '../../../api/model/index.ts';

type WireLoad = wire.ILoadDatabase;

/** The caller adds the origin. */
export function encodeLoad({ id, step, action }: LoadCommand): WireLoad {
  return { id: bytesOfUuid(id), step: encodeCount(step), ...encodeLoadAction(action) };
}

export function decodeLoad(message: WireLoad): LoadCommand {
  const action = decodeLoadAction(message);
  if (action === undefined) throw unknown('a load step of an unknown kind');
  return { kind: 'loadDatabase', id: uuidOf(message.id), step: decodeCount(message.step), action };
}

export function decodeLoadAction(message: WireAction): LoadAction | undefined {
  const { begin, records, blobChunk, publish } = message;
  if (begin) return { kind: 'begin', name: begin.name ?? '' };
  if (records) return { kind: 'records', chunk: records.chunk ?? emptyBytes };
  if (!blobChunk) return publish ? { kind: 'publish' } : undefined;
  return {
    kind: 'blobChunk',
    key: blobChunk.key ?? emptyBytes,
    number: blobChunk.number ?? 0,
    data: blobChunk.data ?? emptyBytes,
    expiresAt: blobChunk.expiresAtMs ?? 0,
  };
}
