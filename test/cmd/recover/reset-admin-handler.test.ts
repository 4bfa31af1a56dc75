import { chmodSync, mkdtempSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { NoLeaderError } from '../../../api/index.ts';
import { silentLogger } from '../../../base/logger.ts';
import { resetAdmin } from '../../../cmd/recover/reset-admin-handler.ts';
import type { ResetAdminDeps } from '../../../cmd/recover/reset-admin-handler.ts';
import { resetProofName, writeResetProof } from '../../../cmd/recover/reset-proof.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const directory = mkdtempSync(join(tmpdir(), 'kvorum-reset-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const request = { hash: 'a'.repeat(64), revokesOthers: true, timeoutMs: 1000 };

function node(trustsCallers: boolean): { admins: Set<string>; deps: ResetAdminDeps } {
  const admins = new Set(['lost']);
  const catalog: ResetAdminDeps['catalog'] = {
    adminTokenIds: async () => await Promise.resolve([...admins]),
    ensureToken: async ({ id }) => await Promise.resolve(admins.add(id)).then(() => id),
    ensureRevoked: async (id) => {
      await Promise.resolve(admins.delete(id));
      expect(admins.size).toBeGreaterThan(0);
    },
  };
  return {
    admins,
    deps: { directory, trustsCallers, catalog, clock: new ManualClock(), logger: silentLogger },
  };
}

test('on a clear-text port, only the request in a file of the right owner is served, once', async () => {
  const { admins, deps } = node(false);
  const path = join(directory, resetProofName);
  const expectRefusal = async () =>
    await expect(resetAdmin(request, deps)).rejects.toMatchObject({ code: 'PEER_REFUSED' });
  await expectRefusal();
  for (const other of [{ hash: 'b'.repeat(64) }, { revokesOthers: false }]) {
    await writeResetProof(directory, { ...request, ...other });
    await expectRefusal();
  }
  await writeResetProof(directory, request);
  chmodSync(path, 0o666);
  await expectRefusal();
  await writeResetProof(directory, request);
  renameSync(path, `${path}.real`);
  symlinkSync(`${path}.real`, path);
  await expectRefusal();
  expect([...admins]).toEqual(['lost']);

  await writeResetProof(directory, request);
  const { id, otherIds } = await resetAdmin(request, deps);
  expect([[...admins], otherIds]).toEqual([[id], ['lost']]);
  await expectRefusal();
});

test('two resets at once leave an admin token', async () => {
  const { admins, deps } = node(true);
  await Promise.all([
    resetAdmin(request, deps),
    resetAdmin({ ...request, hash: 'b'.repeat(64) }, deps),
  ]);
  expect([admins.has('lost'), admins.size]).toEqual([false, 2]);
});

test('nothing is revoked if the new token could not be created', async () => {
  const { admins, deps } = node(true);
  const catalog = {
    ...deps.catalog,
    ensureToken: async () => await Promise.reject(new NoLeaderError()),
  };
  await expect(resetAdmin(request, { ...deps, catalog })).rejects.toMatchObject({
    retryable: true,
  });
  expect([...admins]).toEqual(['lost']);
});
