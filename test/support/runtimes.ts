/** Finds other runtimes. Bun and workerd come with test/runtimes, whether or not npm ran their install scripts. */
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
