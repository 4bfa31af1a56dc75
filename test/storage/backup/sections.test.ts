import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { FullUploads } from '../../../storage/backup/continuous/index.ts';
import {
  beginAgeFile,
  decryptFrom,
  encryptFrom,
} from '../../../storage/backup/format/age-payload.ts';
import { only } from '../../../storage/backup/format/byte-reader.ts';
import { decrypt } from '../../../storage/backup/format/encryption.ts';
import { firstStart, writeSections } from '../../../storage/backup/format/sections.ts';
import { writeFull } from '../../../storage/backup/format/write-archive.ts';
import {
  completeUpload,
  nameOfArchive,
  openArchive,
  openUpload,
  readRepository,
  readStored,
} from '../../../storage/backup/index.ts';
import { checkCompleteness } from '../../../storage/backup/completeness.ts';
import { ReadBack } from '../../../storage/backup/read-back.ts';
import { DirectoryStore } from '../../../storage/backup/stores/directory-store.ts';
import { objectStore } from '../../../verify/sim/world/kept-backups.ts';
import {
  all,
  bytesOf,
  clusterId,
  flipped,
  fullHeader,
  read,
  records,
  temporaryDirectory,
} from './samples.ts';

const golden = new DirectoryStore(join(import.meta.dirname, 'golden'));
const [recipient = '', identity = ''] =
  readFileSync(golden.locate('sample.key'), 'utf8').match(/age1\w+|AGE-SECRET-KEY-\w+/g) ?? [];
const header = { ...fullHeader(), clusterVersion: 5 };
const { signal } = new AbortController();
const from = (bytes: Buffer) => (offset: number) => only(bytes.subarray(offset));
const memoryStore = (objects = new Map<string, Buffer>()) =>
  objectStore(objects, async (act) => await Promise.resolve(act()));

async function write(given: readonly (readonly [string, string])[], start = firstStart) {
  const rest = given.filter(([key]) => key > start.after);
  const sections = await all(writeSections(header, [rest], { start, sectionBytes: 30 }));
  return { sections, bytes: Buffer.concat(sections.flatMap(({ frames }) => frames)) };
}

async function readAfter(bytes: Buffer, position?) {
  const archive = await openArchive(only(bytes), { name: '', reopen: from(bytes) });
  return archive.kind === 'full' && archive.readAfter ? await all(archive.readAfter(position)) : [];
}

test.each(['full-2.kvbackup', 'pieces.kvbackup.age'])(
  'the golden file %s is read',
  async (name) => {
    expect(await read(readStored(golden, name), [identity])).toEqual({ header, items: records });
  },
);

