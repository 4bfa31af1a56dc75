import { mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  findBootstrapBan,
  requireVolume,
  storeBootstrapMarker,
} from '../../../cmd/serve/bootstrap-marker.ts';
import { NodeDisk } from '../../../storage/index.ts';
import { captureLog } from '../single-node.ts';

let root = '';
let volume = '';
beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'kvorum-marker-')));
  volume = join(root, 'a volume');
});
afterEach(() => rmSync(root, { recursive: true }));

const markers = (): readonly string[] => readdirSync(join(root, '.local/state/kvorum/volumes'));

/** Returns the ban of a node with an empty data directory. A node without a ban becomes a member. */
async function start(
  mounted: readonly string[],
  { data = join(volume, 'data'), declared = [] as string[], isMember = false } = {},
): Promise<string | undefined> {
  mkdirSync(data, { recursive: true });
  const config = { dataDirectory: data, join: undefined, mayBootstrap: true };
  const deps = {
    disk: new NodeDisk(),
    logger: captureLog().logger,
    mounts: { mounted: ['/', ...mounted], declared },
    environment: { HOME: root },
  };
  const ban = isMember ? undefined : await findBootstrapBan(config, deps);
  if (ban === undefined) await storeBootstrapMarker(config, deps);
  return ban;
}

test('a node begins no cluster while the volume of its earlier start is missing', async () => {
  expect(await start([volume])).toBeUndefined();
  const path = join(root, '.local/state/kvorum/volumes', markers()[0] ?? '');
  expect(await start([])).toContain(
    `delete ${path}, which records the missing volume at ${volume}`,
  );
  rmSync(path);
  expect(await start([])).toBeUndefined();
  expect(markers()).toEqual([]);
});

test('a node that has joined without its volume still knows the volume', async () => {
  const [outer, data] = [volume, join(volume, 'inner')];
  await start([outer, data], { data });
  await start([outer], { data, isMember: true });
  expect(await start([outer], { data })).toContain(`missing volume at ${data}`);
});

test('a deleted data directory begins again, and leaves no marker behind for long', async () => {
  const away = join(root, 'away');
  await start([away], { data: away });
  rmSync(away, { recursive: true });
  for (const name of ['a', 'a', 'b', 'c']) {
    expect(await start([volume], { data: join(volume, name) })).toBeUndefined();
    rmSync(join(volume, name), { recursive: true });
  }
  expect(markers()).toHaveLength(2);
  expect(await start([volume], { data: away })).toContain('missing volume');
});

test('a volume of /etc/fstab needs no earlier start', async () => {
  const declared = ['/', 'none', volume];
  expect(await start([], { declared })).toContain(`mount ${volume} or remove it from /etc/fstab`);
  expect(await start([], { declared, data: `${volume}2` })).toBeUndefined();
  expect(await start([volume], { declared })).toBeUndefined();
});

test('an unusable state directory prevents no start', async () => {
  writeFileSync(join(root, '.local'), '');
  expect(await start([volume])).toBeUndefined();
});

test('require-volume refuses the root file system', () => {
  mkdirSync(volume);
  const config = { dataDirectory: join(volume, 'new'), requiresVolume: true, join: undefined };
  expect(() => requireVolume(config, { mounted: ['/'], declared: [] })).toThrow('docker run -v');
  expect(() => requireVolume(config, { mounted: ['/', volume], declared: [] })).not.toThrow();
});
