/** Damages each byte of a log in turn. Single cases are in recovery.test.ts. */
import { beforeAll, describe, expect, test } from 'vitest';
import { Wal } from '../../../storage/wal/wal.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { passThrough } from '../../support/wal/faulty-disks.ts';
import {
  HINT_PATH,
  changed,
  expectedVerdict,
  verdictOf,
  makeKnownLog,
} from '../../support/wal/log-damage.ts';
import type { KnownLog } from '../../support/wal/log-damage.ts';

const subject = { Wal, onDisk: passThrough };
let known: KnownLog;
let lastFrame = 0;

beforeAll(async () => {
  known = await makeKnownLog(subject, { letter: 'k' });
  lastFrame = known.segments.at(-1)?.frames.at(-1)?.header.frame ?? 0;
});

/** Overwrites eight bytes with zeros, or with 0xff if they were zeros. */
function erase(bytes: Uint8Array, at: number): void {
  const range = bytes.subarray(at, at + 8);
  range.fill(range.every((byte) => byte === 0) ? 0xff : 0);
}

/** Damages every `step`th byte of every segment and returns the wrong verdicts. */
async function wrongVerdicts(
  options: { readonly hasHint: boolean; readonly step: number },
  damage: (bytes: Uint8Array, at: number) => void,
): Promise<readonly string[]> {
  const { hasHint, step } = options;
  const image = hasHint ? known.image : changed(known.image, HINT_PATH, () => undefined);
  const wrong: string[] = [];
  for (const segment of known.segments) {
    const end = (segment.frames.at(-1)?.end ?? 0) + 16;
    for (let at = 0; at < end; at += step) {
      const verdict = await verdictOf(
        subject,
        changed(image, segment.path, (bytes) => {
          damage(bytes, at);
          return bytes;
        }),
      );
      const expected = expectedVerdict(known, segment, at, hasHint ? lastFrame : 0);
      if (JSON.stringify(verdict) !== JSON.stringify(expected)) {
        wrong.push(`${segment.path} at ${at}: ${verdict.kind} instead of ${expected.kind}`);
      }
    }
  }
  return wrong;
}

describe('damage to the files of a log', () => {
  test('a flipped bit is rejected in any byte that is known to have been durable', async () => {
    const random = seededRandom(5);
    const flip = (bytes: Uint8Array, at: number): void => {
      bytes[at] = (bytes[at] ?? 0) ^ (1 << Math.floor(random.next() * 8));
    };
    expect(await wrongVerdicts({ hasHint: true, step: 1 }, flip)).toEqual([]);
    expect(await wrongVerdicts({ hasHint: false, step: 1 }, flip)).toEqual([]);
  });

  test('zeros or noise are rejected in any range that is known to have been durable', async () => {
    const random = seededRandom(6);
    const scramble = (bytes: Uint8Array, at: number): void => {
      const range = bytes.subarray(at, at + 8);
      range.set(range.map((byte) => byte ^ (1 + Math.floor(random.next() * 255))));
    };
    for (const damage of [erase, scramble]) {
      expect(await wrongVerdicts({ hasHint: true, step: 8 }, damage)).toEqual([]);
      expect(await wrongVerdicts({ hasHint: false, step: 8 }, damage)).toEqual([]);
    }
  });

  test('a truncated file is rejected if it loses a durable frame', async () => {
    for (const segment of known.segments) {
      const end = segment.frames.at(-1)?.end ?? 0;
      for (let size = 0; size < end; size += 8) {
        const image = changed(known.image, segment.path, (bytes) => bytes.slice(0, size));
        expect(await verdictOf(subject, image)).toEqual({ kind: 'refused' });
      }
    }
  });
});

describe('damage to a compacted log', () => {
  let compacted: KnownLog;
  beforeAll(async () => {
    compacted = await makeKnownLog(subject, { letter: 'k', compactedTo: 9 });
  });

  test('is tested on a log with removed files and a marker between other frames', () => {
    expect(compacted.segments[0]?.frames[0]?.header.frame).toBeGreaterThan(1);
    const last = compacted.segments.at(-1)?.frames.map(({ header }) => header);
    expect(last?.some(({ type }) => type === 'snapshotMarker')).toBe(true);
    expect(last?.at(-1)?.frame).toBeGreaterThan(compacted.markerFrame);
  });

  test('is rejected at any byte that is known to have been durable', async () => {
    const random = seededRandom(7);
    const wrong: string[] = [];
    for (const segment of compacted.segments) {
      const end = (segment.frames.at(-1)?.end ?? 0) + 16;
      for (let at = 0; at < end; at += 1) {
        const bit = 1 << Math.floor(random.next() * 8);
        const image = changed(compacted.image, segment.path, (bytes) =>
          bytes.fill((bytes[at] ?? 0) ^ bit, at, at + 1),
        );
        const verdict = await verdictOf(subject, image);
        const hintedFrame = compacted.segments.at(-1)?.frames.at(-1)?.header.frame ?? 0;
        const expected = expectedVerdict(compacted, segment, at, hintedFrame);
        if (JSON.stringify(verdict) !== JSON.stringify(expected)) {
          wrong.push(`${segment.path} at ${at}: ${verdict.kind} instead of ${expected.kind}`);
        }
      }
    }
    expect(wrong).toEqual([]);
  });
});
