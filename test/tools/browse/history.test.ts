import { afterEach, describe, expect, test, vi } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import type { KeyPart } from '../../../api/model/index.ts';
import type { ChangesEvent } from '../../../client/core/index.ts';
import type { ProgramDeps } from '../../../cmd/program.ts';
import { readPrefixHistory } from '../../../tools/browse/index.ts';
import { FakeIo } from '../../cmd/fake-io.ts';
import { runCommand } from '../../cmd/run-command.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { callError, range, v8 } from '../console/data/data-console.ts';
import { openMemoryKv } from './memory-kv.ts';

afterEach(() => vi.unstubAllEnvs());

const under = (...parts: KeyPart[]) => ({
  start: Buffer.of(...encodeKey(parts), 0),
  end: Buffer.of(...encodeKey(parts), 0xff),
});

describe('on a database', () => {
  test("lists a key's sets and deletions, and no other key's", async () => {
    const { store, kv } = await openMemoryKv();
    const before = Date.now();
    await store.set(['users', 'ada'], v8({ name: '\u001B[2J' }), before + 3_600_000);
    await store.setAll([['users', 'ada', 'x'], ['users', 'ada\0'], ['users']]);
    await store.commit([{ kind: 'delete', key: encodeKey(['users', 'ada']) }]);
    await store.setBlob(['users', 'ada'], 'uploaded', new Uint8Array(2048));
    const { start: key, end } = under('users');
    await store.commit([{ kind: 'deleteRange', key, end }]);

    const { stdout } = await kv('history users/ada');
    expect(stdout.split('\n').map((line) => line.replace(/^\S+ +\S+ +(?=[sdr]\w+\b)/, ''))).toEqual(
      [
        expect.stringMatching(/^TIME +VERSIONSTAMP +CHANGE +EXPIRES +VALUE$/),
        expect.stringMatching(/^set +\d{4}\S+ +\{"name":"\\u001b\[2J"\}$/),
        'deleted',
        expect.stringMatching(/^set +a blob of 2.0 KiB$/),
        'range deleted',
        '',
        expect.stringContaining('begins at the creation of the database.'),
        '',
      ],
    );
    const json = JSON.parse((await kv('history users/ada --since 1h --limit 2 --json')).stdout);
    expect(json).toMatchObject({ omitted: 2, gaps: [], retainedFrom: 'creation' });
    expect(Date.parse(json.changes[0].time)).toBeGreaterThan(before - 1000);
    const earlier = await kv(`history users/ada --until ${json.changes[0].versionstamp} --json`);
    expect(JSON.parse(earlier.stdout).changes).toHaveLength(3);
  });

  test('points from a key without changes to the keys under it, and refuses a wrong span', async () => {
    const { store, kv } = await openMemoryKv();
    await store.setAll([['users', 1]]);
    expect(await kv('history users')).toMatchObject({
      stdout: expect.stringMatching(/^No changes up to /),
      stderr: 'for the keys under users/, use --prefix\n',
    });
    const wrong = {
      history: 'either a key or --prefix',
      'history a --prefix a': 'either a key or --prefix',
      'history users/': 'use --prefix',
      'history a --since 2999-01-01T00:00Z': 'in the future',
      'history a --since 1h --until 2h': 'is not after --since',
      'history a --since soon': '--since: "soon" is not',
    };
    for (const [line, text] of Object.entries(wrong))
      expect(await kv(line)).toMatchObject({ code: 2, stderr: expect.stringContaining(text) });
  });
});

const noon = Date.UTC(2030, 0, 31, 12);
const clock = { ...immediateClock, wall: () => noon + 3_600_000, monotonic: () => 0 };
const versionstamp = new Uint8Array(10);

type Kind = 'set' | 'deleted' | 'expired';
type Commit = Extract<ChangesEvent, { kind: 'commits' }>['commits'][number];

