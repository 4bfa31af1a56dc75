/**
 * The received records that could not be verified, and so must prove to be dead (S-16). A large state may have any number
 * of them, so they wait in a file: batches of sealed text, each after its length as a u32.
 */
import { crc32 } from 'node:zlib';
import type { Clock } from '../../../../base/clock.ts';
import { TimeSlice } from '../../../../base/time-slice.ts';
import { fetchesAtOnceMax, lookUp } from '../../../engine/engine.ts';
import type { Engine } from '../../../engine/engine.ts';
import { SUSPECTS } from '../../../engine/staged-files.ts';
import type { StagedFiles } from '../../../engine/staged-files.ts';
import { CorruptionError } from '../../../errors.ts';
import { decodeSealedText, encodeSealedText } from '../../../sealed-text.ts';
import { asBuffer } from '../../model/keyspace.ts';

const title = 'kvorum snapshot-suspects 1';
const batchCount = 1000;
/** Above a batch of the longest keys. */
const batchBytesMax = 16 * 1024 * 1024;
const lengthBytes = 4;
const sliceMs = 2;

export class Suspects {
  /** The part of the file that is still to be looked up. */
  start: number;
  end: number;
  readonly #files: StagedFiles;
  #syncedEnd: number;
  /** Each is a key in base64, a colon, and the CRC-32 of the stored value. */
  readonly #waiting: string[] = [];

  constructor(files: StagedFiles, start: number, end: number) {
    this.#files = files;
    this.start = start;
    this.end = end;
    this.#syncedEnd = end;
  }

  add(key: string, stored: string): void {
    this.#waiting.push(`${Buffer.from(key).toString('base64')}:${crc32(stored)}`);
  }

  /** Writes batches while at least `countMin` suspects are in memory. */
  async spill(countMin: number = batchCount): Promise<void> {
    while (this.#waiting.length >= countMin) {
      const text = encodeSealedText(title, [
        ['records', this.#waiting.splice(0, batchCount).join(' ')],
      ]);
      const bytes = Buffer.concat([Buffer.alloc(lengthBytes), text]);
      bytes.writeUInt32BE(text.length);
      await this.#files.write({ name: SUSPECTS, position: this.end }, bytes);
      this.end += bytes.length;
    }
  }

  async sync(): Promise<void> {
    await this.spill(1);
    if (this.#syncedEnd < this.end) await this.#files.sync(SUSPECTS);
    this.#syncedEnd = this.end;
  }

  /** Looks the next batch up in LevelDB. Throws `CorruptionError` if a suspect is live. */
  async requireBatchDead(host: Engine, clock: Clock): Promise<void> {
    const head = asBuffer(await this.#files.fetch(SUSPECTS, this.start, lengthBytes));
    const length = head.length < lengthBytes ? 0 : Math.min(head.readUInt32BE(), batchBytesMax);
    const bytes = await this.#files.fetch(SUSPECTS, this.start + lengthBytes, length);
    const text = decodeSealedText(bytes, title, ['records']);
    if (text.kind !== 'valid') throw new CorruptionError(`the file ${SUSPECTS} is damaged`);
    const batch = (text.values[0] ?? '').split(' ');
    const slice = new TimeSlice(clock, sliceMs);
    while (batch.length > 0) {
      await slice.yieldIfOver();
      await Promise.all(batch.splice(0, fetchesAtOnceMax).map((it) => requireDead(host, it)));
    }
    this.start += lengthBytes + length;
  }
}

async function requireDead(host: Engine, suspect: string): Promise<void> {
  const [key = '', crc] = suspect.split(':');
  const stored = await lookUp(host, Buffer.from(key, 'base64').toString());
  if (stored !== undefined && crc32(stored) === Number(crc))
    throw new CorruptionError('a live record or its value does not match its checksum');
}
