/** Installs a tool that few people need at its first use, so that `npm ci` stays small. */
import { execSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../..');

/**
 * Installs the lock file of `scripts/NAME` into `.tmp/tools/NAME`, and returns that folder.
 * @param {string} name
 * @returns {string}
 */
export function installTool(name) {
  const source = join(root, 'scripts', name);
  const folder = join(root, '.tmp/tools', name);
  const lock = readFileSync(join(source, 'package-lock.json'));
  const marker = join(folder, 'node_modules', createHash('sha256').update(lock).digest('hex'));
  if (existsSync(marker)) return folder;
  process.stderr.write(`Installing the packages of scripts/${name}…\n`);
  for (const file of ['package.json', 'package-lock.json'])
    cpSync(join(source, file), join(folder, file));
  // On Windows, only a shell can start npm.
  execSync('npm ci --ignore-scripts --no-audit --prefix .', { cwd: folder });
  writeFileSync(marker, '');
  return folder;
}
