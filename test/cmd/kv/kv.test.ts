import { describe, expect, test } from 'vitest';
import type { AtomicStep } from '../../../cmd/kv/atomic-syntax.ts';
import { readGlobalOptions } from '../../../cmd/common/global-options.ts';
import type { Context } from '../../../cmd/common/context.ts';
import { kvChanges, kvCount, kvGet, kvList, kvWatch } from '../../../cmd/kv/kv-reads.ts';
import type { Selection } from '../../../cmd/kv/kv-reads.ts';
import { kvAtomic, kvDelete, kvDeleteRange, kvSet, kvSum } from '../../../cmd/kv/kv-writes.ts';
import { Output } from '../../../cmd/common/output.ts';
import { decodeKey, encodeKey, type KeyPart } from '../../../api/model/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';

function decode(bytes: Uint8Array): readonly KeyPart[] {
  const outcome = decodeKey(bytes);
  return outcome.kind === 'key' ? outcome.parts : [];
}

function open(): { context: Context; client: FakeClient; io: FakeIo } {
  const io = new FakeIo();
  const client = new FakeClient();
  const options = readGlobalOptions({}, io);
  const output = new Output(io, options, decode);
  return {
    context: {
      client,
      output,
      options,
      io,
      clock: new ManualClock(),
      encodeKey,
      exactlyOnce: false,
      onSending: () => undefined,
    },
    client,
    io,
  };
}

const versionstamp = Buffer.from('00000000000000030000', 'hex');
const value = { encoding: 'bytes', bytes: Buffer.from('v') } as const;
const strong = { consistency: 'strong' } as const;

const everything: Selection = {
  prefix: undefined,
  start: undefined,
  end: undefined,
  limit: undefined,
  cursor: undefined,
  reverse: false,
  keysOnly: false,
  consistency: 'strong',
};

function checkAbsent(part: string): AtomicStep {
  return { kind: 'check', key: [part], versionstamp: undefined };
}

describe('get', () => {
  test('prints the entries found, and exits with 3 if a key is missing', async () => {
    const { context, client, io } = open();
    client.add({ key: encodeKey(['a']), value, versionstamp });
    expect(await kvGet(context, { keys: ['a'], ...strong })).toBe(0);
    const both = kvGet(context, { keys: ['a', 'gone', '#1'], ...strong });
    await expect(both).rejects.toMatchObject({ exitCode: 3, message: 'not found: gone #1' });
    expect(io.stdout.match(/^a /gm)).toHaveLength(2);
  });

  test('names a key that cannot be stored', async () => {
    const { context } = open();
    const wrong = kvGet(context, { keys: [`${2n ** 2040n}n`], ...strong });
    await expect(wrong).rejects.toThrow(/^key 1262\d+: /);
  });
});

describe('watch', () => {
  test('prints present and missing entries, and exits with 130 when interrupted', async () => {
    const { context, client, io } = open();
    client.add({ key: encodeKey(['a']), value, versionstamp });
    const end = new AbortController();
    setImmediate(() => end.abort());
    expect(await kvWatch(context, { keys: ['a', 'gone'], signal: end.signal })).toBe(130);
    expect(io.stdout).toMatch(/^KEY .*\na .*\ngone\n$/);
  });

  test('names a key that cannot be watched', async () => {
    const { context } = open();
    const keys = [`${2n ** 2040n}n`];
    const wrong = kvWatch(context, { keys, signal: new AbortController().signal });
    await expect(wrong).rejects.toThrow(/^key 1262\d+: /);
  });
});

