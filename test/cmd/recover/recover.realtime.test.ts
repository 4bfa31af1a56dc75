import { randomBytes } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { asClusterId, asLogIndex, asNodeId, asTerm } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { SystemClock, SystemRandom } from '../../../base/system.ts';
import { readGlobalOptions } from '../../../cmd/common/global-options.ts';
import { runRecover } from '../../../cmd/recover/recover.ts';
import type { RecoverOptions } from '../../../cmd/recover/recover.ts';
import { DataDirectory, OpenResources } from '../../../node/index.ts';
import { withState } from '../../../node/recover/state-copy.ts';
import { encodeCommand, entryChecksum, NodeDisk } from '../../../storage/index.ts';
import type { Disk } from '../../../storage/index.ts';
import { Wal } from '../../../storage/wal/wal.ts';
import { flipBits } from '../../support/storage/file-damage.ts';
import { setEntry } from '../../support/storage/kv-fixture.ts';
import { FakeIo } from '../fake-io.ts';

const clock = new SystemClock();
const disk = new NodeDisk();
const root = mkdtempSync(join(tmpdir(), 'kvorum-recover-'));
const openDeps = (opened: OpenResources) => ({
  disk,
  clock,
  random: new SystemRandom(),
  logger: silentLogger,
  opened,
});

/** Makes a member of a cluster of `voters`, whose log creates `count` databases that are not known to be committed. */
async function makeMember(name: string, { count = 0, voters = 5, cluster = 'a' }): Promise<void> {
  const opened = new OpenResources();
  const directory = join(root, name);
  const dataDir = await DataDirectory.open({ directory, name }, openDeps(opened));
  const { nodeId } = dataDir.identity;
  const ids = [nodeId, ...['1', '2', '3', '4'].map((digit) => asNodeId(digit.repeat(16)))].slice(
    0,
    voters,
  );
  const members = new Map(
    ids.map((id, at) => [
      id,
      {
        name: at === 0 ? name : `lost${at}`,
        peerAddress: `127.0.0.1:${at + 1}`,
        grpcAddress: '127.0.0.1:9',
      },
    ]),
  );
  const clusterId = asClusterId(cluster.repeat(32));
  const stampedAt = clock.wall();
  await dataDir.adopt({
    clusterId,
    membership: { voters: ids.toSorted(), learners: [], members },
    stampedAt,
  });
  const log = await Wal.open(
    { directory: `${directory}/wal`, clusterId, nodeId, incarnation: 1 },
    openDeps(opened),
  );
  const entries = Array.from({ length: count }, (_, at) => {
    const command = encodeCommand({
      kind: 'createDatabase',
      id: `0000000${at}-0000-4000-8000-000000000000`,
      name: `db${at}`,
    });
    const entry = {
      index: asLogIndex(at + 2),
      term: asTerm(1),
      kind: 'normal',
      stampedAt,
      command,
    } as const;
    return { ...entry, crc: entryChecksum(entry) };
  });
  if (count > 0) await log.append({ seq: 1, entries, mustSync: true });
  await log.close();
  await opened.close();
}

beforeAll(async () => {
  await makeMember('stale', { count: 1 });
  await makeMember('ahead', { count: 3 });
  await makeMember('stranger', { cluster: 'b' });
  await makeMember('sole', { voters: 1 });
});
afterAll(() => rmSync(root, { recursive: true, force: true }));

function copyOf(name: string): string {
  const directory = mkdtempSync(join(root, `${name}-`));
  cpSync(join(root, name), directory, { recursive: true });
  return directory;
}

/** Returns the node's own files. LevelDB's lock and text log change when anyone checks whether it is open. */
function filesOf(directory: string): Record<string, string> {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
    (name) => !/^lock|LOG|LOCK/.test(name) && statSync(join(directory, name)).isFile(),
  );
  return Object.fromEntries(
    names.map((name) => [name, String(crc32(readFileSync(join(directory, name))))]),
  );
}

type Run = Partial<RecoverOptions> & { disk?: Disk; listens?: boolean };

async function recover(
  directories: string[],
  { disk: used = disk, listens = false, ...given }: Run = {},
): Promise<string> {
  const io = Object.assign(new FakeIo(), {
    canConnect: async () => await Promise.resolve(listens),
  });
  let text = '';
  const printResult = async (result: string) => await Promise.resolve(void (text = result));
  const context = {
    io,
    clock,
    randomBytes,
    options: readGlobalOptions({}, io),
    output: { printResult, note: () => undefined },
  };
  await runRecover(
    { directories, dryRun: false, yes: true, force: false, ...given },
    context,
    used,
  );
  return io.stdout + text;
}

async function databasesOf(directory: string): Promise<string[]> {
  return await withState(`${directory}/state`, { disk, clock }, ({ catalog }) =>
    catalog.databasesAfter('', 9).map(({ name }) => name),
  );
}

async function open(directory: string, name: string): Promise<OpenResources> {
  const opened = new OpenResources();
  await DataDirectory.open({ directory, name }, openDeps(opened)).catch(async (error: unknown) => {
    await opened.close();
    throw error;
  });
  return opened;
}

