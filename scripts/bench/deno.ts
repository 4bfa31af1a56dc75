/** Finds Deno for the benchmarks that run programs under it. */
import { createRequire } from 'node:module';

/** Returns the path of the Deno that is a development dependency. */
export function findDeno(): string {
  const installer: unknown = createRequire(import.meta.url)('deno/install_api.cjs');
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the package has no types
  return (installer as { runInstall(): string }).runInstall();
}
