/** Checks docs/reference/compatibility.md. releases/0.6.0.txt has the names of that release, and each later file what its release added. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { listers, manifest } from './interfaces.ts';

const folder = join(import.meta.dirname, 'releases');
const releases = readdirSync(folder)
  .filter((file) => file.endsWith('.txt'))
  .map((file) => ({ file, lines: readFileSync(join(folder, file), 'utf8').match(/.+/g) ?? [] }));
const today = new Set<string>();

const missingFrom = (present: ReadonlySet<string>): string[] =>
  releases.flatMap(({ file, lines }) =>
    lines.filter((line) => !present.has(line)).map((line) => `${file}: ${line}`),
  );

beforeAll(async () => {
  for (const [kind, list] of Object.entries(listers))
    for await (const line of list()) today.add(`${kind} ${line}`);
});

test('the code has every interface of 0.6.0 and later releases', () => {
  expect(missingFrom(today), 'restore these: released programs use them').toEqual([]);
  // `npm run interfaces` stores only after that check, so the command cannot accept a removal.
  // oxlint-disable-next-line node/no-process-env -- the command's only way to reach a test
  if (process.env['npm_lifecycle_event'] === 'interfaces') store(`${manifest.version}.txt`);
});

test.each(Object.keys(listers))('the loss of a line of the kind "%s" is reported', (kind) => {
  const lost = releases.flatMap(({ lines }) => lines).find((line) => line.startsWith(`${kind} `));
  const rest = new Set([...today].filter((line) => line !== lost));
  expect(missingFrom(rest)).toContainEqual(expect.stringContaining(`.txt: ${lost}`));
});

function store(name: string): void {
  const earlier = new Set(releases.flatMap(({ file, lines }) => (file === name ? [] : lines)));
  const added = [...today].filter((line) => !earlier.has(line)).toSorted();
  writeFileSync(join(folder, name), added.map((line) => `${line}\n`).join(''));
}