test('a dry run, and a run without confirmation, say what is at stake and change nothing', async () => {
  const directories = [copyOf('stale'), copyOf('ahead')];
  const before = directories.map((directory) => filesOf(directory));
  const text = await recover(directories, { dryRun: true });
  expect(text).toMatch(/ahead +voter +1 +1 +4 +\S+Z +chosen/);
  expect(text).toContain('up to versionstamp 00000000000000040000');
  expect(text).toContain('the last 3 log entries are not known to be committed');
  await expect(recover(directories, { yes: false })).rejects.toThrow('pass --yes');
  expect(directories.map((directory) => filesOf(directory))).toEqual(before);
});

test('a recovery that crashes before any of its renames is finished by the next run', async () => {
  const before = filesOf(join(root, 'ahead'));
  /** What a start says on a directory that is half replaced. */
  const starts: string[] = [];
  for (let crashAt = 1, hasCrashed = true; hasCrashed; crashAt++) {
    const [stale, ahead] = [copyOf('stale'), copyOf('ahead')];
    let renames = 0;
    const crashing = new Proxy(disk, {
      get:
        (target, method: keyof Disk) =>
        async (...args: [never, never]) => {
          if (method === 'requireInPlace') return undefined;
          if (method === 'rename') renames += 1;
          // Cleaning up does nothing, but must not fail: this process lives on, and has to release its locks.
          if (renames >= crashAt && method === 'removeDirectory') return undefined;
          if (renames >= crashAt) throw new Error('crash');
          return await target[method](...args);
        },
    });
    hasCrashed = await recover([stale, ahead], { disk: crashing }).then(
      () => false,
      () => true,
    );
    if (['ready', 'installing'].some((stage) => existsSync(join(ahead, 'recovery', stage)))) {
      starts.push(await open(ahead, 'ahead').then(() => 'started', String));
    }
    expect(await recover([stale, ahead])).toContain('--join 127.0.0.1:1\n');
    expect(readdirSync(ahead)).toEqual(['before-recovery', 'lock', 'recovered', 'state']);
    const kept = readdirSync(join(ahead, 'before-recovery'));
    expect(kept.map((name) => filesOf(join(ahead, 'before-recovery', name)))).toEqual([before]);
    expect(await databasesOf(ahead)).toEqual(['db0', 'db1', 'db2']);
    await expect(open(stale, 'stale')).rejects.toThrow('was recovered without it');
  }
  expect(starts.length).toBeGreaterThanOrEqual(6);
  for (const start of starts) expect(start).toContain('was interrupted');
}, 60_000);

test.each([
  ['state/CURRENT', 'state damaged'],
  ['salvage', 'state salvaged'],
])('with a bad %s the log is applied to an empty state', async (file, problem) => {
  const directory = copyOf('ahead');
  writeFileSync(join(directory, file), 'x');
  expect(await recover([directory])).toContain(`chosen, ${problem}`);
  expect(await databasesOf(directory)).toEqual(['db0', 'db1', 'db2']);
});

test('a damaged value log counts as a damaged state', async () => {
  const directory = copyOf('ahead');
  const state = join(directory, 'state');
  rmSync(state, { recursive: true });
  cpSync(join(import.meta.dirname, '../../storage/golden/state-5-values'), state, {
    recursive: true,
  });
  const values = join(state, '0000000000000001/000001.values');
  flipBits(values, statSync(values).size - 1);
  expect(await recover([directory])).toContain('chosen, state damaged');
});

test('a damaged log is passed over, with a warning', async () => {
  const [stale, ahead] = [copyOf('stale'), copyOf('ahead')];
  for (const name of readdirSync(join(ahead, 'wal'))) writeFileSync(join(ahead, 'wal', name), 'x');
  await expect(recover([ahead])).rejects.toMatchObject({ exitCode: 9 });
  expect(await recover([stale, ahead])).toContain(
    'The damaged log of ahead may hold later entries',
  );
  expect(await databasesOf(stale)).toEqual(['db0']);
});

test('a damaged log alone needs --force, because the other members are then unknown', async () => {
  const directory = copyOf('ahead');
  await withState(join(directory, 'state'), openDeps(new OpenResources()), async (state) => {
    state.apply([setEntry(1, 'a', 1)]);
    await state.checkpoint();
  });
  for (const name of readdirSync(join(directory, 'wal')))
    writeFileSync(join(directory, 'wal', name), 'x');
  await expect(recover([directory])).rejects.toThrow('the members are unknown');
  expect(await recover([directory], { force: true })).toContain('log damaged');
});

test('mistakes are refused', async () => {
  const ahead = copyOf('ahead');
  await expect(recover([join(root, 'missing')])).rejects.toThrow('is not a directory');
  await expect(recover([root])).rejects.toThrow('is not the data directory of a node');
  await expect(recover([ahead, copyOf('stranger')])).rejects.toThrow('not of one cluster');
  await expect(recover([copyOf('sole')])).rejects.toThrow('these directories are a majority');
  await expect(recover([ahead], { listens: true })).rejects.toThrow(
    'a majority of the voters survives',
  );
  const opened = await open(ahead, 'ahead');
  await expect(recover([ahead])).rejects.toThrow('stop its node first');
  await opened.close();
  writeFileSync(join(ahead, 'superseded'), '');
  await expect(recover([ahead])).rejects.toThrow('already recovered from another node');
  expect(await recover([ahead, `${ahead}/.`], { force: true })).toContain('Recovered');
});
