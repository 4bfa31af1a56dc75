/** What a large save leaves in its target when the target fails. */
import { expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../../../base/system.ts';
import type { BackupRequest } from '../../../../client/core/index.ts';
import type { BackupContext } from '../../../../cmd/backup/context.ts';
import { ByteProgress } from '../../../../cmd/backup/progress.ts';
import { choosePartBytes, saveKept } from '../../../../cmd/backup/save/kept.ts';
import { findNotes, placeNote } from '../../../../cmd/backup/save/note.ts';
import { callSave } from '../../../../cmd/backup/save/stream.ts';
import {
  crcAt,
  encodeHeader,
  nameOfArchive,
  openLocation,
  readStored,
} from '../../../../storage/backup/index.ts';
import type { Location } from '../../../../storage/backup/index.ts';
import { bytesOf, clusterId, fullHeader } from '../../../storage/backup/samples.ts';
import { Mount } from '../../../storage/backup/stores/mount.ts';
import { fullResponses, MemoryS3, type Habits } from '../../../support/memory-s3.ts';
import { FakeIo } from '../../fake-io.ts';

const mib = 1024 * 1024;
const archive = Buffer.alloc(36 * mib, 'thirteen byte');
const [id, endpoint] = ['abc', 'n1'];

/** A node that keeps one backup, and a command that saves it. `nowMs` is the command's monotonic time. */
function setUp(target: Location) {
  const [io, clock, interrupt] = [new FakeIo(), new SystemClock(), new AbortController()];
  const seen = { isDiscarded: false, nowMs: 0, onOffset: (_at: number) => {} };
  clock.monotonic = () => seen.nowMs as ReturnType<typeof clock.monotonic>;
  const streamBackup = async function* (_: string, request: BackupRequest) {
    seen.isDiscarded ||= request.discard === true;
    for (let at = request.offset ?? 0; at < archive.length && !seen.isDiscarded; at += mib) {
      seen.onOffset(at);
      request.signal.throwIfAborted();
      const data = archive.subarray(at, at + mib);
      const [header, crc] = [encodeHeader(fullHeader()), crcAt(at, data)];
      request.onMessage?.({
        id,
        refusal: '',
        header,
        data,
        crc,
        doneBytes: at,
        totalBytes: archive.length,
      });
      yield await Promise.resolve(data);
    }
  };
  const contextWith = (signal: AbortSignal) =>
    ({
      io,
      clock,
      signal,
      client: { streamBackup },
      options: { timeoutMs: 5000, format: 'json' },
    }) as unknown as BackupContext;
  const context = contextWith(interrupt.signal);
  const job = {
    target,
    canRestart: true,
    progress: new ByteProgress('saving', context),
    endpoints: [endpoint],
  };
  const name = target.kind === 'archive' ? target.name : nameOfArchive(fullHeader(), false);
  const note = {
    ...placeNote(target, clusterId, { id, name }),
    clusterId,
    database: '',
    group: '',
    keys: '',
    endpoint,
    startedAt: 1,
    point: '',
    partBytes: choosePartBytes(target, archive.length),
  };
  const begin = async () =>
    await saveKept(
      context,
      job,
      note,
      await callSave(context, endpoint, { signal: interrupt.signal }),
    );
  return {
    io,
    seen,
    begin,
    beginAndInterrupt: async (offset: number) => {
      seen.onOffset = (at) => at === offset && interrupt.abort(new Error('interrupted'));
      await expect(begin()).rejects.toThrow('interrupted');
    },
    resume: async () => {
      const { signal } = new AbortController();
      const [found] = await findNotes(target, clusterId, signal);
      return await saveKept(contextWith(signal), job, found ?? expect.unreachable());
    },
    isSaved: async () => archive.equals(await bytesOf(readStored(target.store, name))),
  };
}

async function inBucket(
  url: string,
  habits: Habits = { whenFull: fullResponses['a quota of MinIO'] },
) {
  const place = await MemoryS3.start(habits);
  const target = await openLocation(url, place.environment);
  onTestFinished(() => target.store.close());
  return { place, ...setUp(target) };
}

function inMount(kind: Location['kind'], place = new Mount()) {
  return { place, ...setUp({ kind, store: place.store, name: 'x.kvbackup' }) };
}

const targets = Object.entries({
  'a file': () => inMount('archive'),
  'a directory': () => inMount('repository'),
  'an object': async () => await inBucket('s3://b/x.kvbackup'),
  'a prefix': async () => await inBucket('s3://b/kv'),
});

test.each(targets)('a save to %s that runs out of space gives everything back', async (_, open) => {
  const { place, begin, seen, io } = await open();
  place.quotaBytes = 28 * mib;
  await expect(begin()).rejects.toMatchObject({ code: 'DISK_FULL' });
  expect([place.usedBytes, seen.isDiscarded, io.stderr]).toEqual([0, true, '']);
});

test.each(targets)('a resumed save to %s that runs out of space does too', async (_, open) => {
  const { place, beginAndInterrupt, resume, seen, io } = await open();
  await beginAndInterrupt(26 * mib);
  expect([seen.isDiscarded, io.stderr]).toEqual([false, expect.stringContaining('--resume')]);
  place.quotaBytes = place.usedBytes;
  await expect(resume()).rejects.toMatchObject({ code: 'DISK_FULL' });
  expect([place.usedBytes, seen.isDiscarded]).toEqual([0, true]);
});

test.each(targets)('an interrupted save to %s continues where it says', async (_, open) => {
  const { beginAndInterrupt, resume, isSaved, io } = await open();
  await beginAndInterrupt(26 * mib);
  const { resumedBytes } = await resume();
  expect(io.stderr).toMatch(new RegExp(`keeps the first ${resumedBytes / mib}(\\.0)? MiB`));
  expect([resumedBytes > 0, await isSaved()]).toEqual([true, true]);
});

test('a save that exceeds the size of a file gives everything back', async () => {
  const { place, begin, seen } = inMount('archive');
  seen.onOffset = (at) => (place.failsWith = at > 26 * mib ? 'EFBIG' : undefined);
  await expect(begin()).rejects.toMatchObject({ code: 'TOO_LARGE' });
  expect(place.files).toEqual([]);
});

test('a write-once mount keeps nothing of an interrupted save, which could not continue', async () => {
  const { place, beginAndInterrupt, io } = inMount('archive', new Mount({ isWriteOnce: true }));
  await beginAndInterrupt(26 * mib);
  expect([place.files, io.stderr]).toEqual([[], '']);
});

test('a save that may not delete says what it leaves', async () => {
  const { place, begin, io } = await inBucket('s3://b/kv');
  place.quotaBytes = 28 * mib;
  place.intercept = ({ method }) => (method === 'DELETE' ? [403, 'AccessDenied'] : undefined);
  await expect(begin()).rejects.toMatchObject({ code: 'DISK_FULL' });
  expect(io.stderr).toContain('could not remove the unfinished backup s3://b/kv/');
});

test.each([
  [0, [0]],
  [1000, [1000, 3000]],
])(
  'with parts that take %i ms, a save to an object writes its note at %j',
  async (partMs, times) => {
    const { place, begin, seen, isSaved } = await inBucket('s3://b/x.kvbackup');
    const notedAt: number[] = [];
    place.intercept = ({ method, key, query }) => {
      if (query.has('partNumber')) seen.nowMs += partMs;
      else if (method === 'PUT' && key.endsWith('.kvorum-resume')) notedAt.push(seen.nowMs);
      return undefined;
    };
    await begin();
    expect([notedAt, await isSaved(), place.objects.size]).toEqual([times, true, 1]);
  },
);
