/** The commands of the two timers, with a real node and a real webhook. The tests build on each other. */
import { globSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Diagnosis } from '../../../tools/doctor/index.ts';
import { WebhookServer } from '../../cmd/alarms/webhook-server.ts';
import { program, TestCluster } from '../../support/cluster/cluster-process.ts';
import { runKvorum, tryKvorum } from '../../support/cluster/command.ts';
import { isMissing, run } from '../interop/tools.ts';

let cluster: TestCluster;
let webhook: WebhookServer;
let env: Record<string, string>;
const inside = (...parts: readonly string[]) => join(cluster.directory, ...parts);
const nightly = ['backup', 'verify', '--nightly'];

beforeAll(async () => {
  [cluster, webhook] = await Promise.all([TestCluster.start(1), WebhookServer.start()]);
  mkdirSync(inside('scratch'));
  env = {
    KVORUM_ENDPOINT: cluster.node('n1').endpoint,
    KVORUM_VERIFY_DIRECTORY: inside('verify'),
    STATE_DIRECTORY: inside('state'),
    TMPDIR: inside('scratch'),
  };
});

afterAll(async () => {
  await cluster.close();
  await webhook[Symbol.asyncDispose]();
});

/** Returns the messages of `count` checks. Dates the last check back, so that a minute seems to have passed. */
async function check(count: number) {
  for (let done = 0; done < count; done += 1) {
    for (const path of globSync(inside('state/*.json'))) {
      const state = JSON.parse(readFileSync(path, 'utf8'));
      writeFileSync(path, JSON.stringify({ ...state, checkedAtMs: Date.now() - 60_000 }));
    }
    const urls = ['--alert', `${webhook.url}/topic`, '--ping', `${webhook.url}/ping`];
    await tryKvorum(['doctor', '--on-each-host', ...urls], env);
  }
  return webhook.take();
}

async function restoreFindings() {
  const { findings } = JSON.parse((await tryKvorum(['doctor', '--json'], env)).stdout) as Diagnosis;
  return findings.filter(({ code }) => code.startsWith('RESTORE_'));
}

const isAfterFull = ({ restorable, lastFull }) => restorable.index > lastFull.index;

/** Leaves a full backup, and a write in the log after it. */
async function startBackup(folder: string, ...options: readonly string[]) {
  const backup = async () => JSON.parse((await runKvorum(['status', '--json'], env)).stdout).backup;
  await runKvorum(['backup', 'start', `${inside(folder)}/`, ...options], env);
  await expect.poll(async () => (await backup())?.lastFull).toBeTruthy();
  await runKvorum(['kv', 'set', 'a', '1'], env);
  await expect.poll(async () => isAfterFull(await backup())).toBe(true);
}

test('without a backup, the nightly check does nothing', async () => {
  expect((await runKvorum(nightly, env)).stdout).toContain('continuous backup is off');
  expect(await restoreFindings()).toEqual([]);
  expect(await tryKvorum([...nightly, inside('other')], env)).toMatchObject({ code: 2 });
});

test('a damaged backup gives one alarm, and its repair one all-clear', async () => {
  await startBackup('plain');
  expect((await runKvorum(nightly, env)).stdout).toMatch(/^restored the backup in /);
  expect(await check(1)).toEqual([]);
  expect(webhook.take('GET')).toHaveLength(1);

  const [full = ''] = globSync(inside('plain/*/full/*.kvbackup'));
  const intact = readFileSync(full);
  writeFileSync(
    full,
    intact.map((byte, at) => (at === intact.length - 40 ? byte ^ 1 : byte)),
  );
  expect(await tryKvorum(nightly, env)).toMatchObject({ code: 9 });
  expect(await restoreFindings()).toMatchObject([{ code: 'RESTORE_CHECK_FAILED' }]);
  expect(await check(4)).toEqual([expect.stringMatching(/WARNING: the nightly restore.*damaged/)]);
  expect(webhook.take('GET')).toEqual([]);

  writeFileSync(full, intact);
  await runKvorum(nightly, env);
  expect(await check(3)).toEqual([expect.stringMatching(/RESOLVED.*the nightly restore/)]);
  expect(readdirSync(inside('scratch'))).toEqual([]);
});

test.skipIf(isMissing('util-linux', 'unshare', ['-rm', 'true']))(
  'with little room, it reads every byte and restores nothing',
  async () => {
    const mount = 'mount -t tmpfs -o size=64m tmpfs "$TMPDIR" && exec "$@"';
    const command = ['-rm', 'sh', '-c', mount, 'sh', process.execPath, program, ...nightly];
    await run('unshare', command, { environment: env });
    expect(await restoreFindings()).toMatchObject([
      { severity: 'note', problem: expect.stringContaining('too little room') },
    ]);
  },
);

test('an encrypted backup is restored with its key, and listed without', async () => {
  await runKvorum(['backup', 'keygen', inside('key')], env);
  await startBackup('encrypted', '--encrypt-to', inside('key'));
  await runKvorum(nightly, env);
  expect(await restoreFindings()).toMatchObject([
    { severity: 'note', problem: expect.stringContaining('no private key') },
  ]);
  await runKvorum(nightly, { ...env, KVORUM_BACKUP_IDENTITY_FILE: inside('key') });
  expect(await restoreFindings()).toEqual([]);

  for (const path of globSync(inside('encrypted/*/log/*'))) rmSync(path);
  expect(await tryKvorum(nightly, env)).toMatchObject({
    code: 9,
    stderr: expect.stringContaining('are incomplete'),
  });
});

test('a node that is down is critical', async () => {
  await cluster.node('n1').kill();
  expect(await check(3)).toEqual([expect.stringMatching(/CRITICAL: .*\n.*\n\$ systemctl status/)]);
});

test.skipIf(isMissing('systemd', 'systemd-analyze', ['--version']))(
  'systemd accepts the timers and their services without a remark',
  async () => {
    const units = globSync(join(import.meta.dirname, '../../../deploy/systemd/kvorum-*'));
    expect(units).toHaveLength(4);
    const { stderr } = await run('systemd-analyze', ['verify', '--recursive-errors=no', ...units]);
    expect(stderr).toBe('');
  },
);