/** A commit at so many seconds after noon. */
function commit(second: number | undefined, kind: Kind, ...keys: KeyPart[][]): Commit {
  const changes = keys.map((key) => ({ key: encodeKey(key), kind }));
  const timeMs = second === undefined ? undefined : noon + second * 1000;
  return { versionstamp, timeMs, changes } as unknown as Commit;
}

function commits(...all: Commit[]): ChangesEvent {
  const sorted = all.toSorted((a, b) => (a.timeMs ?? 0) - (b.timeMs ?? 0));
  return { kind: 'commits', versionstamp, commits: sorted };
}

const oldestAt = (second: number) => ({ versionstamp, timeMs: noon + second * 1000 });
const begin: ChangesEvent = { kind: 'progress', versionstamp, oldest: oldestAt(0) };
const resync = (second: number): ChangesEvent => ({
  kind: 'resync',
  reason: 'windowPassed',
  versionstamp,
  oldest: oldestAt(second),
});

function feedOf(events: readonly (ChangesEvent | Error)[]) {
  return {
    async *changes() {
      for (const event of events)
        yield await (event instanceof Error ? Promise.reject(event) : event);
    },
    close() {},
  };
}

async function history(args: string[], ...events: (ChangesEvent | Error)[]) {
  const deps = { clock, openClient: () => feedOf(events) } as unknown as ProgramDeps;
  return await runCommand(['kv', 'history', ...args], deps as never);
}

/** Two deletes and a set in each minute of the hour. */
const usual = range(60).flatMap((minute) => [
  commit(minute * 60 + 5, 'deleted', ['orders', minute]),
  commit(minute * 60 + 30, 'deleted', ['orders', 100 + minute]),
  commit(minute * 60 + 40, 'set', ['orders', 200 + minute]),
]);

/** From 12:03:55 to 12:04:01, with a last few after a stall. */
const burst = [
  ...range(6955).map((at) => commit(235 + at / 1400, 'deleted', ['orders', 1000 + at])),
  ...range(5).map((at) => commit(241.5, 'deleted', ['orders', 9000 + at])),
];

const burstsOf = async (...all: Commit[]) =>
  (await readPrefixHistory(feedOf([begin, commits(...all)]), Buffer.of(), { clock } as never))
    .bursts;

describe('under a prefix', () => {
  test('collapses ids, and prints the preview for exactly the seconds of a burst', async () => {
    vi.stubEnv('TZ', 'Asia/Kolkata');
    const args = ['--prefix', 'orders', '--limit', '2', '--db', 'shop', '--token-file', 'my token'];
    const io = new FakeIo();
    io.files.set('my token', 'a-token-of-the-test');
    const feed = feedOf([begin, commits(...usual, ...burst)]);
    const { stdout } = await runCommand(['kv', 'history', ...args], {
      io,
      clock,
      openClient: () => feed,
    } as never);
    expect(stdout).toBe(`MINUTE                  KEYS      SETS  DELETES
2030-01-31T17:33+05:30  orders/*  1     6,957    <
2030-01-31T17:34+05:30  orders/*  1     7        <
2030-01-31T18:28+05:30  orders/*  1     2
2030-01-31T18:29+05:30  orders/*  1     2

Not shown: 56 earlier minutes with changes; use --limit or --until.
The retained history begins at 2030-01-31T17:30:00+05:30.

6,960 deletes in 7 seconds from 2030-01-31T17:33:55+05:30 stand out. To preview an undo:
  kvorum undo --prefix orders/ --from 2030-01-31T17:33:55+05:30 --to 2030-01-31T17:34:02+05:30 --only deletes --dry-run --db shop --token-file 'my token'
`);
  });

  test('finds a slow burst whole, and none in steady deleting', async () => {
    const steady = range(3600).map((at) => commit(at, 'deleted', ['sessions', at]));
    expect(await burstsOf(...usual)).toEqual([]);
    expect(await burstsOf(...steady)).toEqual([]);
    expect(await burstsOf(...steady.slice(600, 3000))).toEqual([
      { kind: 'deletes', fromMs: noon + 600_000, toMs: noon + 3_000_000, deletes: 2400 },
    ]);
    expect(await burstsOf(...steady, ...burst)).toMatchObject([
      { fromMs: noon + 234_000, toMs: noon + 243_000 },
    ]);
  });

  test('names the few deletes among many ids and sets, and counts no chunk of a blob', async () => {
    const ids = range(10_000).map((at) => ['shop', at]);
    const chunks = range(11).map((at) => ['shop', 'photo', 'kvorum.blob', at]);
    const events = commits(
      commit(1, 'set', ...ids),
      commit(2, 'expired', ...range(12).map((at) => ['shop', 'carts', at])),
      commit(3, 'deleted', ...chunks),
      { ...commit(4, 'set'), deletedRanges: [under('shop', 'old'), under('shop')] },
    );
    const json = JSON.parse((await history(['--prefix', 'shop/', '--json'], begin, events)).stdout);
    const none = { sets: 0, deletes: 0, expiries: 0, rangeDeletes: 0 };
    expect(json.minutes[0].parts).toEqual([
      { ...none, key: ['shop', 'carts'], hasKeysUnder: true, expiries: 12 },
      { ...none, key: ['shop', 'old'], hasKeysUnder: true, rangeDeletes: 1 },
      { ...none, key: null, sets: 10_000, rangeDeletes: 1 },
    ]);
    expect(json.bursts).toMatchObject([{ kind: 'rangeDelete', from: '2030-01-31T12:00:04.000Z' }]);
  });

  test('keeps a bounded number of minutes, and says so', async () => {
    const all = range(10_082).map((at) => commit(at * 60, 'set', ['a']));
    const { stdout } = await history(['--prefix', ''], begin, commits(...all));
    expect(stdout).toMatch(/Not counted: the changes before 2030-01-31T\d\d:\d2:00/);
  });
});

