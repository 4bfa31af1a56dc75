// Builds client/web.ts into dist/web/index.js, one small file.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { tablesOf } from './lib/proto-module.mjs';
import { publicNames } from './lib/shrink/public-names.mjs';
import { shrink } from './lib/shrink/shrink.mjs';

const root = join(import.meta.dirname, '..');
const read = (path) => readFileSync(join(root, path), 'utf8');

const identities = (...names) =>
  names.map((name) => `export function ${name}(it) { return it; }`).join('');
const overriding = (path, exports) => [
  join(root, path),
  `export * from './${basename(path)}?original'; ${exports}`,
];

/** Smaller equivalents of modules that are made for a server. */
const replacements = new Map([
  [
    join(root, 'base/byte-arrays.ts'),
    read('base/byte-arrays.ts').replace('runtime.Buffer', 'undefined'),
  ],
  overriding(
    'api/methods.ts',
    `export { KV as kvMethods } from '../protos/gen/kv.ts';
    export { Indexes as indexMethods } from '../protos/gen/index.ts';
    export { Queue as queueMethods } from '../protos/gen/queue.ts';`,
  ),
  overriding(
    'api/model/key-codec.ts',
    "export { decodeKey } from '../../client/web/decode-key.ts';",
  ),
  overriding('base/brand.ts', identities('asLogIndex', 'asMonotonicMs', 'asWallMs')),
  overriding('base/in-flight.ts', 'export const InFlight = Map;'),
  overriding('base/invariant.ts', 'export function invariant() {}'),
  overriding(
    'client/internal/describe-commit.ts',
    "export const describeCommit = () => 'AtomicOperation';",
  ),
  // Release 0.1.0 serves no gRPC-Web.
  overriding('client/core/older-nodes.ts', identities('explainUnknownMutation', 'requireExpiries')),
  [
    join(root, 'protos/codec.ts'),
    "export { noBytes } from './table-codec.ts'; export let MessageWriter, readerOf;",
  ],
]);

/** What only a server, or a client with sockets, sets otherwise. */
const constants = {
  '#budget': undefined,
  '#isPaused': false,
  areSeparate: undefined,
  batching: undefined,
  closeNode: undefined,
  graceMs: undefined,
  hasNearer: undefined,
  hidesConnections: true,
  hints: undefined,
  hold: undefined,
  isConnected: true,
  isPartial: undefined,
  mayBeImpossible: undefined,
  nearest: undefined,
  openBidi: undefined,
  pacing: undefined,
  separate: false,
  timeoutOf: 'list',
};

/** The only column of api/methods.ts that a client reads. */
function retryOf(method) {
  return new RegExp(`\\b${method}: {[^}]*retry: '(\\w+)'`).exec(read('api/methods.ts'))[1];
}

function setup(bundler) {
  bundler.onLoad({ filter: /[\\/]gen[\\/](?:kv|index|queue)\.ts$/ }, ({ path }) => ({
    contents: tablesOf(read(`protos/${basename(path, '.ts')}.proto`), retryOf),
  }));
  bundler.onLoad({ filter: /\.ts$/ }, ({ path, suffix }) => {
    const contents = replacements.get(path + suffix);
    return contents && { contents, loader: 'ts' };
  });
}

const { outputFiles } = await build({
  entryPoints: [join(root, 'client/web.ts')],
  bundle: true,
  format: 'esm',
  minifySyntax: true,
  write: false,
  plugins: [{ name: 'kvorum', setup }],
});
const code = await shrink(outputFiles[0].text, {
  kept: publicNames(join(root, 'client/web.ts')),
  constants,
});
mkdirSync(join(root, 'dist/web'), { recursive: true });
writeFileSync(join(root, 'dist/web/index.js'), `${code}\n`);
