import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { BackupError } from '../../../storage/backup/errors.ts';
import { ByteReader, only } from '../../../storage/backup/format/byte-reader.ts';
import {
  decrypt,
  encrypt,
  generateKey,
  headerBytesMax,
} from '../../../storage/backup/format/encryption.ts';
import {
  frameTypes,
  payloadBytesMax,
  readFrames,
  writeFrames,
} from '../../../storage/backup/format/frames.ts';
import type { Frame } from '../../../storage/backup/format/frames.ts';
import { openArchive, relayArchive } from '../../../storage/backup/format/read-archive.ts';
import { blockBytes, writeFull, writeLog } from '../../../storage/backup/format/write-archive.ts';
import {
  all,
  bytesOf,
  entriesOf,
  flipped,
  fullHeader,
  logHeader,
  read,
  records,
  streamOf,
} from './samples.ts';
import { isMissing } from '../../system/interop/tools.ts';

const golden = (name: string) => join(import.meta.dirname, 'golden', name);
const [recipient = '', identity = ''] =
  readFileSync(golden('sample.key'), 'utf8').match(/age1\w+|AGE-SECRET-KEY-\w+/g) ?? [];
const lacksAge = isMissing('age', 'age', ['--version']);

const full = { header: fullHeader(), items: records };
const log = { header: logHeader(), items: entriesOf() };
const plainFull = async () => await bytesOf(writeFull(full.header, [records]));
const plainLog = async () => await bytesOf(writeLog(log.header, [log.items]));
const encrypted = async (plain: Buffer) => await bytesOf(encrypt(streamOf(plain), [recipient]));

/** Incompressible records that fill three blocks. */
const manyRecords = Array.from({ length: 9 }, (_, at) => {
  const noise = createHash('shake256', { outputLength: Math.ceil(blockBytes / 3) }).update(
    String(at),
  );
  return [`d${at}`, noise.digest().toString('latin1')] as const;
});

const framesOf = async (bytes: Buffer) =>
  await all(readFrames(new ByteReader(streamOf(bytes)), ''));
const sealed = async (frames: readonly Frame[]) =>
  await bytesOf(writeFrames(Readable.from(frames)));

async function isRefused(bytes: Uint8Array): Promise<boolean> {
  return await read(bytes, [identity]).then(
    () => false,
    (error: unknown) => error instanceof BackupError,
  );
}

test.each([
  ['full.kvbackup', full],
  ['full.kvbackup.age', full],
  ['segment.kvlog', log],
])('the golden file %s is read', async (name, content) => {
  expect(await read(readFileSync(golden(name)), [identity])).toEqual(content);
});

