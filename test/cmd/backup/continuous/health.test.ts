/** `backup verify` fails for a continuous backup that does not keep up, although its objects are intact. */
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { asClusterId, asLogIndex, asWallMs } from '../../../../base/brand.ts';
import { writeFull } from '../../../../storage/backup/format/write-archive.ts';
import {
  nameOfArchive,
  nameOfStop,
  nameOfWatermark,
} from '../../../../storage/backup/repository.ts';
import { DirectoryStore } from '../../../../storage/backup/stores/directory-store.ts';
import {
  clusterId,
  fullHeader,
  records,
  streamOf,
  temporaryDirectory,
} from '../../../storage/backup/samples.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { FakeClient } from '../../fake-client.ts';
import { addressOf, sampleLeader } from '../../node-status.ts';
import { runCommand } from '../../run-command.ts';

const nowMs = 1.9e12;
const otherId = asClusterId('f'.repeat(32));
let [root, client] = ['', new FakeClient()];

beforeEach(() => {
  [root, client] = [temporaryDirectory(), new FakeClient()];
});

const mark = async (name: string) =>
  await new DirectoryStore(root).put(name, streamOf(new Uint8Array()));

/** Stores a full backup and a watermark, both that many minutes ago. */
async function backUp(minutes: number, id = clusterId, index = 7) {
  const time = asWallMs(nowMs - minutes * 60_000);
  const sample = fullHeader();
  const header = {
    ...sample,
    clusterId: id,
    savedAt: time,
    mark: { ...sample.mark, index: asLogIndex(index) },
  };
  await new DirectoryStore(root).put(
    nameOfArchive(header, false, true),
    writeFull(header, [records]),
  );
  await mark(nameOfWatermark({ clusterId: id }, { index: header.mark.index, time }));
}

function report(backup?: object) {
  const setting = { target: root, everyMs: 1000, keepMs: 1000, gaps: [] };
  client.statuses.set(addressOf('n1'), {
    ...sampleLeader(),
    clusterId,
    backup: backup && { ...setting, ...backup },
  });
}

async function verify(...source: readonly string[]) {
  const clock = { ...immediateClock, wall: () => asWallMs(nowMs) };
  const args = ['backup', 'verify', ...source, '--endpoint', addressOf('n1')];
  const { code, stderr } = await runCommand(args, { clock, openClient: () => client });
  return `${code} ${stderr}`;
}

test('without a cluster, an old watermark fails unless the backup was stopped', async () => {
  await backUp(4);
  for (const source of [root, join(root, clusterId)])
    expect(await verify(source)).toMatch(/^9 .*but was not stopped/s);
  await mark(nameOfStop({ clusterId }));
  expect(await verify(root)).toMatch(/^0/);
});

test('an old watermark passes if the cluster says that the backup is off', async () => {
  await backUp(4);
  report({});
  expect(await verify(root)).toMatch(/^9/);
  report(undefined);
  expect(await verify(root)).toMatch(/^0/);
});

test.each([
  [
    { problem: { message: 'access denied', sinceMs: nowMs } },
    /^9 .*fails since .*: access denied/s,
  ],
  [{ gaps: [{ after: { index: 7, timeMs: 0 } }] }, /^9 .*has a gap/s],
  [{}, /^0/],
])('a cluster that reports %j decides at once', async (backup, result) => {
  await backUp(1);
  report(backup);
  for (const source of [[], [root], [`${root}/`]]) expect(await verify(...source)).toMatch(result);
});

test('the backup of another cluster does not pass for the running one', async () => {
  await backUp(1, otherId);
  report({});
  expect(await verify()).toMatch(/^9 .*restores nothing/s);
});

test('a stalled neighbour fails the repository, but not the running cluster', async () => {
  await backUp(60, otherId);
  await backUp(1);
  report({});
  expect(await verify(root)).toMatch(new RegExp(`^9 .*cluster ${otherId} ends at`, 's'));
  expect(await verify()).toMatch(/^0/);
});

test('the cluster from which another was restored may stay silent', async () => {
  await backUp(60, otherId);
  await backUp(1, clusterId, 2 ** 40);
  expect(await verify(root)).toMatch(/^0/);
});
