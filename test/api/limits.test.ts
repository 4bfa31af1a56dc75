/**
 * In the manual, a comment names the constant behind a number, as in `8 MiB<!-- getResponseBytesMax -->` or
 * `1.5 s<!-- service/usage/database-queues:waitMsMax -->`. `npm run docs` rewrites those numbers.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { expect, test } from 'vitest';
import * as limits from '../../api/limits.ts';
import * as index from '../../api/model/index-limits.ts';
import * as issuer from '../../api/model/issuer.ts';
import * as queue from '../../api/queue-limits.ts';
import { loadIdleMs, uploadedBlob } from '../../api/model/index.ts';
import { holdMs } from '../../rpc/kvconnect/limits.ts';
import * as relay from '../../rpc/relay/limits.ts';

const groups: Record<string, Record<string, unknown>> = {
  index,
  issuer,
  queue,
  relay,
  uploadedBlob,
};
const ungrouped: Record<string, unknown> = { ...limits, holdMs, loadIdleMs };
const byteUnits: Record<string, number> = { KiB: 1024, MiB: 1024 ** 2, GiB: 1024 ** 3 };
const timeUnits: Record<string, number> = {
  s: 1000,
  seconds: 1000,
  minutes: 60_000,
  hour: 3_600_000,
  hours: 3_600_000,
  days: 86_400_000,
};
const markedNumber = /\d[\d,.]*(?=(?: ([\w%]+))?<!-- (\S+) -->)/g;

const root = join(import.meta.dirname, '../..');
const pathOf = (page: string): string => join(root, 'docs', page);
const read = (page: string): string => readFileSync(pathOf(page), 'utf8');
const markedPages = readdirSync(pathOf(''), { recursive: true, encoding: 'utf8' })
  .map((page) => page.replaceAll(sep, '/'))
  .filter((page) => page.endsWith('.md') && /\S<!-- \S+ -->/.test(read(page)));

/** Reads a constant, or else a property, from the source, so that no file exports a name only for the manual. */
function readConstant(file: string, name: string): number {
  const source = readFileSync(join(root, `${file}.ts`), 'utf8');
  const find = (start: string): RegExpExecArray[] => [
    ...source.matchAll(new RegExp(`^${start}([\\w.* ]+)[;,]$`, 'gm')),
  ];
  const constants = find(`(?:export )?const ${name} = `);
  const [first, ...others] = constants.length > 0 ? constants : find(`  ${name}: `);
  if (first?.[1] === undefined || others.length > 0)
    throw new Error(`${file}.ts does not define ${name} once, as a product`);
  const valueOf = (factor: string): number => {
    if (!/^\d/.test(factor)) return readConstant(file, factor);
    const [base = '', exponent = '1'] = factor.replaceAll('_', '').split(' ** ');
    return Number(base) ** Number(exponent);
  };
  return first[1].split(' * ').reduce((product, factor) => product * valueOf(factor), 1);
}

function constantOf(marker: string): number {
  const [, scope, separator, name = marker] = /^(.+)([.:])(\w+)$/.exec(marker) ?? [];
  if (scope !== undefined && separator === ':') return readConstant(scope, name);
  const value = (scope === undefined ? ungrouped : groups[scope])?.[name];
  if (typeof value !== 'number') throw new Error(`no limit is named ${name}`);
  return value;
}

function sizeOfUnit(unit: string, marker: string): number {
  if (unit === '%') return 0.01;
  return byteUnits[unit] ?? (marker.includes('Ms') ? timeUnits[unit] : undefined) ?? 1;
}

function fillIn(text: string): string {
  return text.replaceAll(markedNumber, (_, unit: string = '', marker: string = '') =>
    (constantOf(marker) / sizeOfUnit(unit, marker)).toLocaleString('en-US'),
  );
}

test.each(markedPages)('docs/%s has the numbers of the code', async (page) => {
  const text = read(page);
  expect(text.match(markedNumber)).toHaveLength(text.split(/\S<!-- /).length - 1);
  await expect(fillIn(text)).toMatchFileSnapshot(pathOf(page));
});

test('a wrong number is replaced, and an unknown name is refused', () => {
  expect(fillIn('1,000 KiB<!-- valueBytesMax -->')).toBe('64 KiB<!-- valueBytesMax -->');
  expect(() => fillIn('1<!-- queue.gone -->')).toThrow('no limit is named gone');
});

test('a constant that is read from the source equals the imported constant', () => {
  expect(constantOf('api/limits:blobBytesMax')).toBe(limits.blobBytesMax);
  expect(constantOf('api/queue-limits:delayMsMax')).toBe(queue.delayMsMax);
  expect(constantOf('api/model/blob:graceMs')).toBe(uploadedBlob.graceMs);
  expect(() => constantOf('api/limits:gone')).toThrow('does not define gone');
  expect(() => constantOf('api/limits:pipelineMessageBytesMax')).toThrow('as a product');
});

test('outside the guides, a constant stands on one page', () => {
  const markers = markedPages
    .filter((page) => !page.startsWith('guide/'))
    .flatMap((page) => [...new Set(read(page).match(/(?<=\S<!-- )\S+/g))]);
  expect(markers.filter((marker, at) => markers.indexOf(marker) !== at)).toEqual([]);
});

test('every number in a column of limits names its constant', () => {
  const [tables = ''] = read('reference/limits.md').split('## Transport');
  const cells = tables.match(/(?<=^\|[^|]+\|)[^|]+/gm) ?? [];
  expect(cells.filter((cell) => /\d(?! to )/.test(cell.replaceAll(markedNumber, '')))).toEqual([]);
});

test('the guide has the default backoff schedule', () => {
  const schedule = queue.defaultBackoffMs.join(', ').replace(/, (\d+)$/, ' and $1 ms');
  expect(read('guide/queues.md')).toContain(schedule);
});

test('the limits are consistent with each other', () => {
  const framing = (limits.transactionChecksMax + limits.mutationsMax) * 64;
  expect(limits.atomicBytesMax + framing).toBeLessThan(limits.requestBytesMax);
  expect(limits.requestBytesMax).toBeLessThan(limits.arrivingBytesMax);
  expect(limits.watchesMax).toBeLessThanOrEqual(limits.callsInFlightMax / 2);
  expect(limits.getResponseBytesMax).toBeLessThan(limits.callBytesInFlightMax);
  expect(limits.boundaryBytesMax).toBe(limits.keyBytesMax + 1);
  expect(index.indexKeyBytesMax).toBe(limits.keyBytesMax);
  expect(uploadedBlob).toMatchObject({
    chunkBytesMax: limits.blobChunkBytesMax,
    chunksMax: limits.blobChunksMax,
    idleMs: limits.blobIdleMsMax,
  });
});
