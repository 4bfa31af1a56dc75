/** The stored and the transmitted forms of what groups share. */
import * as wire from '../../../protos/gen/groups.ts';
import { CorruptionError } from '../../errors.ts';
import { Digest, formatDigest } from '../digest.ts';
import type { Writes } from '../effects.ts';
import {
  asBuffer,
  bytesOfText,
  groupsPrefix,
  locationsPrefix,
  textOfBytes,
  textOfWord,
  type KeyText,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { kindOf, recordKinds } from '../records/kinds.ts';

/** In key order: the records that the first group writes and every other copies (Z-2). */
export const directoryPrefixes: readonly KeyText[] = recordKinds
  .filter(({ scope }) => scope === 'cluster')
  .map(({ prefix }) => prefix);

export function isDirectoryKey(key: KeyText): boolean {
  return kindOf(key)?.scope === 'cluster';
}

export function encodeMessage<Input>(
  codec: { encode(message: Input): { finish(): Uint8Array } },
  message: Input,
): RecordText {
  return asBuffer(codec.encode(message).finish()).toString('base64url');
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeMessage<Message>(
  codec: { decode(bytes: Uint8Array): Message },
  record: RecordText,
): Message {
  try {
    return codec.decode(Buffer.from(record, 'base64url'));
  } catch (cause) {
    throw new CorruptionError('a stored record of the directory is malformed', { cause });
  }
}

export function groupRecordOf(group: wire.Group): [KeyText, RecordText] {
  return [groupsPrefix + textOfWord(group.number), encodeMessage(wire.Group, group)];
}

export function locationRecordOf(location: wire.Residence): [KeyText, RecordText] {
  return [locationsPrefix + textOfWord(location.database), encodeMessage(wire.Residence, location)];
}

export function locationsIn(records: Writes): readonly wire.Residence[] {
  return [...records].flatMap(([key, record]) =>
    record !== undefined && key.startsWith(locationsPrefix)
      ? [decodeMessage(wire.Residence, record)]
      : [],
  );
}

export function toStoredRecords(writes: Writes): readonly wire.StoredRecord[] {
  return Array.from(writes, ([key, record]) => ({
    key: bytesOfText(key),
    value: record === undefined ? undefined : bytesOfText(record),
  }));
}

export function fromStoredRecords(
  records: readonly wire.StoredRecord[],
): Map<KeyText, RecordText | undefined> {
  return new Map(records.map(({ key, value }) => [textOfBytes(key), value && textOfBytes(value)]));
}

/** Continues the digest `before` with `writes`. */
export function digestWrites(before: string, writes: Writes): string {
  const digest = new Digest();
  digest.addText(before);
  for (const [key, record] of writes) {
    digest.addText(key);
    digest.addText(record);
  }
  return formatDigest(digest.finish());
}
