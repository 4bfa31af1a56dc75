/** Finds other runtimes. Bun and workerd come with test/runtimes, whether or not npm ran their install scripts. */
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';

const require = createRequire(import.meta.url);

/** Switches off Bun's crash reports. */
export const bunEnv = { DO_NOT_TRACK: '1' };

export function findBun(): string {
  const folder = join(require.resolve('bun/package.json'), '..');
  const platform = `${process.platform}-${process.arch.replace('arm64', 'aarch64')}`;
  const unpacked = join(folder, `../@oven/bun-${platform}/bin/bun`);
  // The install script moves it.
  return existsSync(unpacked) ? unpacked : join(folder, 'bin/bun.exe');
}

export function findWorkerd(from = import.meta.dirname): string {
  return (createRequire(join(from, '/'))('workerd') as { readonly default: string }).default;
}

const majorOf = (node: string): number =>
  Number.parseInt(String(execFileSync(node, ['--version'])).slice(1));

/** Returns another major version of Node.js on `PATH`. In CI, that is the oldest supported version. */
export function findOtherNode(): string | undefined {
  return String(execFileSync('which', ['-a', 'node']))
    .trim()
    .split('\n')
    .find((node) => majorOf(node) !== majorOf(process.execPath));
}
