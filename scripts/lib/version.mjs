// The version in package.json is the one that counts. This module keeps its copies in step.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const number = String.raw`\d+\.\d+\.\d+`;
/** In the manual: the names of the packed files, and the image's tag. */
const inNames = String.raw`(?<=\bkvorum(?:-client|-web)?-|/kvorum:)`;

/** Returns the new text of each file that `version` changes, by path. Throws if `version` cannot be released. */
export function planVersion(root, version) {
  const read = (path) => readFileSync(join(root, path), 'utf8');
  const current = JSON.parse(read('package.json')).version;
  if (!/^(?:(?:0|[1-9]\d*)\.){2}(?:0|[1-9]\d*)$/.test(version))
    throw new Error(`"${version}" is no version such as ${current}`);
  if (version.localeCompare(current, 'en', { numeric: true }) < 0)
    throw new Error(`${version} is lower than the present version, ${current}`);
  const [heading, ...released] = read('CHANGELOG.md').match(/(?<=^## ).*?(?=\s*$)/gm) ?? [];
  if (released.includes(version))
    throw new Error(`${version} is released; choose a higher version`);
  if (heading !== version && heading !== 'Unreleased')
    throw new Error(`begin CHANGELOG.md with a section "## ${version}" or "## Unreleased"`);

  const ofPackage = new RegExp(String.raw`(?<="name": "kvorum",\s+"version": ")${number}`, 'g');
  const ofPage = new RegExp(String.raw`${inNames}${current.replaceAll('.', '\\.')}\b`, 'g');
  const pages = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.md'))
    .map((path) => join('docs', path));
  return new Map(
    [
      ['package.json', ofPackage],
      ['package-lock.json', ofPackage],
      ['deploy/helm/kvorum/Chart.yaml', new RegExp(`(?<=^version: )${number}`, 'm')],
      ['CHANGELOG.md', /(?<=^## )Unreleased/m],
      ...['README.md', ...pages].map((path) => [path, ofPage]),
    ]
      .map(([path, pattern]) => [path, read(path).replace(pattern, version)])
      .filter(([path, text]) => text !== read(path)),
  );
}

export function setVersion(root, version) {
  for (const [path, text] of planVersion(root, version)) writeFileSync(join(root, path), text);
}
