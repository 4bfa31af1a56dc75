/**
 * The change log's metadata in the engine: one record per chunk, which locates its text (engine/text-files.ts), and one
 * for the window of indexes covered. docs/internals/formats.md has the grammar.
 */
import type { LogIndex } from '../../../base/brand.ts';
import { asLogIndex, isCount } from '../../../base/brand.ts';
import type { Engine, EngineWrite } from '../../engine/engine.ts';
import type { TextPlace } from '../../engine/text-files.ts';
import { hostOf } from '../../engine/value-log/value-log-engine.ts';
import { CorruptionError } from '../../errors.ts';
import {
  changeChunkKey,
  changeChunksPrefix,
  changeValuesPrefix,
  changeWindowKey,
} from '../model/keyspace.ts';
import { forEachRecord } from '../scan/engine-scan.ts';
import type { LoggedValues } from './logged-values.ts';

/** A run of consecutive commits that changed user keys. */
export type Chunk = TextPlace & {
  /** Unique; identifies the chunk. */
  readonly first: LogIndex;
  readonly last: LogIndex;
  /** Log time of the last commit, in Unix ms. Release 0.6.0 stored the time of the following checkpoint. */
  readonly at: number;
  readonly values?: readonly LoggedValues[] | undefined;
};

/** The chunks hold every change in (`after`, `last`]. */
export type ChangeWindow = {
  readonly after: LogIndex;
  readonly last: LogIndex;
  /** From cluster version 7: no entry up to `after` has a later log time. */
  readonly afterMs?: number | undefined;
};

export function putChunk(chunk: Chunk): EngineWrite {
  const { first, last, at, file, position, characters, crc } = chunk;
  let value = [first, last, at, file, position, characters, crc].join(' ');
  for (const { index, count, bytes } of chunk.values ?? []) value += `,${index} ${count} ${bytes}`;
  return { kind: 'put', key: changeChunkKey(first), value };
}

export function deleteChunk({ first }: Chunk): EngineWrite {
  return { kind: 'delete', key: changeChunkKey(first) };
}

export function putWindow({ after, last, afterMs }: ChangeWindow): EngineWrite {
  const time = afterMs === undefined ? '' : ` ${afterMs}`;
  return { kind: 'put', key: changeWindowKey, value: `${after} ${last}${time}` };
}

/** Returns undefined if there never was a change log. Throws `CorruptionError` if the record is malformed. */
export function findWindow(engine: Engine): ChangeWindow | undefined {
  const text = engine.get(changeWindowKey);
  if (text === undefined) return undefined;
  const [after, last, afterMs] =
    text.split(' ').length === 2 ? readCounts(text, 2) : readCounts(text, 3);
  return { after: asLogIndex(after), last: asLogIndex(last), afterMs };
}

/** Returns all chunks in order. Throws `CorruptionError` if a record is malformed. */
export async function readChunks(engine: Engine): Promise<Chunk[]> {
  const chunks: Chunk[] = [];
  await forEachRecord(engine, changeChunksPrefix, (_, text) => {
    const [own = '', ...others] = text.split(',');
    const [first, last, at, file, position, characters, crc] = readCounts(own, 7);
    const values = others.length === 0 ? undefined : others.map(decodeValues);
    const place = { file, position, characters, crc };
    chunks.push({ first: asLogIndex(first), last: asLogIndex(last), at, values, ...place });
  });
  return chunks;
}

function decodeValues(text: string): LoggedValues {
  const [index, count, bytes] = readCounts(text, 3);
  return { index, count, bytes };
}

/** Deletes the window, chunks and aliases. `engine` must not verify checksums, because the records may be damaged. */
export async function dropChunks(engine: Engine): Promise<void> {
  const keys = [changeWindowKey];
  for (const prefix of [changeChunksPrefix, changeValuesPrefix])
    await forEachRecord(hostOf(engine), prefix, (key) => keys.push(key));
  await engine.write(keys.map((key) => ({ kind: 'delete', key })));
}

function readCounts(text: string, count: 2): readonly [number, number];
function readCounts(text: string, count: 3): readonly [number, number, number];
function readCounts(
  text: string,
  count: 7,
): readonly [number, number, number, number, number, number, number];
function readCounts(text: string, count: number): readonly number[] {
  const counts = text.split(' ').map(Number);
  if (counts.length !== count || !counts.every(isCount)) {
    throw new CorruptionError('the metadata of the change log is malformed');
  }
  return counts;
}
