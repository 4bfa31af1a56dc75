/** The parts of a release that need no build. test/platforms/release.test.ts makes a whole release. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import * as fc from 'fast-check';
import { createSync } from 'tar';
import { afterAll, expect, test } from 'vitest';
import { chooseRuntime } from '../../scripts/lib/archive.mjs';
import { inspectElf } from '../../scripts/lib/elf.mjs';
import { inspectRuntime } from '../../scripts/lib/runtime.mjs';
import { planVersion } from '../../scripts/lib/version.mjs';

const root = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const manifest = JSON.parse(read('package.json'));
const home = mkdtempSync(join(tmpdir(), 'kvorum-release-'));
afterAll(() => rmSync(home, { recursive: true }));

function folderOf(files: Record<string, string | Buffer>): string {
  const folder = mkdtempSync(join(home, 'folder-'));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  return folder;
}

/** A header, a loaded and a dynamic segment, the dynamic entries, and their strings. */
function elfOf(machine: number, libraries: readonly string[], base = 0x400000): Buffer {
  const [dynamic, strings] = [176, 176 + 16 * (libraries.length + 2)];
  const bytes = Buffer.concat([Buffer.alloc(strings), Buffer.from(`${libraries.join('\0')}\0`)]);
  const put = (at: number, ...words: number[]) =>
    words.forEach((word, index) => bytes.writeBigUInt64LE(BigInt(word), at + 8 * index));
  bytes.write('\x7FELF\x02\x01', 'latin1');
  bytes.writeUInt16LE(machine, 18);
  put(32, 64);
  bytes.writeUInt16LE(56, 54);
  bytes.writeUInt16LE(2, 56);
  put(64, 1, 0, base, base, bytes.length);
  put(120, 2, dynamic, base + dynamic, base + dynamic, strings - dynamic);
  const needed = libraries.flatMap((_, at) => [1, libraries.slice(0, at).join('').length + at]);
  put(dynamic, ...needed, 5, base + strings);
  return bytes;
}

const official = {
  'bin/node': elfOf(183, ['libc.so.6', 'libatomic.so.1']),
  LICENSE: 'MIT',
  'include/node/node_version.h': ['MAJOR_VERSION 26', 'MINOR_VERSION 1', 'PATCH_VERSION 0']
    .map((line) => `#define NODE_${line}\n`)
    .join(''),
};

test("a program's libraries are read from its header", async () => {
  const names = fc.array(fc.stringMatching(/^lib[a-z+]{1,9}\.so\.\d$/), { maxLength: 5 });
  const path = join(home, 'program');
  await fc.assert(
    fc.property(names, fc.nat(), (libraries, base) => {
      writeFileSync(path, elfOf(62, libraries, base));
      expect(inspectElf(path)).toEqual({ arch: 'x64', libraries });
    }),
    { seed: 1, numRuns: 30 },
  );
});

test('a runtime is read from its folder, its program or its download, without running it', () => {
  const folder = folderOf(official);
  const file = join(home, 'node.tar.gz');
  createSync({ file, cwd: folder, prefix: 'node-v26', gzip: true }, Object.keys(official));
  for (const path of [folder, join(folder, 'bin/node'), file])
    expect(inspectRuntime(path, home)).toMatchObject({
      version: '26.1.0',
      arch: 'arm64',
      hostLibraries: ['libatomic.so.1'],
    });
});

test.each([
  [{ 'bin/node': 'a program for macOS' }, 'is no program for Linux on x64 or arm64'],
  [{ 'bin/node': elfOf(243, []) }, 'is no program for Linux on x64 or arm64'],
  [{ 'bin/node': elfOf(62, ['libc.musl-x86_64.so.1']) }, 'is for musl'],
])('the runtime %# is refused', (files, message) => {
  expect(() => inspectRuntime(folderOf({ ...official, ...files }), home)).toThrow(message);
});

test('a download that is no archive is refused', () => {
  const folder = folderOf({ 'node.tar.gz': '<html>Not found</html>' });
  expect(() => inspectRuntime(join(folder, 'node.tar.gz'), home)).toThrow('cannot unpack');
});

const { LICENSE, ...unlicensed } = official;
const runningOf = (files: Parameters<typeof folderOf>[0], more = {}) => ({
  platform: 'linux',
  arch: 'arm64',
  execPath: join(folderOf(files), 'bin/node'),
  versions: { node: '26.1.0' },
  ...more,
});

