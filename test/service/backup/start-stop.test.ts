/** What the calls StartBackup and StopBackup guard against. */
import { expect, test } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import { BackupNode } from './backup-node.ts';

const clear = { target: '/backups', everyMs: 1000, keepMs: 1000, recipients: [] };

async function start(recipients: readonly string[] = []) {
  const node = await BackupNode.start({ recipients }, {}, 7);
  node.takesSettings = true;
  /** Returns the message of the failure, if any. */
  const call = async (use) => {
    const deadline = asMonotonicMs(node.clock.monotonic() + 5000);
    const ended = use(node.backup, deadline).catch((error) => error.message);
    await node.clock.advance(5000);
    return await ended;
  };
  return { node, call };
}

test('a stop ships the last commit, and tells the target that no watermark follows', async () => {
  const { node, call } = await start();
  await node.clock.advance(3000);
  expect(node.watermark).toBeDefined();
  const index = node.write();
  expect(await call((backup, deadline) => backup.stop(deadline))).toBeUndefined();
  expect(node.objects.at(-1)?.last.index).toBeGreaterThanOrEqual(index);
  expect([node.backup.status, node.isStopNoted]).toEqual([undefined, true]);
});

test('a stop at a failing store leaves the backup on, unless it is at once', async () => {
  const { node, call } = await start();
  node.store = 'down';
  node.write();
  expect(await call((backup, deadline) => backup.stop(deadline))).toMatch(/stays on.*refused/);
  expect(node.backup.status).toBeDefined();
  await call((backup, deadline) => backup.stop(deadline, undefined, { atOnce: true }));
  expect(node.backup.status).toBeUndefined();
});

test('a stop leaves the backup on if another group lags', async () => {
  const { node, call } = await start();
  const groups = { awaitShipped: () => Promise.resolve(['group g2: it lags']) };
  expect(await call((backup, deadline) => backup.stop(deadline, groups))).toContain('g2: it lags');
  expect(node.backup.status).toBeDefined();
});

test.each([
  ['a running backup with keys', ['age1a'], false],
  ['a stopped backup with keys', ['age1a'], true],
  ['encrypted backups in the target', [], true],
])('after %s, only no_encrypt starts a backup in clear', async (_, recipients, stops) => {
  const { node, call } = await start(recipients);
  node.hasEncrypted = recipients.length === 0;
  if (stops) node.set(undefined);
  expect(await call((backup, deadline) => backup.start(clear, deadline))).toContain('no_encrypt');
  await call((backup, deadline) => backup.start(clear, deadline, undefined, { noEncrypt: true }));
  expect(node.backup.status).toMatchObject({ isEncrypted: false });
  expect(await call((backup, deadline) => backup.start(clear, deadline))).toBeUndefined();
});
