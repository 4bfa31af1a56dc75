import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { findOwnCommand } from '../../../cmd/up/own-command.ts';

const top = mkdtempSync(join(tmpdir(), 'kvorum-command-'));
afterAll(() => rmSync(top, { recursive: true }));
for (const path of [
  'global/bin/kvorum',
  'app/node_modules/kvorum/package.json',
  'app/node_modules/.bin/kvorum',
]) {
  mkdirSync(dirname(join(top, path)), { recursive: true });
  writeFileSync(join(top, path), '');
}

test.each([
  ['checkout', 'checkout/docs', 'none', 'npx kvorum'],
  ['app/node_modules/kvorum', 'app/src', 'none', 'npx kvorum'],
  ['archive', 'app', 'none', `${top}/archive/bin/kvorum`],
  ['global/lib/node_modules/kvorum', 'home', 'global/bin', 'kvorum'],
  ['checkout', 'home', 'app/node_modules/.bin', `node ${top}/checkout/bin/kvorum.js`],
])('installed in %s, and started in %s with the PATH %s', (root, cwd, path, command) => {
  const launcher = root === 'archive' ? join(top, root, 'bin/kvorum') : undefined;
  const place = { launcher, root: join(top, root), cwd: join(top, cwd), path: join(top, path) };
  expect(findOwnCommand(place)).toBe(command);
});
