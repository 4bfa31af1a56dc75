/** Runs a program that counts in a process of its own, which has manual timers and V8's coverage. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';

/** The code of the clients and of the node, as CommonJS. */
export type Bundles = { readonly root: string; readonly clients: string; readonly node: string };

const root = join(import.meta.dirname, '../../..');
/** V8 does not count the calls that it has inlined, and it compiles and discards code at no fixed moment. */
const repeatable = [
  '--no-opt',
  '--no-maglev',
  '--no-sparkplug',
  '--no-flush-bytecode',
  '--predictable',
  '--sampling-heap-profiler-suppress-randomness',
];

/** `main` is a file of this folder. Returns the JSON that it prints. */
export async function runCounting<T>(main: string): Promise<T> {
  const [program, clients, node] = await Promise.all([
    bundle(`import './test/support/costs/${main}'`),
    bundle(
      "export * as main from './client/index.ts'; export * as web from './client/web.ts'",
      // So the main client gets its embedded node from the count.
      ['../node/index.ts'],
    ),
    bundle(
      "export * from './test/support/costs/counted-node.ts'; export * from './node/embedded/memory.ts'",
    ),
  ]);
  const bundles: Bundles = { root, clients, node };
  const options = { env: {}, maxBuffer: Infinity };
  const counting = promisify(execFile)(process.execPath, [...repeatable, '-'], options);
  counting.child.stdin?.end(`const bundles = ${JSON.stringify(bundles)};\n${program}`);
  return JSON.parse((await counting).stdout);
}

async function bundle(entry: string, external: string[] = []): Promise<string> {
  const { outputFiles } = await build({
    absWorkingDir: root,
    stdin: { contents: entry, resolveDir: root },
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