test('writing and reading continue after any section', async () => {
  const text = fc
    .uint8Array({ maxLength: 40 })
    .map((bytes) => `p${Buffer.from(bytes).toString('latin1')}`);
  const pairs = fc.uniqueArray(fc.tuple(text, text), { selector: ([key]) => key });
  const property = fc.property(pairs, async (drawn) => {
    const sorted = drawn.toSorted(([a], [b]) => (a < b ? -1 : 1));
    const { sections, bytes } = await write(sorted);
    expect((await read(bytes)).items).toEqual(sorted);
    for (const { end } of sections.slice(0, -1))
      expect((await write(sorted, end)).bytes.equals(bytes.subarray(end.offset))).toBe(true);
    for (const archive of [bytes, await bytesOf(writeFull(header, [sorted]))]) {
      const blocks = await readAfter(archive);
      for (const [at, { end }] of blocks.entries())
        expect(await readAfter(archive, end)).toEqual(blocks.slice(at + 1));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 15 });
});

test('a flipped bit, a truncation and a section of another backup are found', async () => {
  const { bytes, sections } = await write(records);
  const other = await write(records.map(([key, record]) => [key, record.replace('5', '6')]));
  const mixed = [...other.sections.slice(0, 1), ...sections.slice(1)].flatMap(
    ({ frames }) => frames,
  );
  await expect(read(Buffer.concat(mixed))).rejects.toThrow('SHA-256');
  for (let at = 0; at < bytes.length; at += 3)
    for (const bad of [flipped(bytes, at), bytes.subarray(0, at)])
      await expect(read(bad)).rejects.toMatchObject({ code: 'CORRUPTION' });
});

test.each([1, 131_072, 131_073])(
  'an age file of %i bytes is entered at any offset',
  async (length) => {
    const plain = Buffer.alloc(length, 'seven b');
    const file = await beginAgeFile([recipient]);
    const whole = await bytesOf(encryptFrom(file, from(plain), 0));
    expect((await bytesOf(decrypt(only(whole), [identity], ''))).equals(plain)).toBe(true);
    const offsets = [-1, 0, 1, 65_552, 65_553, Infinity].map((at) =>
      Math.min(whole.length, file.head.length + at),
    );
    for (const at of offsets)
      expect((await bytesOf(encryptFrom(file, from(plain), at))).equals(whole.subarray(at))).toBe(
        true,
      );
    const rest = async (bytes: Buffer, at: number) =>
      await bytesOf(decryptFrom(from(bytes), at, { name: '', identities: [identity] }));
    for (const at of [length >>> 1, length - 1])
      expect((await rest(whole, at)).equals(plain.subarray(at))).toBe(true);
    await expect(rest(whole.subarray(0, -1), 0)).rejects.toMatchObject({ code: 'CORRUPTION' });
  },
);

test.each([
  ['pieces', () => memoryStore(), 40],
  ['a file', () => new DirectoryStore(temporaryDirectory()), 4],
])('an upload as %s continues after any interruption', async (_, open, numRuns) => {
  const property = fc.property(
    fc.uint8Array({ maxLength: 32, size: 'max' }),
    fc.nat(32),
    async (drawn, stop) => {
      const [store, bytes, name] = [open(), Buffer.from(drawn), 'a/full/1'];
      const reopen = async () =>
        await openUpload(store, { name, id: 'x' }, { signal, pieceBytes: 8 });
      const broken = async function* () {
        yield* only(bytes.subarray(0, stop));
        throw new Error('killed');
      };
      await expect(completeUpload(await reopen(), broken())).rejects.toThrow('killed');
      await expect(bytesOf(readStored(store, name))).rejects.toMatchObject({ code: 'NOT_FOUND' });
      const upload = await reopen();
      expect(upload.storedBytes).toBeGreaterThan(Math.min(stop, bytes.length) - 16);
      await completeUpload(upload, from(bytes)(upload.storedBytes));
      for (const offset of [0, stop])
        expect(await bytesOf(readStored(store, name, signal, { offset }))).toEqual(
          bytes.subarray(offset),
        );
    },
  );
  await fc.assert(property, { seed: 1, numRuns });
});

test.each([false, true])(
  'pieces are listed, checked and removed as one backup (encrypted: %s)',
  async (isEncrypted) => {
    const objects = new Map<string, Buffer>();
    const [store, name] = [memoryStore(objects), nameOfArchive(header, isEncrypted, true)];
    const bytes = await bytesOf(
      readStored(golden, isEncrypted ? 'pieces.kvbackup.age' : 'full-2.kvbackup'),
    );
    await completeUpload(
      await openUpload(store, { name, id: 'x' }, { signal, pieceBytes: 100 }),
      only(bytes),
    );
    expect((await readRepository(store)).objects).toMatchObject([{ name, bytes: bytes.length }]);
    expect(await new ReadBack().isDamaged(store, name, { signal })).toBe(false);
    objects.delete([...objects.keys()][2] ?? '');
    expect(await checkCompleteness(store, { name, bytes: 0 }, { signal })).toBe('incomplete');
    await expect(bytesOf(readStored(store, name))).rejects.toThrow('x-000000002 is missing');
    const uploads = new FullUploads(store, { clusterId });
    await uploads.removeFull(name, { signal });
    expect(objects.size).toBe(0);
  },
);
