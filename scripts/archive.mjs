// `npm run archive`: packs the build into the archive, with the running Node.js or the given one.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildArchive, chooseRuntime } from './lib/archive.mjs';
import { pack } from './lib/npm.mjs';
import { typedPath, withStaging } from './lib/staging.mjs';

await withStaging(async (staging) => {
  const options = {
    node: { type: 'string' },
    arch: { type: 'string' },
    out: { type: 'string', default: '.' },
    build: { type: 'boolean' },
  };
  const { node, arch, out, build } = parseArgs({ options }).values;
  if (node === '') throw new Error('--node needs a path');
  // First, so that nobody waits for a build only to be refused.
  const runtime = chooseRuntime({ path: node && typedPath(node), arch }, staging);
  if (build) {
    const update = [join(import.meta.dirname, 'build-state.mjs'), 'update'];
    execFileSync(process.execPath, update, { stdio: 'inherit' });
  }
  const tarball = pack('.', staging);
  console.log(await buildArchive(runtime, { tarball, staging, out: typedPath(out) }));
});
