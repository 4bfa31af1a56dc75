/** In the manual, a comment names the constant behind a number, as in `8 MiB<!-- getResponseBytesMax -->`. `npm run docs` rewrites those numbers. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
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
const units: Record<string, number> = { KiB: 1024, MiB: 1024 ** 2, s: 1000, days: 86_400_000 };
const markedNumber = /\d[\d,.]*(?=(?: (\w+))?<!-- (?:(\w+)\.)?(\w+) -->)/g;

const pathOf = (page: string): string => join(import.meta.dirname, '../../docs', page);
const read = (page: string): string => readFileSync(pathOf(page), 'utf8');

function fillIn(text: string): string {
  return text.replaceAll(markedNumber, (_, unit?: string, group?: string, name: string = '') => {
    const value = (group === undefined ? ungrouped : groups[group])?.[name];
    if (typeof value !== 'number') throw new Error(`no limit is named ${name}`);
    return (value / (units[unit ?? ''] ?? 1)).toLocaleString('en-US');
  });
}

test.each(['reference/limits.md', 'reference/protocol.md', 'guide/watch-queues.md'])(
  'docs/%s has the limits of the code',
  async (page) => {
    const text = read(page);
    expect(text.match(markedNumber)).toHaveLength(text.split(/\S<!-- /).length - 1);
    await expect(fillIn(text)).toMatchFileSnapshot(pathOf(page));
  },
);

test('a wrong number is replaced, and an unknown name is refused', () => {
  expect(fillIn('1,000 KiB<!-- valueBytesMax -->')).toBe('64 KiB<!-- valueBytesMax -->');
  expect(() => fillIn('1<!-- queue.gone -->')).toThrow('no limit is named gone');
});

test('every number in a column of limits names its constant', () => {
  const [tables = ''] = read('reference/limits.md').split('## Transport');
  const cells = tables.match(/(?<=^\|[^|]+\|)[^|]+/gm) ?? [];
  expect(cells.filter((cell) => /\d(?! to )/.test(cell.replaceAll(markedNumber, '')))).toEqual([]);
});

test('the guide has the default backoff schedule', () => {
  const schedule = queue.defaultBackoffMs.join(', ').replace(/, (\d+)$/, ' and $1 ms');
  expect(read('guide/watch-queues.md')).toContain(schedule);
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
