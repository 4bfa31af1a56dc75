// After tsc: puts what tsc does not copy (proto files and generated codecs) beside the compiled code.
import { chmodSync, cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');
cpSync(join(root, 'protos'), join(root, 'dist', 'protos'), {
  recursive: true,
  filter: (path) => !/(?<!\.d)\.ts$/.test(path),
});
// As tsc does with the imports of what it compiles.
const generated = join(root, 'dist', 'protos', 'gen');
for (const name of readdirSync(generated)) {
  const path = join(generated, name);
  writeFileSync(path, readFileSync(path, 'utf8').replaceAll(/(message-\w+)\.ts/g, '$1.js'));
}
// Before there was bin/kvorum.js, npx linked this one, and it never looks again.
chmodSync(join(root, 'dist', 'cmd', 'kvorum.js'), 0o755);
