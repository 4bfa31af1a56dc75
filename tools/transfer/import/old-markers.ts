/**
 * Removes the markers of the unfinished imports that a successful import has made needless, such as that of a faulty file
 * whose correction has another name. Any other marker stays, because its import may be running, or be resumed.
 */
import { crc32 } from 'node:zlib';
import { deserialize } from '../../../api/values/index.ts';
import { toObject } from '../../../base/realms.ts';
import type { Unit } from '../blobs.ts';
import type { Database } from '../database.ts';
import { asBuffer, type Pages } from '../item.ts';
import { recordMessages } from './known-messages.ts';
import { markerPrefix, noProgress } from './marker.ts';

const markersMax = 100;
/** From the first commit of an import, and as many from the last. */
const sampledMax = 8;

type OldMarker = {
  readonly key: Uint8Array;
  readonly versionstamp: Uint8Array | undefined;
  readonly sample: readonly number[];
  readonly unrecorded: readonly string[];
};

/** Returns the `sample` of an import after the commit of `units`. */
export function sampleAfter(before: readonly number[], units: readonly Unit[]): readonly number[] {
  const stride = Math.ceil(units.length / sampledMax);
  const sampled = units.filter((_, at) => at % stride === 0).map(checksumOf);
  return [...new Set([...before.slice(0, sampledMax), ...sampled])];
}

export class OldMarkers {
  readonly #database: Database;
  readonly #markers: OldMarker[] = [];
  /** The sampled checksums that the source has not had so far. */
  readonly #unseen = new Set<number>();

  constructor(database: Database) {
    this.#database = database;
  }

  /** Comes before the source is read. `ownKey` is the marker of the caller. */
  async load(ownKey: Uint8Array = new Uint8Array()): Promise<void> {
    const pages = this.#database.kv.list({ prefix: markerPrefix, limit: markersMax });
    for await (const { entries } of pages) {
      for (const { key, value, versionstamp } of entries) {
        const stored = toObject(value && deserialize(value.bytes)?.value);
        const { sample, unrecorded } = { ...noProgress, ...stored };
        if (sample.length === 0 || asBuffer(key).equals(ownKey)) continue;
        this.#markers.push({ key, versionstamp, sample, unrecorded });
        for (const checksum of sample) this.#unseen.add(checksum);
      }
    }
  }

  async *watch(pages: Pages): Pages {
    for await (const page of pages) {
      if (this.#unseen.size > 0) for (const item of page) this.#unseen.delete(checksumOf(item));
      yield page;
    }
  }

  /** Removes a marker if the source had most of its sample, and if its import has committed nothing since `load`. */
  async remove(): Promise<void> {
    for (const { key, versionstamp, sample, unrecorded } of this.#markers) {
      const unseen = sample.filter((checksum) => this.#unseen.has(checksum));
      if (2 * unseen.length >= sample.length) continue;
      await recordMessages(this.#database, unrecorded);
      await this.#database.kv.atomic({
        checks: [{ key, versionstamp }],
        mutations: [{ kind: 'delete', key }],
      });
    }
  }
}

/** Leaves out an entry's value, which a correction may change. */
function checksumOf(unit: Unit): number {
  return crc32(unit.kind === 'message' ? unit.payload : unit.key);
}
