/** Runs the sections of the guides that answer a task. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { format } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openKv, type Kv } from '../../../../client/index.ts';
import { findBlocks } from '../../../support/manual.ts';
import { waitFor } from '../../../support/wait-for.ts';
import { root } from '../client-process.ts';

function blocksOf(page: string, heading: string): string[] {
  const sections = readFileSync(join(root, 'docs/guide', page), 'utf8').split(/^## /m);
  return findBlocks(sections.find((text) => text.startsWith(`${heading}\n`)) ?? '', 'js');
}

/** Returns the printed lines. */
async function run(kv: Kv, block = ''): Promise<string[]> {
  const source = encodeURIComponent(`export default async (kv, console) => {${block}}`);
  const { default: example } = await import(`data:text/javascript,${source}`);
  const lines: string[] = [];
  await example(kv, { log: (...values: unknown[]) => lines.push(format(...values)) });
  return lines;
}

test.each([
  [0, ['0']],
  [20, ['20']],
  [21, ['20', '1']],
  [40, ['20', '20']],
])('a list of %i entries has pages of %j', async (count, sizes) => {
  await using kv = await openKv(':memory:');
  await Promise.all(Array.from({ length: count }, (_, id) => kv.set(['orders', id], id)));
  expect(await run(kv, blocksOf('data.md', 'Page through a list')[0])).toEqual(sizes);
});

test('an address stays unique', async () => {
  await using kv = await openKv(':memory:');
  const [block] = blocksOf('indexes.md', 'Keep email addresses unique');
  expect(await run(kv, block)).toEqual(['true', 'false', "{ email: 'ada@example.com' }"]);
});

test('a job that keeps failing becomes a dead letter, and can be retried', async () => {
  const printed = vi.spyOn(console, 'error').mockReturnValue();
  onTestFinished(() => printed.mockRestore());
  await using kv = await openKv(':memory:');
  const [fail, retry] = blocksOf('queues.md', 'Retry a job and see its failures');
  const firstLetter = async () => (await kv.queue('mail').deadLetters())[0];
  await run(kv, fail);
  const { id } = await waitFor('the dead letter', firstLetter);
  expect(await run(kv, retry)).toEqual(retry?.match(/(?<=^\/\/ ).*/gm));
  expect((await firstLetter())?.id).not.toBe(id);
});

test("a queue's handler and a change feed see the examples' writes", async () => {
  await using kv = await openKv(':memory:');
  await run(kv, findBlocks(readFileSync(join(root, 'docs/guide/queues.md'), 'utf8'), 'js')[0]);
  const sold = async () => (await kv.get(['sold', 'book'])).value ?? undefined;
  expect(await waitFor('the sale', sold)).toBe(1);
  expect(await run(kv, blocksOf('watch-queues.md', 'Change feeds')[0])).toEqual([
    "{ kind: 'set', key: [ 'cart', 'ada' ], value: 2 }",
    "{ kind: 'set', key: [ 'cart', 'bob' ], value: 1 }",
  ]);
});