test('any records come back, however the bytes are split', async () => {
  const text = fc
    .uint8Array({ maxLength: 40 })
    .map((bytes) => Buffer.from(bytes).toString('latin1'));
  const pairs = fc.uniqueArray(fc.tuple(text, text), { selector: ([key]) => key });
  const property = fc.property(pairs, fc.integer({ min: 1, max: 99 }), async (given, split) => {
    const items = given
      .map(([key, record]) => [`d${key}`, record] as const)
      .toSorted(([a], [b]) => (a < b ? -1 : 1));
    const header = { ...fullHeader(), database: { name: 'shop', number: 3 } };
    const bytes = await bytesOf(
      writeFull(
        header,
        items.map((item) => [item]),
      ),
    );
    expect(await read(streamOf(bytes, split))).toEqual({ header, items });
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test('a log segment may lack its hash', async () => {
  const header = { ...log.header, hash: undefined };
  expect(await read(writeLog(header, [log.items]))).toEqual({ ...log, header });
});

describe.each([
  ['a full backup', plainFull],
  ['a log segment', plainLog],
  ['an encrypted full backup', async () => await encrypted(await plainFull())],
])('%s', (_, make) => {
  test('is refused after any truncation, any flipped byte, or with more bytes', async () => {
    const bytes = await make();
    expect(await isRefused(bytes)).toBe(false);
    const masks = await fc.sample(fc.integer({ min: 1, max: 255 }), {
      seed: 2,
      numRuns: bytes.length,
    });
    const accepted: string[] = [];
    for (const [at, mask] of masks.entries()) {
      if (!(await isRefused(bytes.subarray(0, at)))) accepted.push(`cut at ${at}`);
      if (!(await isRefused(flipped(bytes, at, mask)))) accepted.push(`flip at ${at}`);
    }
    for (const extra of [Buffer.of(0), bytes])
      if (!(await isRefused(Buffer.concat([bytes, extra])))) accepted.push(`${extra.length} more`);
    expect(accepted).toEqual([]);
  });
});

test('damage anywhere in an archive of several blocks is refused, plain and encrypted', async () => {
  const plain = await bytesOf(writeFull(full.header, [manyRecords]));
  for (const bytes of [plain, await encrypted(plain)]) {
    expect((await read(bytes, [identity])).items).toEqual(manyRecords);
    const property = fc.property(fc.noBias(fc.nat(bytes.length - 1)), async (at) => {
      expect(await isRefused(flipped(bytes, at))).toBe(true);
      expect(await isRefused(bytes.subarray(0, at))).toBe(true);
    });
    await fc.assert(property, { seed: 3, numRuns: 8 });
  }
});

test('a missing frame fails the SHA-256', async () => {
  const bytes = await bytesOf(writeFull(full.header, [manyRecords]));
  const [, block = Buffer.of()] = (await framesOf(bytes)).map(({ payload }) => payload);
  const start = bytes.indexOf(block) - 5;
  const cut = Buffer.concat([bytes.subarray(0, start), bytes.subarray(start + block.length + 9)]);
  await expect(read(cut)).rejects.toThrow('does not match its SHA-256');
});

test('bad content is refused although its checksums match', async () => {
  const frames = await framesOf(await plainFull());
  const withBlock = async (payload: Uint8Array) =>
    await sealed(frames.with(1, { type: frameTypes.block, payload }));
  const wrongCrc = log.items.map((entry) => ({ ...entry, crc: 1 }));
  const cases = [
    [await sealed(frames.toSpliced(1, 1)), 'does not match its totals'],
    [await sealed(frames.toSpliced(1, 0, { type: 0, payload: Buffer.of() })), 'unexpected type'],
    [await withBlock(gzipSync(Buffer.alloc(payloadBytesMax + 1))), 'cannot be decompressed'],
    [await withBlock(gzipSync('R\0\0\0\0\0\x09')), 'malformed'],
    [writeFull(full.header, [records.toReversed()]), 'out of order'],
    [writeFull(full.header, [[['lfence', '']]]), 'not allowed'],
    [writeLog(log.header, [entriesOf(8, 9)]), 'entry 10 is missing'],
    [writeLog(log.header, [entriesOf(8, 11)]), 'entry 11 is misplaced'],
    [writeLog(log.header, [wrongCrc]), 'malformed'],
  ] as const;
  for (const [bytes, message] of cases) await expect(read(bytes)).rejects.toThrow(message);
});

test('a newer format or cluster version asks for a newer Kvorum', async () => {
  const frames = await framesOf(await plainFull());
  const header = { type: frameTypes.header, payload: Buffer.from('{"version":3}') };
  await expect(read(await sealed(frames.with(0, header)))).rejects.toMatchObject({
    code: 'NEWER_VERSION',
    message: 'sample has backup format 3, and this Kvorum knows only up to 2; use a newer Kvorum',
  });
  await expect(read(writeFull({ ...full.header, clusterVersion: 99 }, []))).rejects.toThrow(
    'cluster version 99',
  );
});

test('another file, a missing key and a wrong key are told apart', async () => {
  const bytes = await encrypted(await plainFull());
  const other = await generateKey();
  await expect(read(Buffer.from('SQLite format 3\0'))).rejects.toThrow('not a Kvorum backup');
  await expect(read(bytes)).rejects.toThrow('is encrypted; pass --identity');
  await expect(read(bytes, [other.identity])).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  expect(await read(bytes, [other.identity, identity])).toEqual(full);
});

test('an endless age header is refused', async () => {
  const bytes = Buffer.concat([Buffer.from('age-encryption.org/v1\n'), Buffer.alloc(5e6, 'a')]);
  await expect(read(bytes, [identity])).rejects.toThrow('the header is too long');
});

test('a large file that arrives in one chunk is not taken for an endless header', async () => {
  const plain = Buffer.alloc(headerBytesMax + 1, 'a');
  const decrypted = await bytesOf(decrypt(only(await encrypted(plain)), [identity], 'segment'));
  expect(plain.equals(decrypted)).toBe(true);
});

test('a failure of the source passes through encryption and decryption unchanged', async () => {
  const failure = new Error('the source failed');
  const failing = async function* (bytes: Buffer) {
    yield* streamOf(bytes.subarray(0, -9));
    throw failure;
  };
  const plain = await plainFull();
  await expect(bytesOf(encrypt(failing(plain), [recipient]))).rejects.toBe(failure);
  await expect(read(failing(await encrypted(plain)), [identity])).rejects.toBe(failure);
});

test('a reader pulls only a few blocks ahead through encryption, and closes the source', async () => {
  let [made, isClosed] = [0, false];
  const endless = function* () {
    try {
      for (; ; made += 1)
        yield manyRecords
          .slice(0, 3)
          .map(([key, record]) => [`d${1e6 + made}${key}`, record] as const);
    } finally {
      isClosed = true;
    }
  };
  const bytes = encrypt(writeFull(full.header, endless()), [recipient]);
  const { batches } = await openArchive(bytes, { name: '', identities: [identity] });
  let taken = 0;
  for await (const _ of batches) if ((taken += 1) === 3) break;
  expect(made).toBeLessThan(12);
  expect(isClosed).toBe(true);
});

test('a relay passes an archive on unchanged, and never ends a damaged one', async () => {
  const bytes = await plainFull();
  const relay = await relayArchive(streamOf(bytes, 7), '');
  expect(relay.header).toEqual(full.header);
  expect(await bytesOf(relay.bytes)).toEqual(bytes);
  const bad = await relayArchive(streamOf(flipped(bytes, bytes.length - 1)), '');
  await expect(bytesOf(bad.bytes)).rejects.toThrow('SHA-256');
});

test.skipIf(lacksAge)('the age tool and Kvorum decrypt what the other encrypts', async () => {
  const plain = await bytesOf(writeFull(full.header, [manyRecords]));
  const decrypted = spawnSync('age', ['-d', '-i', golden('sample.key')], {
    input: await encrypted(plain),
  });
  expect(decrypted.stdout.equals(plain)).toBe(true);
  const { stdout } = spawnSync('age', ['-r', recipient], { input: plain });
  expect((await read(stdout, [identity])).items).toEqual(manyRecords);
});
