// Bundles the consumer thread's program into a string, which survives whatever a user's bundler does with the client.
import { join } from 'node:path';
import { build } from 'esbuild';
import { writeGenerated } from './lib/generated.mjs';

const folder = join(import.meta.dirname, '..', 'client', 'consumer-thread');

const { outputFiles } = await build({
  entryPoints: [join(folder, 'main.ts')],
  bundle: true,
  platform: 'node',
  format: 'iife',
  target: 'node26',
  minify: true,
  keepNames: true,
  // An uncaught error prints its line.
  lineLimit: 200,
  write: false,
});
const source = JSON.stringify(outputFiles[0].text);
writeGenerated(join(folder, 'gen', 'source.ts'), `export const source: string = ${source};\n`);
