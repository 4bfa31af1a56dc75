/** The protobuf codec for `ReclaimRangesCommand`; see command-codec.ts. */
import { asTerm } from '../../../base/brand.ts';
import type * as wire from '../../../protos/gen/storage.ts';
import { decodeCount } from '../codec-fields.ts';
import type { ReclaimRangesCommand } from '../model/command.ts';
import { asBuffer, bytesOfText, textOfBytes } from '../model/keyspace.ts';

export function encodeReclaim({ term, steps }: ReclaimRangesCommand): wire.IReclaimRanges {
  return {
    term,
    steps: steps.map(({ versionstamp, from, next, keys }) => ({
      versionstamp: Buffer.from(versionstamp, 'hex'),
      from: bytesOfText(from),
      next: bytesOfText(next),
      keys: keys.map((key) => bytesOfText(key)),
    })),
  };
}

export function decodeReclaim({ term, steps }: wire.ReclaimRanges): ReclaimRangesCommand {
  return {
    kind: 'reclaimRanges',
    term: asTerm(decodeCount(term)),
    steps: steps.map(({ versionstamp, from, next, keys }) => ({
      versionstamp: asBuffer(versionstamp).toString('hex'),
      from: textOfBytes(from),
      next: textOfBytes(next),
      keys: keys.map((key) => textOfBytes(key)),
    })),
  };
}
