/** The whole directory of an embedded database follows its live data. The time to open follows the size of the log. */
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { asWallMs } from '../../../../base/brand.ts';
import { SystemClock } from '../../../../base/system.ts';
import { openKv } from '../../../../client/index.ts';
import { Channel } from '../../../../client/transport/channel.ts';
import { KvorumClient } from '../../../../client/transport/client.ts';
import { openEmbeddedNode } from '../../../../node/embedded/embedded.ts';
import type { EmbeddedDeps } from '../../../../node/embedded/embedded.ts';
import { seededRandom } from '../../../support/seeded-random.ts';
import { damageRecord } from '../../../support/storage/record-damage.ts';
import { generationIn } from '../../../support/storage/level-directory.ts';

const runBytes = 600_000;

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-embedded-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

function mebibytesIn(folder: string): number {
  const path = join(directory, folder);
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .map((name) => statSync(join(path, name), { throwIfNoEntry: false })?.size ?? 0)
    .reduce((sum, bytes) => sum + bytes / 2 ** 20, 0);
}

/** LevelDB cannot compress these bytes. */
function valueOf(run: number, page: number, outputLength: number): Uint8Array {
  return new Uint8Array(createHash('shake128', { outputLength }).update(`${run} ${page}`).digest());
}

async function withNode(
  deps: Partial<EmbeddedDeps>,
  use: (client: KvorumClient) => Promise<void>,
): Promise<void> {
  const clock = new SystemClock();
  const node = await openEmbeddedNode(directory, { clock, random: seededRandom(1), ...deps });
  const dial = async () => await Promise.resolve(node.connect());
  const openChannel = (endpoint: string): Channel => new Channel(endpoint, {}, { clock, dial });
  const options = { endpoints: [directory], timeoutMs: 20_000 };
  const client = new KvorumClient(options, { clock, openChannel });
  try {
    await use(client);
  } finally {
    client.close();
    await node.close();
  }
}

async function overwrite(client: KvorumClient, times: number, pages = 10): Promise<void> {
  for (let run = 0; run < times; run += 1) {
    const mutations = Array.from({ length: pages }, (_, page) => {
      const value = { encoding: 'bytes', bytes: valueOf(run, page, runBytes / 10) } as const;
      return { kind: 'set', key: encodeKey([page]), value } as const;
    });
    await client.atomic({ checks: [], mutations });
  }
}

test.each([
  { way: 'range deletions', pages: 10, stateMax: 5 },
  { way: 'deletes', pages: 10, stateMax: 5 },
  { way: 'overwrites', pages: 400, stateMax: 14 },
])('short runs with $way of $pages keys do not add up', async ({ way, pages, stateMax }) => {
  const keyOf = (run: number, page: number) => ['report', way === 'overwrites' ? 0 : run, page];
  for (let run = 0; run < 16; run += 1) {
    const kv = await openKv(directory);
    const { value } = await kv.get(keyOf(run - 1, 0));
    const operation = kv.atomic();
    if (way === 'range deletions') operation.deleteRange({ prefix: ['report'] });
    for (let page = 0; page < pages; page += 1) {
      if (way === 'deletes') operation.delete(keyOf(run - 1, page));
      operation.set(keyOf(run, page), valueOf(run, page, runBytes / pages));
    }
    await operation.commit();
    await kv[Symbol.asyncDispose]();
    const written = valueOf(run - 1, 0, runBytes / pages);
    expect(value instanceof Uint8Array && Buffer.compare(value, written) === 0).toBe(run > 0);
    expect(mebibytesIn('state')).toBeLessThan(stateMax);
    expect(mebibytesIn('wal')).toBeLessThan(10);
    expect(mebibytesIn('.')).toBeLessThan(stateMax + 32);
  }
});

test.each([400_000, 2_000_000])('a close leaves no replaced blobs of %i bytes', async (bytes) => {
  const kv = await openKv(directory);
  const value = valueOf(0, 0, bytes);
  for (let sum = 0; sum < 30e6; sum += bytes) await kv.setBlob(['document'], value);
  await kv[Symbol.asyncDispose]();
  expect(mebibytesIn('state')).toBeLessThan(10);
});

test('a short run that only deletes blobs frees their space', async () => {
  const writer = await openKv(directory);
  const value = valueOf(0, 0, 400_000);
  for (let page = 0; page < 60; page += 1) await writer.setBlob(['report', page], value);
  await writer[Symbol.asyncDispose]();
  const cleaner = await openKv(directory);
  await cleaner.deleteRange({ prefix: ['report'] });
  await cleaner[Symbol.asyncDispose]();
  expect(mebibytesIn('state')).toBeLessThan(10);
});

test('a feed resumes in the next run, from a history that is as large as the live data', async () => {
  const writer = await openKv(directory);
  const { versionstamp: since } = await writer.set(['start'], true);
  for (let page = 0; page < 100; page += 1)
    await writer.set(['report', page], valueOf(0, page, 60_000));
  await writer[Symbol.asyncDispose]();
  const reader = await openKv(directory);
  let first: unknown;
  for await (const event of reader.changes({ prefix: ['report'] }, { since })) {
    first = event;
    if (event.kind !== 'progress') break;
  }
  await reader[Symbol.asyncDispose]();
  expect(first).toMatchObject({ changes: [{ key: ['report', 0] }] });
});

test('a long run keeps the last minute of history, and shrinks while writes go on', async () => {
  let aheadMs = 0;
  class LeapingClock extends SystemClock {
    override wall() {
      return asWallMs(super.wall() + aheadMs);
    }
  }
  await withNode({ clock: new LeapingClock() }, async (client) => {
    await overwrite(client, 40);
    await expect.poll(() => mebibytesIn('wal')).toBeLessThan(16);
    await expect.poll(() => mebibytesIn('state')).toBeGreaterThan(20);
    aheadMs = 61_000;
    const writeAndMeasure = async (): Promise<number> => {
      await overwrite(client, 1, 1);
      return mebibytesIn('state');
    };
    await expect.poll(writeAndMeasure, { interval: 500 }).toBeLessThan(8);
  });
});

test('an open shrinks what earlier runs have left, unless it keeps the version', async () => {
  await withNode({ keepsVersion: true }, async (client) => await overwrite(client, 40));
  expect(mebibytesIn('wal')).toBeGreaterThan(20);
  await withNode({}, async (client) => {
    expect(mebibytesIn('wal')).toBeLessThan(5);
    expect((await client.get([encodeKey([9])]))[0]?.versionstamp).toBeDefined();
  });
});

test('a node that stops for damage keeps the log from which its state is rebuilt', async () => {
  const key = encodeKey(['small']);
  const value = { encoding: 'bytes', bytes: Buffer.from('v') } as const;
  const mutations = [{ kind: 'set', key, value }] as const;
  const lines: string[] = [];
  await withNode({ log: (_, message) => void lines.push(message) }, async (client) => {
    await client.atomic({ checks: [], mutations });
    await expect.poll(() => lines.join()).toContain('has a checksum');
  });
  // Over the log's limit, but not so far that an open shrinks the log.
  await withNode({ keepsVersion: true }, async (client) => await overwrite(client, 10));
  await damageRecord(generationIn(directory), 'd');
  await withNode({}, async (client) => {
    const checks = [{ key, versionstamp: undefined }];
    await expect(client.atomic({ checks, mutations })).rejects.toThrow('open it again');
  });
  await withNode({}, async (client) => {
    expect((await client.get([key]))[0]?.versionstamp).toBeDefined();
  });
});