test.each([
  ['nodejs.org or nvm', official],
  ['NodeSource', { ...unlicensed, 'share/doc/nodejs/LICENSE': LICENSE, 'lib/libc.so.6': 'glibc' }],
])('without --node, the running Node.js from %s is taken', (_, files) => {
  expect(chooseRuntime({}, home, runningOf(files))).toMatchObject({
    arch: 'arm64',
    files: ['bin/node'],
    packages: [{ texts: [expect.stringMatching(/LICENSE$/)] }],
  });
});

const shared = { 'bin/node': elfOf(183, ['libnode.so.147']), 'lib/libnode.so.147': elfOf(183, []) };
const header = 'include/node/node_version.h';
const old = { ...official, [header]: official[header].replace('26', '24') };

test.each([
  ['needs libnode.so.147', runningOf(shared), undefined, '26.1.0-linux-arm64'],
  ['has no LICENSE', runningOf(unlicensed), undefined, '26.1.0-linux-arm64'],
  ['is for arm64, not for x64', runningOf(official), 'x64', '26.1.0-linux-x64'],
  ['is not for Linux', runningOf({}, { platform: 'darwin' }), undefined, '26.1.0-linux-x64'],
  ['is too old', runningOf(old, { versions: { node: '24.1.0' } }), 'arm64', '26.+-linux-arm64'],
])('for a running Node.js that %s, the download is named', (reason, running, arch, name) => {
  const file = `node-v${name}.tar.gz`;
  expect(() => chooseRuntime({ arch }, home, running)).toThrow(
    new RegExp(`${reason}.*https://nodejs.org/dist/v26[.\\d]+/${file}\\n.* --node ${file}`, 's'),
  );
});

const versioned = ['package.json', 'package-lock.json', 'deploy/helm/kvorum/Chart.yaml'];
const checkout = folderOf({
  ...Object.fromEntries(versioned.map((path) => [path, read(path)])),
  'CHANGELOG.md': '# Changelog\n\n## Unreleased\n',
  'README.md': `kvorum-client-${manifest.version}.tgz`,
  'docs/a/page.md': `Since ${manifest.version}: HOST/kvorum:${manifest.version} replaces kvorum-0.1.0.tgz`,
});

test('a released version is refused', () => {
  const changelog = `## Unreleased\r\n\r\n## ${manifest.version}\r\n`;
  const folder = folderOf({ 'package.json': read('package.json'), 'CHANGELOG.md': changelog });
  expect(() => planVersion(folder, manifest.version)).toThrow('is released');
});

test('a new version changes the manifests and the names of files, but no history', () => {
  const texts = Object.fromEntries(planVersion(checkout, '10.0.0'));
  expect(JSON.parse(texts['package.json'])).toEqual({ ...manifest, version: '10.0.0' });
  const lock = JSON.parse(read('package-lock.json'));
  lock.version = lock.packages[''].version = '10.0.0';
  expect(JSON.parse(texts['package-lock.json'])).toEqual(lock);
  expect(texts).toMatchObject({
    'deploy/helm/kvorum/Chart.yaml': expect.stringContaining('\nversion: 10.0.0\n'),
    'CHANGELOG.md': '# Changelog\n\n## 10.0.0\n',
    'README.md': 'kvorum-client-10.0.0.tgz',
    [join('docs/a/page.md')]:
      `Since ${manifest.version}: HOST/kvorum:10.0.0 replaces kvorum-0.1.0.tgz`,
  });
});

test.each([
  [checkout, '1.0', 'is no version such as'],
  [checkout, '0.4.0', 'is lower than the present version'],
  [
    folderOf({ 'package.json': read('package.json'), 'CHANGELOG.md': '## 0.1.0' }),
    '10.0.0',
    'begin CHANGELOG.md',
  ],
])('the version %$ is refused', (folder, version, message) => {
  expect(() => planVersion(folder, version)).toThrow(message);
});

test('package.json lists the required peers of its dependencies, which Yarn does not install', () => {
  const { packages } = JSON.parse(read('package-lock.json'));
  const missing = Object.entries<Record<string, Record<string, { optional?: boolean }>>>(packages)
    .filter(([path, { dev, devOptional }]) => path !== '' && !dev && !devOptional)
    .flatMap(([, { peerDependencies = {}, peerDependenciesMeta = {} }]) =>
      Object.keys(peerDependencies).filter((name) => !peerDependenciesMeta[name]?.optional),
    )
    .filter((name) => !(name in manifest.dependencies));
  expect(missing).toEqual([]);
});
