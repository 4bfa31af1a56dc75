/**
 * The chunks of a snapshot of files (snapshot version 3).
 *
 *     header   text: the fields of version 2, then each file as name:size
 *     slices   each file in turn, 512 KiB at a time; an empty file is one empty chunk
 *     padding  one empty chunk for each 64 MiB, so that no response waits for a long verification
 */
import type { LinkedFile } from '../../../engine/engine.ts';
import { decodeSealedText, encodeSealedText } from '../../../sealed-text.ts';
import { partitionPoint } from '../../search.ts';
import { fieldsOfHeader, headerFields, headerOfValues } from '../snapshot-format.ts';
import type { SnapshotHeader } from '../snapshot-format.ts';

const title = 'kvorum snapshot 3';
const sliceBytes = 512 * 1024;
/** The receiver verifies up to this much with each chunk. */
export const checkedBytesPerChunk = 64 * 1024 * 1024;
/** Names come from a peer, and become paths. */
const filePattern = /^(MANIFEST-\d{6,15}|\d{6,15}\.(?:ldb|log|values)):(\d{1,10})$/;

type Slice = {
  readonly name: string;
  readonly position: number;
  readonly length: number;
  readonly isLast: boolean;
};

export class FileLayout {
  readonly header: SnapshotHeader;
  /** Value files come before the files that point into them. The MANIFEST is last. */
  readonly files: readonly LinkedFile[];
  readonly sizeBytes: number;
  readonly chunkCount: number;
  /** For each file, the number of the chunk after its last. */
  readonly #ends: readonly number[];

  constructor(header: SnapshotHeader, files: readonly LinkedFile[]) {
    let end = 1;
    this.header = header;
    this.files = files;
    this.#ends = files.map(({ sizeBytes }) => (end += Math.ceil(sizeBytes / sliceBytes) || 1));
    this.sizeBytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    this.chunkCount = end + Math.floor(this.sizeBytes / checkedBytesPerChunk);
  }

  /** Returns an error message if chunk 0 is malformed. */
  static decode(bytes: Uint8Array): FileLayout | string {
    const text = decodeSealedText(bytes, title, [...headerFields, 'files']);
    if (text.kind !== 'valid') return 'the header of the snapshot is malformed';
    const header = headerOfValues(text.values, true);
    if (typeof header === 'string') return header;
    const files = (text.values.at(-1) ?? '').split(' ').map((field) => {
      const [, name = '', size] = filePattern.exec(field) ?? [];
      return { name, sizeBytes: Number(size) };
    });
    const names = new Set(files.map(({ name }) => name));
    const isValid =
      !names.has('') &&
      names.size === files.length &&
      files.findIndex(({ name }) => name.startsWith('MANIFEST')) === files.length - 1;
    return isValid ? new FileLayout(header, files) : 'the snapshot has an invalid list of files';
  }

  encode(): Uint8Array {
    const files = this.files.map(({ name, sizeBytes }) => `${name}:${sizeBytes}`).join(' ');
    return encodeSealedText(title, [...fieldsOfHeader(this.header), ['files', files]]);
  }

  /** Counts the files that end before chunk `number`. */
  filesBefore(number: number): number {
    return partitionPoint(this.#ends, (end) => end > number);
  }

  /** `number` is at least 1. Returns undefined after the last file. */
  sliceAt(number: number): Slice | undefined {
    const at = this.filesBefore(number);
    const file = this.files[at];
    if (file === undefined) return undefined;
    const position = (number - (this.#ends[at - 1] ?? 1)) * sliceBytes;
    const length = Math.min(sliceBytes, file.sizeBytes - position);
    return { name: file.name, position, length, isLast: position + length === file.sizeBytes };
  }
}
