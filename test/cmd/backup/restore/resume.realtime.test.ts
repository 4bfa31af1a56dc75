import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { DatabaseNotFoundError } from '../../../../api/index.ts';
import { loadExpiresAt, loadIdleMs } from '../../../../api/model/index.ts';
import { SystemClock } from '../../../../base/system.ts';
import { journalLimits } from '../../../../cmd/backup/restore/journal.ts';
import { BackupError } from '../../../../storage/backup/index.ts';
import { DirectoryStore } from '../../../../storage/backup/stores/directory-store.ts';
import { backUp, clusterId } from '../../../storage/backup/restore/history.ts';
import { streamOf, temporaryDirectory } from '../../../storage/backup/samples.ts';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';
import { FakeClient } from '../../fake-client.ts';
import { FakeIo } from '../../fake-io.ts';
import { addressOf, sampleStatus } from '../../node-status.ts';
import { runCommand } from '../../run-command.ts';

const { stepBytes } = journalLimits;
let [client, io, root, scratch] = [new FakeClient(), new FakeIo(), '', ''];
/** The name of an object that cannot be read. */
let failing: RegExp | undefined;
let opened: string[] = [];

beforeEach(async () => {
  [client, root, scratch, failing] = [
    new FakeClient(),
    temporaryDirectory(),
    temporaryDirectory(),
    undefined,
  ];
  vi.stubEnv('TMPDIR', scratch);
  journalLimits.stepBytes = 1;
  client.statuses.set(addressOf('n1'), sampleStatus('n1', { clusterId }));
  client.databaseList = [{ name: 'default', id: 'id', createdMs: 0 }];
  const store = await storeFull(2);
  const get = store.get.bind(store);
  vi.spyOn(DirectoryStore.prototype, 'get').mockImplementation(async function* (name, ...how) {
    opened.push(name);
    if (failing?.test(name) === true) throw new BackupError('UNAVAILABLE', 'the store is down');
    yield* get(name, ...how);
  });
});
afterEach(() => {
  journalLimits.stepBytes = stepBytes;
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

async function storeFull(index: number) {
  const store = new DirectoryStore(join(root, 'backups'));
  for (const [name, bytes] of await backUp(
    [index],
    [
      [3, 3],
      [4, 5],
      [6, 6],
    ],
  ))
    await store.put(name.replace('.kvbackup', '-continuous.kvbackup'), streamOf(bytes));
  return store;
}

/** Each pause of up to a second ends at once. */
function hurriedClock() {
  const [clock, real] = [new SystemClock(), new SystemClock()];
  let skippedMs = 0;
  return Object.assign(clock, {
    monotonic: () => real.monotonic() + skippedMs,
    after(ms, task) {
      if (ms > 1000) return real.after(ms, task);
      return real.after(0, () => task((skippedMs += ms)));
    },
  });
}

async function restore(...args: readonly string[]) {
  [io, opened] = [new FakeIo(), []];
  const all = [
    'backup',
    'restore',
    join(root, 'backups'),
    ...args,
    '--output=json',
    '--endpoint',
    addressOf('n1'),
  ];
  // The command waits through an outage before it fails.
  const clock = failing ? hurriedClock() : new SystemClock();
  const { code, stdout, stderr } = await runCommand(all, { io, clock, openClient: () => client });
  return { code, stderr, ...(code === 0 && JSON.parse(stdout)) };
}

test.each([
  [[], true, 6],
  [['--fresh'], undefined, 6],
  [['--at', '00000000000000030000'], undefined, 3],
])(
  'after a failure in the log and a newer full backup, a restore with %j continues: %s',
  async (flags, resumed, index) => {
    const data = ['--data', join(root, 'new')];
    failing = /log\/0+6-/;
    expect(await restore(...data)).toMatchObject({
      code: 6,
      stderr: expect.stringContaining('repeat the command'),
    });
    failing = undefined;
    await storeFull(4);
    const result = await restore(...data, ...flags);
    expect([result.resumed, result.versionstamp]).toEqual([resumed, `000000000000000${index}0000`]);
    expect(opened.some((name) => /log\/0+3-/.test(name))).toBe(index === 3);
    expect(readdirSync(join(root, 'new/state'))).not.toContain('RESTORE');
  },
);

test.each([false, true])(
  'an interrupted load continues without the backup (dropped meanwhile: %s)',
  async (isDropped) => {
    const load = vi.spyOn(client, 'loadDatabase');
    load
      .mockResolvedValueOnce()
      .mockImplementationOnce(async () => await Promise.resolve(io.interrupt()));
    const args = ['--as', 'copy', '--expiries', '1d'];
    expect((await restore(...args)).code).toBe(130);
    const begun = JSON.stringify(load.mock.calls[0]);
    if (isDropped) load.mockRejectedValueOnce(new DatabaseNotFoundError('dropped'));
    const result = await restore(...args);
    expect(result).toMatchObject({ code: 0, resumed: true, entries: 2 });
    expect([begun.includes(result.id), readdirSync(scratch)]).toEqual([!isDropped, []]);
    // The listing reads the head of the full backup, to see whether it is whole.
    expect(opened).toEqual([expect.stringContaining('/full/')]);
  },
);

/** Returns the id of the load. */
async function interruptLoad() {
  const load = vi.spyOn(client, 'loadDatabase');
  load
    .mockResolvedValueOnce()
    .mockImplementationOnce(async () => await Promise.resolve(io.interrupt()));
  expect((await restore('--as', 'copy')).code).toBe(130);
  return /"id":"(.+?)"/.exec(JSON.stringify(load.mock.calls[0]))?.[1] ?? '';
}

test.each([
  ['a newer save', [7], [], 3],
  ['more log', [], [[7, 7]], 3],
  ['more log that changes no entry', [], [[7, 7]], 2],
  ['other content', [7], [], 3],
])('a repeated load sees %s in the repository', async (what, fulls, segments, entries) => {
  const drop = vi.spyOn(client, 'dropDatabase').mockResolvedValue();
  const id = await interruptLoad();
  if (what === 'other content') rmSync(join(root, 'backups'), { recursive: true });
  const isChanged = entries === 3;
  const later = atomic({ mutations: isChanged ? [setOf(['a'], bytesValue(7))] : [] });
  for (const [name, bytes] of await backUp(fulls, segments, undefined, [later]))
    await new DirectoryStore(join(root, 'backups')).put(name, streamOf(bytes));
  const result = await restore('--as', 'copy');
  expect(result).toMatchObject({ versionstamp: '00000000000000070000', entries });
  expect([result.id === id, drop.mock.calls]).toEqual(isChanged ? [false, [[id]]] : [true, []]);
});

test.each([
  ['--fresh', false],
  ['--at=00000000000000030000', false],
  ['--fresh', true],
])('%s removes an interrupted load, unless it is published: %s', async (flag, isPublished) => {
  const drop = vi.spyOn(client, 'dropDatabase').mockResolvedValue();
  const id = await interruptLoad();
  if (isPublished)
    client.databaseList = [...client.databaseList, { name: 'used', id, createdMs: 0 }];
  expect((await restore('--as', 'copy', flag)).code).toBe(0);
  expect([drop.mock.calls, readdirSync(scratch)]).toEqual([isPublished ? [] : [[id]], []]);
});

test('a long load waits for its command for at least an hour, and at most a day', () => {
  const waits = [2, 100, 1e9].map((nextStep) => loadExpiresAt({ activeAt: 0, nextStep }));
  expect(waits).toEqual([loadIdleMs, 3_602_000, 86_400_000]);
});