const lines = async (args: string, ...events: ChangesEvent[]) => {
  vi.stubEnv('TZ', 'UTC');
  const { stdout } = await history(
    ['--prefix', 'a', ...args.split(' ').filter(Boolean)],
    ...events,
  );
  return stdout.replaceAll('2030-01-31T', '').trimEnd().split('\n');
};

const gap = (span: string) =>
  `Gap: changes from ${span} may be missing: the change log no longer has them.`;

describe('never says that nothing happened where it could not look', () => {
  const beginning = 'The retained history begins at 12:00:00Z.';

  test('before the retained history', async () => {
    const silence = 'No changes from 12:00:00Z to 13:00:00Z.';
    expect(await lines('', resync(0), begin)).toEqual([silence, beginning]);
    const missed = gap('11:00:00Z to 12:00:00Z');
    expect(await lines('--since 2h', resync(0), begin)).toEqual([silence, beginning, missed]);
    const unknown = 'Unknown: the history has nothing of this span.';
    expect(await lines('--since 2h --until 90m', resync(0), begin)).toEqual([
      unknown,
      beginning,
      missed,
    ]);
  });

  test('in a gap', async () => {
    expect(await lines('', begin, resync(600))).toEqual([
      'No changes from 12:00:00Z to 13:00:00Z, except perhaps in a gap.',
      beginning,
      'Gap: changes before 12:10:00Z may be missing: the change log no longer has them.',
    ]);
    const found = await lines('', begin, commits(commit(60, 'set', ['a', 1])), resync(600));
    expect(found.at(-1)).toBe(gap('12:01:00Z to 12:10:00Z'));
  });

  test('among commits without a time', async () => {
    expect(await lines('', begin, commits(commit(undefined, 'deleted', ['a', 1])))).toEqual([
      'Not counted: 1 change that an older release logged without a time.',
      beginning,
    ]);
  });

  test('after a failure or an abort', async () => {
    expect(await history(['a'], begin, callError('CHANGES_OFF'))).toMatchObject({
      stdout: '',
      stderr: expect.stringContaining('CHANGES_OFF'),
    });
    const options = { clock, signal: AbortSignal.abort() } as never;
    await expect(readPrefixHistory(feedOf([begin]), Buffer.of(), options)).rejects.toThrow('abort');
  });
});
