import { join } from 'node:path';
import { expect, test } from 'vitest';
import { systemdUnit } from '../../../cmd/init/templates.ts';
import { isMissing, run } from '../interop/tools.ts';

const path = join(import.meta.dirname, '../../../deploy/systemd/kvorum.service');

test('the unit in deploy/ is the one that init writes; `vitest --update` regenerates it', async () => {
  await expect(systemdUnit).toMatchFileSnapshot(path);
});

test.skipIf(isMissing('systemd', 'systemd-analyze', ['--version']))(
  'systemd accepts the unit without a remark',
  async () => {
    const { stderr } = await run('systemd-analyze', ['verify', '--recursive-errors=no', path]);
    expect(stderr).toBe('');
  },
);
