import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readVersion } from '../../cmd/version.ts';

const read = (path: string): string =>
  readFileSync(join(import.meta.dirname, '../..', path), 'utf8');

test('the version comes from package.json', () => {
  expect(JSON.parse(read('package.json'))).toMatchObject({ version: readVersion() });
});

const artifact = /(?<=kvorum(?:-client|-web)?[-:])\d+\.\d+\.\d+/g;
test.each([
  ['package-lock.json', /(?<="name": "kvorum",\s+"version": ")[^"]+/g],
  ['deploy/helm/kvorum/Chart.yaml', /(?<=^version: ).+/m],
  ['CHANGELOG.md', /(?<=^## )\d.+/m],
  ['README.md', artifact],
  ['docs/operations/deploy.md', artifact],
  ['docs/operations/upgrade.md', artifact],
  ['docs/operations/kubernetes.md', artifact],
])('%s names the same version', (path, pattern) => {
  expect(new Set(read(path).match(pattern))).toEqual(new Set([readVersion()]));
});

test.each(['deploy/Dockerfile', 'docs/operations/docker.md'])(
  '%s names the shipped Node.js, which CI tests',
  (path) => {
    const shipped = /(?<=shipped_node=)\d+/.exec(read('.ci/run'))?.[0];
    expect(new Set(read(path).match(/(?<=\bnode:)\d+/g))).toEqual(new Set([shipped]));
  },
);
