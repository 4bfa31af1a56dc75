// `npm run archive`: packs the existing build into the archive for the given Node.js.
import { parseArgs } from 'node:util';
import { buildArchive, readRuntime } from './lib/archive.mjs';
import { pack } from './lib/npm.mjs';
import { typedPath, withStaging } from './lib/staging.mjs';

await withStaging(async (staging) => {
  const options = { node: { type: 'string' }, out: { type: 'string', default: '.' } };
  const { node, out } = parseArgs({ options }).values;
  if (!node) throw new Error('usage: npm run archive -- --node PATH [--out FOLDER]');
  const runtime = readRuntime(typedPath(node), staging);
  const tarball = pack('.', staging);
  console.log(await buildArchive(runtime, { tarball, staging, out: typedPath(out) }));
});
