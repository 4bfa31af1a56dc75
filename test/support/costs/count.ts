/** Counts what the idioms cost. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';

export type ClientName = 'main' | 'web';

export type Cost = {
  readonly roundTrips: number;
  /** Includes the entries that open sessions and settle messages. */
  readonly entries: number;
  /** The characters of the client's code that ran, each as often as it ran. A loop inside a built-in function is not seen. */
  readonly work: number;
};

/** The cost of an idiom, and its cost at a tenth of the size. */
export type Costs = { readonly full: Cost; readonly tenth: Cost };
/** By the idiom's name. A string is the error of an idiom that failed. */
export type CostsByIdiom = Record<string, Record<ClientName, Costs | string>>;
/** Throws if the idiom failed. */
export type CostsOf = (idiom: string, client: ClientName) => Costs;

/** The code of the clients and of the node, as CommonJS. */
export type Bundles = { readonly root: string; readonly clients: string; readonly node: string };

const root = join(import.meta.dirname, '../../..');
/** V8 does not count the calls that it has inlined, and it optimizes at no fixed moment. */
const withoutOptimizers = ['--no-opt', '--no-maglev'];

/** Counts in a process of its own, which has manual timers and V8's coverage. */
export async function countCosts(): Promise<CostsOf> {
  const [program, clients, node] = await Promise.all([
    bundle(import.meta.dirname, "import './count-main.ts'"),
    bundle(
      root,
      "export * as main from './client/index.ts'; export * as web from './client/web.ts'",
      // So the main client gets its embedded node from the count.
      ['../node/index.ts'],
    ),
    bundle(root, "export { openMemoryNode } from './node/embedded/memory.ts'"),
  ]);
  const bundles: Bundles = { root, clients, node };
  const counting = promisify(execFile)(process.execPath, [...withoutOptimizers, '-'], { env: {} });
  counting.child.stdin?.end(`const bundles = ${JSON.stringify(bundles)};\n${program}`);
  const all: CostsByIdiom = JSON.parse((await counting).stdout);
  return (idiom, client) => {
    const costs = all[idiom]?.[client] ?? 'it did not run';
    if (typeof costs === 'string') throw new Error(`${idiom}: ${costs}`);
    return costs;
  };
}

async function bundle(folder: string, entry: string, external: string[] = []): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents: entry, resolveDir: folder },
    bundle: true,
    write: false,
    format: 'cjs',
    platform: 'node',
    target: 'node26',
    packages: 'external',
    external,
    supported: { 'dynamic-import': false },
    // The client detects a fake `Date`, and then finds the real one.
    define: { 'Date.now': 'manualNow', 'import.meta.url': '__filename' },
    logLevel: 'error',
  });
  return outputFiles.map(({ text }) => text).join('');
}
