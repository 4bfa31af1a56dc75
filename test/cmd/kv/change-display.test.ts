import { expect, test } from 'vitest';
import { formatChanges } from '../../../cmd/kv/change-display.ts';
import { decodeKey, encodeKey } from '../../../api/model/index.ts';

const versionstamp = Buffer.from('00000000000000070000', 'hex');
const value = { bytes: Buffer.from('v'), encoding: 'bytes' } as const;
const commits = {
  kind: 'commits',
  versionstamp,
  commits: [
    {
      versionstamp,
      timeMs: 1000,
      changes: [
        { key: encodeKey(['a']), kind: 'set', value, expireAtMs: 5000 },
        { key: encodeKey(['b']), kind: 'expired', value: undefined, expireAtMs: undefined },
      ],
    },
  ],
} as const;
const resync = { kind: 'resync', reason: 'windowPassed', versionstamp } as const;
const keyOf = (bytes: Uint8Array) => {
  const key = decodeKey(bytes);
  if (key.kind === 'invalid') throw new Error(key.message);
  return key.parts;
};

test('each change is one line that includes its kind', () => {
  const lines = formatChanges(commits, 'table', keyOf).split('\n');
  expect(lines).toHaveLength(3);
  expect(lines[0]).toMatch(/^00000000000000070000 {2}set {6}a {2}\S/);
  expect(lines[1]).toBe('00000000000000070000  expired  b');
});

test('in ndjson, each change is one object', () => {
  const lines = formatChanges(commits, 'ndjson', keyOf).trim().split('\n');
  expect(lines.map((line): unknown => JSON.parse(line))).toMatchObject([
    {
      versionstamp: '00000000000000070000',
      time: '1970-01-01T00:00:01.000Z',
      kind: 'set',
      key: ['a'],
      expireAt: '1970-01-01T00:00:05.000Z',
    },
    { versionstamp: '00000000000000070000', kind: 'expired', key: ['b'] },
  ]);
});

test('a resync is shown in both text and JSON', () => {
  expect(formatChanges(resync, 'table', keyOf)).toMatch(
    /^00000000000000070000 {2}resync .*missing/,
  );
  expect(JSON.parse(formatChanges(resync, 'ndjson', keyOf))).toEqual({
    resync: 'windowPassed',
    versionstamp: '00000000000000070000',
  });
});

test('a range deletion is a resync that names the range, before the changes of its commit', () => {
  const prefix = encodeKey(['a']);
  const deletedRanges = [{ start: Buffer.of(...prefix, 0), end: Buffer.of(...prefix, 0xff) }];
  const event = { ...commits, commits: [{ ...commits.commits[0], deletedRanges }] };
  const [first = '', second] = formatChanges(event, 'ndjson', keyOf).split('\n');
  expect(JSON.parse(first)).toEqual({
    resync: 'rangeDeleted',
    versionstamp: '00000000000000070000',
    time: '1970-01-01T00:00:01.000Z',
    range: { prefix: ['a'] },
  });
  expect(second).toContain('"kind":"set"');
  expect(formatChanges(event, 'table', keyOf)).toMatch(
    /^\w+ {2}resync +deleted all entries under a\/\n/,
  );
});
