/**
 * The chunks of a snapshot of files (snapshot versions 3 and 4).
 *
 *     header   text: the fields of version 2, then each file as name:size. Version 4 divides the files among several
 *              such chunks, each of which states their number
 *     slices   each file in turn, 512 KiB at a time; an empty file is one empty chunk
 *     padding  one empty chunk for each 64 MiB, so that no response waits for a long verification
 */
import type { LinkedFile } from '../../../engine/engine.ts';
import type { StagedFiles } from '../../../engine/staged-files.ts';
import { decodeSealedText, encodeSealedText } from '../../../sealed-text.ts';
import { partitionPoint } from '../../search.ts';
import { fieldsOfHeader, headerFields, headerOfValues } from '../snapshot-format.ts';
import type { SnapshotHeader } from '../snapshot-format.ts';

const title = 'kvorum snapshot 3';
const dividedTitle = 'kvorum snapshot 4';
/** A header of this many files takes a few milliseconds to decode. */
export const filesPerHeader = 8192;
/** 64 TiB of tables. */
const headersMax = 1024;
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
  readonly headerCount: number;
  readonly chunkCount: number;
  /** For each file, the number of the chunk after its last. */
  readonly #ends: readonly number[];
  /** For each file, the size of all files up to its end. */
  readonly #byteEnds: readonly number[];

  constructor(header: SnapshotHeader, files: readonly LinkedFile[], headerCount = 1) {
    let end = headerCount;
    let bytes = 0;
    this.headerCount = headerCount;
    this.header = header;
    this.files = files;
    this.#ends = files.map(({ sizeBytes }) => (end += Math.ceil(sizeBytes / sliceBytes) || 1));
    this.#byteEnds = files.map(({ sizeBytes }) => (bytes += sizeBytes));
    this.sizeBytes = bytes;
    this.chunkCount = end + Math.floor(this.sizeBytes / checkedBytesPerChunk);
  }

  /** Returns undefined unless the directory has all that `store` wrote. */
  static async load(directory: StagedFiles): Promise<FileLayout | undefined> {
    const decoder = new LayoutDecoder();
    for (let number = 0; ; number += 1) {
      const layout = decoder.add((await directory.findHeader(number)) ?? new Uint8Array());
      if (layout !== undefined) return typeof layout === 'string' ? undefined : layout;
    }
  }

  async store(directory: StagedFiles): Promise<void> {
    await directory.storeHeaders(this.headerCount, (number) => this.encode(number));
  }

  /** `number` is below `headerCount`. */
  encode(number = 0): Uint8Array {
    const { headerCount } = this;
    const startOf = (at: number): number => Math.floor((at * this.files.length) / headerCount);
    const files = this.files
      .slice(startOf(number), startOf(number + 1))
      .map(({ name, sizeBytes }) => `${name}:${sizeBytes}`);
    const fields = [...fieldsOfHeader(this.header), ['files', files.join(' ')] as const];
    if (headerCount === 1) return encodeSealedText(title, fields);
    return encodeSealedText(dividedTitle, [...fields, ['headers', String(headerCount)]]);
  }

  /** Counts the bytes of files in the chunks before `number`, which is at least `headerCount`. */
  bytesBefore(number: number): number {
    return (
      (this.#byteEnds[this.filesBefore(number) - 1] ?? 0) + (this.sliceAt(number)?.position ?? 0)
    );
  }

  /** Counts the files that end before chunk `number`. */
  filesBefore(number: number): number {
    return partitionPoint(this.#ends, (end) => end > number);
  }

  /** `number` is at least `headerCount`. Returns undefined after the last file. */
  sliceAt(number: number): Slice | undefined {
    const at = this.filesBefore(number);
    const file = this.files[at];
    if (file === undefined) return undefined;
    const position = (number - (this.#ends[at - 1] ?? this.headerCount)) * sliceBytes;
    const length = Math.min(sliceBytes, file.sizeBytes - position);
    return { name: file.name, position, length, isLast: position + length === file.sizeBytes };
  }
}

export class LayoutDecoder {
  readonly #files: LinkedFile[] = [];
  readonly #names = new Set<string>();
  #count = 0;

  /** Takes the next header. Returns the layout after the last header, or an error message. */
  add(bytes: Uint8Array): FileLayout | string | undefined {
    const fields = [...headerFields, 'files'];
    let text = decodeSealedText(bytes, title, fields);
    if (text.kind === 'unknownVersion')
      text = decodeSealedText(bytes, dividedTitle, [...fields, 'headers']);
    if (text.kind !== 'valid') return 'the header of the snapshot is malformed';
    const header = headerOfValues(text.values, true);
    if (typeof header === 'string') return header;
    const [list = '', headers = '1'] = text.values.slice(headerFields.length);
    const [files, names, count] = [this.#files, this.#names, Number(headers)];
    for (const field of list.split(' ')) {
      const [, name = '', size] = filePattern.exec(field) ?? [];
      files.push({ name, sizeBytes: Number(size) });
      names.add(name);
    }
    this.#count += 1;
    if (this.#count < count && count <= headersMax) return undefined;
    const isValid =
      this.#count === count &&
      !names.has('') &&
      names.size === files.length &&
      files.findIndex(({ name }) => name.startsWith('MANIFEST')) === files.length - 1;
    return isValid
      ? new FileLayout(header, files, count)
      : 'the snapshot has an invalid list of files';
  }
}