describe('a range watch', () => {
  const commits = {
    kind: 'commits',
    versionstamp,
    commits: [
      {
        versionstamp,
        changes: [
          { key: encodeKey(['a', 1]), kind: 'set', value, expireAtMs: undefined },
          { key: encodeKey(['a', 2]), kind: 'deleted', value: undefined, expireAtMs: undefined },
        ],
      },
    ],
  } as const;

  test('prints one line per change, then how to resume', async () => {
    const { context, client, io } = open();
    client.changeEvents = [{ kind: 'progress', versionstamp: undefined }, commits];
    const end = new AbortController();
    setImmediate(() => end.abort());
    const selection = { prefix: 'a/', since: '00000000000000030000' };
    expect(await kvChanges(context, selection, end.signal)).toBe(130);
    expect(client.changeRequests).toMatchObject([
      { prefix: encodeKey(['a']), since: Buffer.from('00000000000000030000', 'hex') },
    ]);
    expect(io.stdout.trim().split('\n')).toHaveLength(2);
    expect(io.stderr).toContain(`--since ${Buffer.from(versionstamp).toString('hex')}`);
  });

  test('shows times if it starts at a time', async () => {
    const { context, client, io } = open();
    client.changeEvents = [{ ...commits, commits: [{ ...commits.commits[0], timeMs: 5000 }] }];
    await kvChanges(context, { prefix: 'a/', since: '2h' }, AbortSignal.abort());
    expect(client.changeRequests).toMatchObject([{ sinceMs: context.clock.wall() - 7_200_000 }]);
    expect(io.stdout).toMatch(/^1970-01-01T00:00:05.000Z {2}\w{20} {2}set /);
  });

  test.each([
    ['7', 'is not a versionstamp, or a time'],
    ['0', 'is not a versionstamp, or a time'],
    ['2999-01-01T00:00Z', 'is in the future'],
  ])('rejects --since %s', async (since, problem) => {
    const wrong = kvChanges(open().context, { prefix: '', since }, AbortSignal.abort());
    await expect(wrong).rejects.toThrow(problem);
  });
});

describe('writes', () => {
  test('apply the expiry to every set that has none of its own', async () => {
    const { context, client } = open();
    const expiry = { kind: 'in', ms: 5000 } as const;
    const own = { kind: 'at', ms: 7 } as const;
    await kvSet(context, { key: 'a', value: '1', type: 'json', expiry });
    const set = { kind: 'set', text: '1', type: 'json' } as const;
    const steps = [
      { ...set, key: ['a'] },
      { ...set, key: ['b'], expiry: own },
      { kind: 'delete', key: ['c'] },
    ] as const;
    await kvAtomic(context, steps, expiry);
    const expiries = client.writes.map(({ mutations }) =>
      mutations.map((mutation) => ('expiry' in mutation ? mutation.expiry : undefined)),
    );
    expect(expiries).toEqual([[expiry], [expiry, own, undefined]]);
    const nothing = kvAtomic(context, [{ kind: 'delete', key: ['c'] }], expiry);
    await expect(nothing).rejects.toThrow('only a set can expire, and this operation has none');
  });

  test('use a session only with --exactly-once', async () => {
    const { context, client } = open();
    await kvDelete(context, ['a']);
    expect(client.exactlyOnceWrites).toBe(0);
    await kvDelete({ ...context, exactlyOnce: true }, ['a']);
    expect([client.writes.length, client.exactlyOnceWrites]).toEqual([2, 1]);
  });

  test('set sends the encoded value and prints the versionstamp', async () => {
    const { context, client, io } = open();
    expect(await kvSet(context, { key: 'a/#1', value: 'ff', type: 'bytes' })).toBe(0);
    expect(io.stdout).toBe('00000000000000070000\n');
    expect(client.writes).toEqual([
      {
        checks: [],
        mutations: [
          {
            kind: 'set',
            key: encodeKey(['a', 1]),
            value: { encoding: 'bytes', bytes: Buffer.from('ff', 'hex') },
          },
        ],
      },
    ]);
  });

  test('delete of several keys is one commit', async () => {
    const { context, client } = open();
    await kvDelete(context, ['a', 'b']);
    expect(client.writes).toMatchObject([
      {
        mutations: [
          { kind: 'delete', key: encodeKey(['a']) },
          { kind: 'delete', key: encodeKey(['b']) },
        ],
      },
    ]);
  });

  test('sum sends its operand without bounds', async () => {
    const { context, client } = open();
    await kvSum(context, { key: 'n', operand: '5', type: 'u64' });
    expect(client.writes[0]?.mutations).toMatchObject([
      { kind: 'sum', value: { encoding: 'le64' }, min: new Uint8Array(), clamp: false },
    ]);
  });

  test('a failed check exits with 4 and names the keys', async () => {
    const { context, client } = open();
    client.result = { kind: 'conflict', failedChecks: [1] };
    const atomic = kvAtomic(context, ['a', 'b/c'].map(checkAbsent));
    await expect(atomic).rejects.toMatchObject({
      exitCode: 4,
      code: 'CHECK_FAILED',
      message: 'a check failed, nothing was changed: b%2Fc',
    });
  });

  test('an empty atomic operation is a usage error', async () => {
    const { context, client } = open();
    await expect(kvAtomic(context, [])).rejects.toThrow('needs at least one --check');
    expect(client.writes).toEqual([]);
  });

  test('bounds of a sum need a number or a bigint', async () => {
    const { context, client } = open();
    const sum = { kind: 'sum', key: ['n'], text: '1', max: undefined, clamp: true } as const;
    await kvAtomic(context, [{ ...sum, type: 'bigint', min: '0' }]);
    expect(client.writes[0]?.mutations).toMatchObject([{ kind: 'sum', clamp: true }]);
    const wrong = kvAtomic(context, [{ ...sum, type: 'u64', min: '0' }]);
    await expect(wrong).rejects.toThrow('need a valueType of number or bigint');
  });
});

