/** What `restore`, `verify` and `list` make of repositories with several histories, holes and wrong times. */
import { rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import type { LogHeader } from '../../../storage/backup/format/header.ts';
import { writeLog } from '../../../storage/backup/format/write-archive.ts';
import { nameOfArchive, openFullBackup } from '../../../storage/backup/index.ts';
import { nameOfGap, nameOfStart } from '../../../storage/backup/repository.ts';
import { DirectoryStore } from '../../../storage/backup/stores/directory-store.ts';
import { asLogIndex, asTerm, asWallMs } from '../../../base/brand.ts';
import { SystemClock } from '../../../base/system.ts';
import { runProgram } from '../../../cmd/program.ts';
import type { ProgramDeps } from '../../../cmd/program.ts';
import { noProgress } from '../../../service/backup/progress.ts';
import { entryChecksum, MemoryEngine } from '../../../storage/index.ts';
import type { Command } from '../../../storage/index.ts';
import { clusterId, streamOf, temporaryDirectory } from '../../storage/backup/samples.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import {
  atomic,
  bytesValue,
  entryOf,
  openMachine,
  setOf,
} from '../../support/storage/kv-fixture.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';

let root = '';
beforeEach(() => {
  root = temporaryDirectory();
});

/** A cluster at entry 2. Each commit takes a second, from `startMs` on. Its calls return the paths that they write. */
async function cluster(startMs: number, history?: number) {
  const store = new DirectoryStore(root);
  const machine = await openMachine(new MemoryEngine(), immediateClock);
  const term = asTerm(1);
  const setting = { target: '/backups', everyMs: 1000, keepMs: 1000, recipients: [] };
  machine.apply([
    entryOf(1, { kind: 'raiseClusterVersion', term, version: 3 }),
    entryOf(2, { kind: 'setBackup', setting }),
  ]);
  const time = { wall: startMs };
  const clock = { ...immediateClock, wall: () => asWallMs(time.wall) };
  const mark = async (name: string) => await store.put(name, streamOf(new Uint8Array()));
  const commit = (command: Command = atomic({ mutations: [setOf(['key'], bytesValue(1))] })) => {
    time.wall += 1000;
    const fields = {
      ...entryOf(machine.lastApplied + 1, command),
      stampedAt: asWallMs(Math.max(time.wall, machine.now)),
    };
    const entry = { ...fields, crc: entryChecksum(fields) };
    machine.apply([entry]);
    return entry;
  };
  const point = () => ({ index: machine.lastApplied, time: machine.now });
  const ship = async (changes: Partial<LogHeader> = {}, command?: Command) => {
    const entry = commit(command);
    const header: LogHeader = {
      kind: 'log',
      clusterId,
      history,
      clusterVersion: 3,
      savedAt: clock.wall(),
      first: point(),
      last: { ...point(), term },
      hash: undefined,
      ...changes,
    };
    await store.put(nameOfArchive(header, false), writeLog(header, [[entry]]));
    return store.locate(nameOfArchive(header, false));
  };
  const full = async (isContinuous = true) => {
    const opened = openFullBackup(machine, { clusterId, clock, ...(isContinuous && { history }) });
    await store.put(nameOfArchive(opened.header, false, isContinuous), opened.bytes);
    opened.close();
  };
  const record = async () => {
    const progress = {
      ...noProgress(clusterId),
      shipped: { index: machine.lastApplied, timeMs: machine.now },
    };
    return await ship({}, { kind: 'recordBackup', term, setAt: asLogIndex(2), progress });
  };
  const gap = async () => {
    commit();
    await mark(nameOfGap({ clusterId, first: point(), last: point() }));
  };
  return { time, commit, ship, record, gap, full, save: async () => await full(false) };
}

async function backup(...args: readonly string[]) {
  const io = new FakeIo();
  const deps = { io, clock: new SystemClock(), version: '0', openClient: () => new FakeClient() };
  const code = await runProgram(['backup', ...args], deps as unknown as ProgramDeps);
  return `exit ${code}\n${io.stdout}${io.stderr}`;
}

const restore = async (...args: readonly string[]) =>
  await backup('restore', root, '--dry-run', '--data', join(root, 'new'), ...args);
const reaches = (index: number) => new RegExp(`^exit 0\n.*\nas of .*0${index}0000\\)`);

