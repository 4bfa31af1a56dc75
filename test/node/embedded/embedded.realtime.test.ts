import { cpSync, existsSync, mkdtempSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { asMonotonicMs, asWallMs } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/logger.ts';
import { SystemClock } from '../../../base/system.ts';
import { openNode } from '../../../cmd/serve/compose.ts';
import { openEmbeddedNode } from '../../../node/embedded/embedded.ts';
import type { EmbeddedNode } from '../../../node/embedded/embedded-services.ts';
import { Channel } from '../../../client/transport/channel.ts';
import { NodeDisk } from '../../../storage/disk/node-disk.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { lockDirectory, logDirectory } from '../../../storage/index.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { BreakingDisk } from '../../support/wal/faulty-disks.ts';
import { DrivenMachine } from '../../support/storage/driven-machine.ts';
import { generationIn, openLevelDirectory } from '../../support/storage/level-directory.ts';
import { contentsIn } from '../../support/storage/file-damage.ts';
import { damageRecord } from '../../support/storage/record-damage.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { singleNodeConfig } from '../../cmd/single-node.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

const clock = new SystemClock();
const deps = { clock, random: seededRandom(1) };
const key = encodeKey(['k']);
const write = {
  checks: [],
  mutations: [{ kind: 'set', key, value: { encoding: 'bytes', bytes: Buffer.from('v') } }],
} as const;

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-embedded-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

function clientOf(node: EmbeddedNode): KvorumClient {
  const dial = async (): Promise<ReturnType<typeof node.connect>> =>
    await Promise.resolve(node.connect());
  const openChannel = (endpoint: string): Channel => new Channel(endpoint, {}, { clock, dial });
  return new KvorumClient({ endpoints: [directory], timeoutMs: 20_000 }, { clock, openChannel });
}

async function isWritten(node: EmbeddedNode): Promise<boolean> {
  const client = clientOf(node);
  const [entry] = await client.get([key]);
  client.close();
  return entry?.versionstamp !== undefined;
}

test('a disk failure stops the node and fails its calls, but not the process', async () => {
  const disk = new BreakingDisk(new NodeDisk());
  const lines: string[] = [];
  const log = (level: string, message: string): void => {
    lines.push(`${level}: ${message}`);
  };
  const node = await openEmbeddedNode(directory, { ...deps, disk, log });
  const client = clientOf(node);
  const watch = client.watch([key]);
  await watch.next();
  expect(await client.atomic(write)).toMatchObject({ kind: 'committed' });
  await watch.next();

  disk.isBroken = true;
  const calls = [
    async () => await Promise.allSettled([watch.next(), client.atomic(write)]),
    async () => await Promise.allSettled([client.atomic(write), client.get([key])]),
  ];
  const failures: unknown[] = [];
  for (const call of calls) {
    for (const end of await call()) failures.push(end.status === 'rejected' ? end.reason : end);
  }
  expect(failures).toMatchObject([
    { code: 'NODE_ENDED' },
    { code: 'NODE_ENDED', outcome: 'unknown' },
    { code: 'NODE_ENDED', outcome: 'not-applied' },
    { code: 'NODE_ENDED' },
  ]);
  for (const failure of failures) expect(String(failure)).toContain('broken on purpose');
  expect(lines).toContain('error: fatal error, the node stops');
  client.close();
  await node.close();

  // The directory is unlocked, and has every acknowledged write.
  const next = await openEmbeddedNode(directory, deps);
  expect(await isWritten(next)).toBe(true);
  await next.close();
});

test('all spellings of a directory share one node, until the last handle closes', async () => {
  const data = join(directory, 'data');
  const [first, second] = await Promise.all([
    openEmbeddedNode(data, deps),
    openEmbeddedNode(`${data}/x/../`, deps),
  ]);
  symlinkSync(data, join(directory, 'link'));
  const third = await openEmbeddedNode(join(directory, 'link'), deps);
  const client = clientOf(first);
  await client.atomic(write);
  client.close();
  await Promise.all([first.close(), first.close(), second.close()]);
  expect(await isWritten(third)).toBe(true);
  await expect(lockDirectory(data, new NodeDisk())).rejects.toMatchObject({ code: 'LOCKED' });
  await third.close();
  const unlock = await lockDirectory(data, new NodeDisk());
  // A failed start fails every open that waits for it, and is not remembered.
  const opens = [1, 2].map(
    async () => await openEmbeddedNode(data, deps).catch(({ code }: { code: string }) => code),
  );
  expect(await Promise.all(opens)).toEqual(['LOCKED', 'LOCKED']);
  await unlock();
  await (await openEmbeddedNode(data, deps)).close();
});

test('a directory can be opened while it closes', async () => {
  const node = await openEmbeddedNode(directory, deps);
  const client = clientOf(node);
  // The node still serves.
  const closed = node.close(client.atomic(write).then(() => client.close()));
  const during = await openEmbeddedNode(directory, deps);
  await closed;
  void during.close();
  const next = await openEmbeddedNode(directory, deps);
  expect(await isWritten(next)).toBe(true);
  await next.close();
});

test('recovery time does not count as uptime', async () => {
  const [listingMs, upMs] = [3_600_000, 60_000];
  let lostMs = 0;
  class SlowDisk extends NodeDisk {
    override async list(path: string): Promise<readonly string[]> {
      if (path === logDirectory(directory)) lostMs += listingMs;
      return await super.list(path);
    }
  }
  const lateClock: Clock = {
    monotonic: () => asMonotonicMs(clock.monotonic() + lostMs),
    wall: () => asWallMs(clock.wall() + lostMs),
    after: (delayMs, callback) => clock.after(delayMs, callback),
    soon: (callback) => clock.soon(callback),
  };
  const disk = new SlowDisk();
  const node = await openEmbeddedNode(directory, { ...deps, clock: lateClock, disk });
  expect(lostMs).toBeGreaterThan(0);
  lostMs += upMs;
  const client = clientOf(node);
  const { uptimeMs } = await client.status(directory);
  client.close();
  await node.close();
  expect(uptimeMs).toBeGreaterThanOrEqual(upMs);
  expect(uptimeMs).toBeLessThan(listingMs);
});

test('a server can use the directory later, and an embedded node after that', async () => {
  const node = await openEmbeddedNode(directory, deps);
  const client = clientOf(node);
  await client.atomic(write);
  client.close();
  await node.close();
  const config = await singleNodeConfig(directory);
  const process = await openNode(config, {
    ...deps,
    logger: silentLogger,
    onFatal: (error) => {
      throw error;
    },
    signal: new AbortController().signal,
  });
  const endpoint = `${config.grpc.host}:${config.grpc.port}`;
  const remote = new KvorumClient({ endpoints: [endpoint], timeoutMs: 20_000 }, { clock });
  expect((await remote.get([key]))[0]?.versionstamp).toBeDefined();
  remote.close();
  await expect(openEmbeddedNode(directory, deps)).rejects.toMatchObject({ code: 'LOCKED' });
  await process.close();
  const next = await openEmbeddedNode(directory, deps);
  expect(await isWritten(next)).toBe(true);
  await next.close();
});

test('damage found at run time is repaired for the next open', async () => {
  const lines: string[] = [];
  const log = (_: string, message: string) => void lines.push(message);
  const first = await openEmbeddedNode(directory, { ...deps, log });
  const writer = clientOf(first);
  await writer.atomic(write);
  await waitFor('checksums', () => lines.find((line) => line.includes('has a checksum')));
  writer.close();
  await first.close();
  await damageRecord(generationIn(directory), 'd');

  const second = await openEmbeddedNode(directory, deps);
  const client = clientOf(second);
  const checks = [{ key, versionstamp: undefined }];
  const error = await client.atomic({ ...write, checks }).catch((cause: unknown) => cause);
  client.close();
  const third = await openEmbeddedNode(directory, deps);
  expect(await isWritten(third)).toBe(true);
  await third.close();
  expect(String(error)).toMatch(/open it again.*runbook/);
}, 30_000);

test('a directory that was removed while open is not shared', async () => {
  const first = await openEmbeddedNode(directory, deps);
  // A node that is still starting would fail by itself on the missing files.
  const client = clientOf(first);
  await client.atomic(write);
  client.close();
  // Node.js 26 stops without an error at a file that the running node has just renamed or removed.
  while (existsSync(directory)) rmSync(directory, { recursive: true, maxRetries: 5 });
  await expect(openEmbeddedNode(directory, deps)).rejects.toMatchObject({ code: 'LOCKED' });
  await first.close();
  await (await openEmbeddedNode(directory, deps)).close();
});

test('a node whose directory is swapped for a copy acknowledges nothing, and leaves the copy alone', async () => {
  const [data, copy] = [join(directory, 'data'), join(directory, 'copy')];
  await (await openEmbeddedNode(data, deps)).close();
  cpSync(data, copy, { recursive: true });
  const before = contentsIn(generationIn(copy));
  const node = await openEmbeddedNode(data, deps);
  const client = clientOf(node);
  await client.atomic(write);
  renameSync(data, join(directory, 'old'));
  renameSync(copy, data);
  await expect(client.atomic(write)).rejects.toMatchObject({ code: 'NODE_ENDED' });
  await expect(client.get([key])).rejects.toMatchObject({ code: 'NODE_ENDED' });
  client.close();
  await node.close();
  expect(contentsIn(generationIn(data))).toMatchObject(before);
  const moved = await openEmbeddedNode(join(directory, 'old'), deps);
  expect(await isWritten(moved)).toBe(true);
  await moved.close();
});

test('a node that is open only for a moment reclaims its deleted ranges when it closes', async () => {
  const node = await openEmbeddedNode(directory, deps);
  const client = clientOf(node);
  await client.atomic(write);
  await client.atomic({
    checks: [],
    mutations: [{ kind: 'deleteRange', key, end: encodeKey(['l']) }],
  });
  client.close();
  await node.close();
  const driven = await DrivenMachine.open(await openLevelDirectory(join(directory, 'state')));
  expect(await driven.storedKeys('ur')).toEqual([]);
  await driven.machine.close();
});
