// Copies the proto files into dist/, which tsc does not do.
import { chmodSync, cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');
cpSync(join(root, 'protos'), join(root, 'dist', 'protos'), {
  recursive: true,
  filter: (path) => !path.endsWith('.ts'),
});
// An npx cache may still link to this file instead of bin/kvorum.js.
chmodSync(join(root, 'dist', 'cmd', 'kvorum.js'), 0o755);
// Scripts for 0.1.0 import the low-level clients by this path.
mkdirSync(join(root, 'dist', 'rpc', 'client'), { recursive: true });
writeFileSync(
  join(root, 'dist', 'rpc', 'client', 'index.js'),
  "export * from '../../client/core/index.js';\n",
);