test.each([10_000, 900_000])(
  'a history that was abandoned at %i ms is restored only by choice',
  async (startMs) => {
    const old = await cluster(startMs);
    await old.full();
    for (let count = 0; count < 4; count += 1) await old.ship();
    old.commit();
    await old.save();
    await new DirectoryStore(root).put(
      nameOfStart({ clusterId, history: 2, since: Math.max(50_000, old.time.wall) }),
      streamOf(new Uint8Array()),
    );
    expect(await restore()).toMatch(/^exit 3.*--history/s);
    expect(await backup('verify', root)).toMatch(/^exit 9/);
    const live = await cluster(50_000, 2);
    await live.full();
    await live.ship();
    expect(await restore()).toMatch(reaches(3));
    live.commit();
    await live.save();
    expect(await restore()).toMatch(reaches(4));
    expect(await restore('--history', '1')).toMatch(reaches(7));
    expect(await restore('--history', '3')).toMatch(/^exit 2.*2, current.*1, abandoned/s);
    expect(await backup('verify', root, '--replay')).toMatch(/^exit 0.*abandoned history/s);
  },
);

test.each(['save', 'full'] as const)(
  'two histories in one folder are told apart (%s)',
  async (take) => {
    for (const [startMs, commits] of [
      [10_000, 5],
      [50_000, 1],
    ] as const) {
      const one = await cluster(startMs);
      for (let count = 0; count < commits; count += 1) one.commit();
      await one[take]();
    }
    expect(await restore()).toMatch(reaches(3));
    expect(await restore('--history', '1')).toMatch(reaches(7));
  },
);

test.each([{ previousCrc: 1 }, { previousHash: '0'.repeat(16) }])(
  'a segment that continues something else is refused: %j',
  async (link) => {
    const one = await cluster(10_000);
    await one.full();
    await one.ship();
    await one.save();
    await one.ship(link);
    expect(await backup('verify', root)).toMatch(/^exit 9.*disagree on .*entry 3/s);
    expect(await restore()).toMatch(/^exit 9.*does not continue.*--at 0+30000/s);
  },
);

test('a restore goes round a damaged segment, or names the last good point', async () => {
  const one = await cluster(10_000);
  await one.full();
  await one.ship();
  truncateSync(await one.ship(), 100);
  expect(await restore()).toMatch(/^exit 9.*--at 0+30000/s);
  await one.save();
  await one.ship();
  expect(await restore()).toMatch(reaches(5));
});

test('verify tells a recorded gap from a hole between full backups', async () => {
  const one = await cluster(10_000);
  await one.full();
  const segments = [await one.ship(), await one.record()];
  await one.full();
  await one.gap();
  await one.full();
  await one.ship();
  expect(await backup('verify', root)).toMatch(/^exit 9.*1 problem.*gap: from/s);
  for (const path of segments) rmSync(path);
  expect(await backup('verify', root)).toMatch(/^exit 9.*lacks the entries 3 to/s);
});

test('only a replay finds a log that does not lead to the next full backup', async () => {
  const [one, other] = [await cluster(10_000), await cluster(10_000)];
  await one.full();
  await one.ship();
  other.commit(atomic({ mutations: [setOf(['other'], bytesValue(2))] }));
  await other.full();
  expect(await backup('verify', root)).toMatch(/^exit 0/);
  expect(await backup('verify', root, '--replay')).toMatch(/^exit 9.*state hash/s);
});

test('--at warns where commits carry the time of a clock that was ahead', async () => {
  const one = await cluster(10_000);
  await one.full();
  for (const wall of [10_000, 20_000, 7_230_000, 40_000, 50_000]) {
    one.time.wall = wall;
    await one.ship();
  }
  for (const [ms, warns] of [
    [15_000, false],
    [35_000, true],
    [45_000, true],
  ] as const)
    expect((await restore('--at', new Date(ms).toISOString())).includes('clock')).toBe(warns);
});

test("a cluster's folder is read like a repository", async () => {
  const one = await cluster(10_000);
  await one.full();
  await one.ship();
  root = join(root, clusterId);
  expect(await restore()).toMatch(reaches(3));
  expect(await backup('verify', root)).toMatch(/^exit 0/);
});

test.each([
  ['gap', /^exit 9\n.* has 1 problem:\n {2}gap: from/],
  ['commit', /^exit 0.*no log: from/s],
] as const)(
  'verify fails for a gap, and not for a time without backup (%s)',
  async (step, result) => {
    const live = await cluster(10_000);
    await live.full();
    await live.ship();
    await live[step]();
    await live.full();
    await live.ship();
    for (const flags of [[], ['--fail-on-gap']])
      expect(await backup('verify', root, ...flags)).toMatch(result);
  },
);