describe('list and count', () => {
  test('read all chunks and print the cursor', async () => {
    const { context, client, io } = open();
    for (const name of ['a', 'b', 'c']) {
      client.add({ key: encodeKey([name]), value, versionstamp });
    }
    client.cursor = 'next';
    expect(await kvList(context, everything)).toBe(0);
    expect(
      io.stdout
        .split('\n')
        .map((line) => line.slice(0, 1))
        .join(''),
    ).toBe('Kabc');
    expect(io.stderr).toBe('more: --cursor next\n');
    expect(await kvCount(context, everything)).toBe(0);
    expect(io.stdout).toMatch(/\n3\n$/);
  });

  test.each([
    [{}, { prefix: encodeKey([]) }],
    [{ prefix: 'users/' }, { prefix: encodeKey(['users']) }],
    [
      { prefix: 'u', start: 'u/b' },
      { prefix: encodeKey(['u']), start: encodeKey(['u', 'b']) },
    ],
    [
      { prefix: 'u', end: 'u/b' },
      { prefix: encodeKey(['u']), end: encodeKey(['u', 'b']) },
    ],
    [
      { start: 'a', end: 'b' },
      { start: encodeKey(['a']), end: encodeKey(['b']) },
    ],
    [{ start: 'a' }, { prefix: encodeKey([]), start: encodeKey(['a']) }],
    [
      { limit: '5', cursor: 'c' },
      { prefix: encodeKey([]), limit: 5, cursor: 'c' },
    ],
  ])('%j becomes one range', async (selection, request) => {
    const { context, client } = open();
    await kvList(context, { ...everything, ...selection });
    const { reverse, keysOnly, consistency } = everything;
    expect(client.lists).toEqual([{ ...request, reverse, keysOnly, consistency }]);
  });

  test.each([
    [
      { prefix: 'u', start: 'u/a', end: 'u/b' },
      'can be combined with --start or --end, but not with both',
    ],
    [{ limit: '0' }, '--limit: "0" must be at least 1'],
    [{ limit: '-1' }, '--limit: "-1" must be at least 1'],
    [{ limit: '4294967296' }, 'must be at most 4294967295'],
  ])('%j is a usage error', async (selection, problem) => {
    const { context } = open();
    await expect(kvList(context, { ...everything, ...selection })).rejects.toThrow(problem);
  });
});

test('a range with a bound in an index is not deleted', async () => {
  const { context, client } = open();
  client.definitions.set('default', { indexes: [{ name: 'by', state: 'ready' }], schedules: [] });
  const [start, end] = [
    ['by', 'a'],
    ['by', 'b'],
  ];
  for (const range of [
    { prefix: ['by'] },
    { start, end },
    { start },
    { end },
    { start, end: ['z'] },
    { start: ['a'], end },
  ]) {
    for (const consent of [{ dryRun: true }, { yes: true }])
      await expect(kvDeleteRange(context, range, consent)).rejects.toThrow('read-only');
  }
  await kvDeleteRange(context, { start: ['a'], end: ['by'] }, { yes: true });
  expect(client.writes).toHaveLength(1);
});

test.each([kvList, kvCount])('a range that leaves an index is refused by %o', async (read) => {
  const { context, client } = open();
  client.list = async function* () {
    yield await Promise.resolve({ entries: [], cursor: '', warning: 'It reaches beyond index' });
  };
  await expect(read(context, { ...everything, start: 'by/a' })).rejects.toThrow('beyond index');
});
