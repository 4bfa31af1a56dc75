// Copies the proto files and generated codecs into dist/, which tsc does not do.
import { chmodSync, cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');
cpSync(join(root, 'protos'), join(root, 'dist', 'protos'), {
  recursive: true,
  filter: (path) => !/(?<!\.d)\.ts$/.test(path),
});
// Rewrites .ts imports to .js, as tsc does.
const generated = join(root, 'dist', 'protos', 'gen');
for (const name of readdirSync(generated)) {
  const path = join(generated, name);
  writeFileSync(path, readFileSync(path, 'utf8').replaceAll(/(message-\w+)\.ts/g, '$1.js'));
}
// An npx cache may still link to this file instead of bin/kvorum.js.
chmodSync(join(root, 'dist', 'cmd', 'kvorum.js'), 0o755);
// Scripts for 0.1.0 import the low-level clients by this path.
mkdirSync(join(root, 'dist', 'rpc', 'client'), { recursive: true });
writeFileSync(
  join(root, 'dist', 'rpc', 'client', 'index.js'),
  "export * from '../../client/core/index.js';\n",
);
