import { once } from 'node:events';
import {
  chmodSync,
  chownSync,
  mkdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { inspectTarget } from '../../../storage/backup/continuous/inspect-target.ts';
import { DirectoryStore } from '../../../storage/backup/stores/directory-store.ts';
import { openStore } from '../../../storage/backup/stores/location.ts';
import {
  findDirectoryRisks,
  findStoreRisks,
  isSharedByRoot,
} from '../../../storage/backup/stores/risks.ts';
import { configOf } from '../../../storage/backup/stores/s3-config.ts';
import { asLogIndex } from '../../../base/brand.ts';
import type { RepositoryPlace } from '../../../storage/backup/continuous/index.ts';
import { all, bytesOf, streamOf, temporaryDirectory } from './samples.ts';
import { Mount } from './stores/mount.ts';

const { signal } = new AbortController();

test('a target inside a data directory is found, also behind a link', async () => {
  const root = temporaryDirectory();
  mkdirSync(join(root, 'data/wal'), { recursive: true });
  writeFileSync(join(root, 'data/identity'), '');
  symlinkSync('data/wal', join(root, 'link'));
  for (const name of ['data', 'data/new/deep', 'link/new'])
    expect(await findDirectoryRisks(join(root, name))).toEqual([
      expect.stringContaining('inside the data directory'),
    ]);
  expect(await findDirectoryRisks(join(root, 'data-backups'))).toEqual([]);
});

test.skipIf(process.geteuid?.() !== 0)(
  "root writes a repository as the directory's owner",
  async () => {
    const root = temporaryDirectory();
    chmodSync(root, 0o770);
    expect(await isSharedByRoot(root)).toBe(true);
    chownSync(root, 1234, 5678);
    expect(await isSharedByRoot(root)).toBe(false);
    for (const name of ['a/full/x', 'single'])
      await new DirectoryStore(root).put(name, streamOf(Buffer.of(1)));
    for (const name of ['a', 'a/full', 'a/full/x'])
      expect(statSync(join(root, name))).toMatchObject({ uid: 1234, gid: 5678 });
    expect(statSync(join(root, 'single')).uid).toBe(0);
  },
);

test('the probe catches a store that lists out of order and changes bytes', async () => {
  const store = new DirectoryStore(temporaryDirectory());
  const list = store.list.bind(store);
  store.list = async function* (...args) {
    yield* (await all(list(...args))).toReversed();
  };
  store.get = () => streamOf(Buffer.of(1));
  expect((await findStoreRisks(store, 'a/', signal)).join()).toMatch(/in order.*other bytes/);
});

const listNothing = async () => await Promise.resolve([]);

test('a directory that takes no large backup is refused', async () => {
  const { store, root } = new Mount({ endsAtSync: true });
  const place = { target: root, clusterId: 'a' } as RepositoryPlace;
  await expect(inspectTarget({ list: listNothing }, store, place, signal)).rejects.toThrow(
    'a large backup',
  );
});

test('the full backups in a target show the earlier retention', async () => {
  const target = temporaryDirectory();
  const fulls = [1, 50, 80].map((at) => ({
    name: `${at}.age`,
    first: asLogIndex(at),
    last: { index: asLogIndex(at), timeMs: at },
  }));
  const list = async () => await Promise.resolve(fulls);
  const place = { target } as RepositoryPlace;
  expect(await inspectTarget({ list }, new DirectoryStore(target), place, signal)).toEqual({
    warnings: [],
    keptMs: 30,
    isEncrypted: false,
  });
});

test.each([
  ['', '', false],
  ['', 'http://127.0.0.1', true],
  ['Virtual', 'http://127.0.0.1', false],
  ['path', '', true],
])('the addressing style %j with the endpoint %j', async (style, endpoint, forcePathStyle) => {
  const environment = { AWS_S3_ADDRESSING_STYLE: style, AWS_ENDPOINT_URL: endpoint };
  expect(await configOf(environment, 1)).toMatchObject({ forcePathStyle });
});

test.each([
  ['AWS_S3_ADDRESSING_STYLE', 'dns'],
  ['AWS_CA_BUNDLE', join(import.meta.dirname, 'absent')],
  ['AWS_CA_BUNDLE', import.meta.filename],
])('a wrong %s is named', async (name, value) => {
  await expect(configOf({ [name]: value }, 1)).rejects.toThrow(name);
});

test('AWS_CA_BUNDLE makes a private CA trusted', async () => {
  const files = join(import.meta.dirname, '../../support/tls/localhost');
  const [cert, key] = ['cert', 'key'].map((name) => readFileSync(`${files}-${name}.pem`));
  const server = createServer({ cert, key }, (_, response) => void response.end('ok'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const get = async (bundle: string) => {
    const store = await openStore('s3://bucket', {
      AWS_ENDPOINT_URL: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
      AWS_ACCESS_KEY_ID: 'test',
      AWS_SECRET_ACCESS_KEY: 'test',
      AWS_REGION: 'us-east-1',
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_MAX_ATTEMPTS: '1',
      AWS_CA_BUNDLE: bundle,
    });
    return String(await bytesOf(store.get('x')).finally(() => store.close()));
  };
  await expect(get('')).rejects.toThrow('certificate');
  expect(await get(`${files}-cert.pem`)).toBe('ok');
});
