import { expect, test } from 'vitest';
import { decodeKey, encodeKey } from '../../../api/model/index.ts';
import { RowScope } from '../../../protos/gen/admin.ts';
import { TrafficTable } from '../../../rpc/traffic/traffic-table.ts';

const call = { operation: 'get', durationMs: 2, isContinued: false };

const nameOf = ({ scope, part }) =>
  scope === RowScope.ROW_SCOPE_OTHER_PARTS
    ? '*'
    : decodeKey(Buffer.from(part, 'latin1')).parts.join();

function tableUnder(...prefix: string[]) {
  const table = new TrafficTable(prefix.map((part) => encodeKey(part === '*' ? [] : [part])));
  const get = (key: (string | number)[], bytes = 10) =>
    table.add(0, call, [{ operation: 'get', key: encodeKey(key), entries: 1, bytes }]);
  const callsByPart = () => Object.fromEntries(table.rows.map((row) => [nameOf(row), row.calls]));
  return { table, get, callsByPart };
}

test('ids in the first part neither fill the table nor hide a busy part, and the sums stay', () => {
  const { table, get, callsByPart } = tableUnder();
  let rowsMax = 0;
  for (let id = 0; id < 50_000; id += 1) {
    get([id, 'orders']);
    if (id % 50 === 0) get(['steady', id]);
    if (id >= 40_000 && id % 20 === 0) get(['late', id]);
    if (id === 100) get(['large'], 1_000_000);
    if (id % 97 === 0) rowsMax = Math.max(rowsMax, table.rows.length);
  }
  expect(rowsMax).toBeLessThanOrEqual(513);
  expect(callsByPart()).toMatchObject({ steady: 1000, late: 500, large: 1 });
  expect(callsByPart()['*']).toBeGreaterThan(49_000);
  const sumOf = (measure: string) => table.rows.reduce((sum, row) => sum + row[measure], 0);
  expect(['calls', 'entries', 'timeMs'].map(sumOf)).toEqual([51_501, 51_501, 103_002]);
  expect(sumOf('bytes')).toBe(1_515_000);
});

test('a wildcard looks behind an id, and a prefix matches only whole parts', () => {
  const { get, callsByPart } = tableUnder('users', '*');
  for (let id = 0; id < 2000; id += 1) get(['users', id, id % 4 === 0 ? 'name' : 'posts', id]);
  for (const key of [['users', 7], ['users'], ['users2', 7, 'posts'], ['user', 7, 'posts'], []])
    get(key);
  expect(callsByPart()).toEqual({ name: 500, posts: 1500, '': 1 });
});

test('the keys of a call share its count and its time, and a later message adds neither', () => {
  const { table } = tableUnder();
  const touches = ['a', 'a', 'a', 'b'].map((part) => ({
    operation: 'write',
    key: encodeKey([part]),
    entries: 1,
    bytes: 5,
  }));
  table.add(0, call, touches);
  table.add(0, { ...call, isContinued: true }, touches.slice(-1));
  expect(table.rows).toMatchObject([
    { calls: 0.75, timeMs: 1.5, entries: 3, bytes: 15 },
    { calls: 0.25, timeMs: 0.5, entries: 2, bytes: 10 },
  ]);
});
