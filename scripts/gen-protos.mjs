// Regenerates protos/gen from protos/*.proto: static codecs and their types, by protobufjs-cli, and the reflection descriptors.
// With --check it changes nothing and fails if the committed files differ.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeProtos, descriptionTypes } from './describe-protos.mjs';

const root = join(import.meta.dirname, '..');
const bin = join(root, 'node_modules', '.bin');
const publicNames = ['kv', 'queue', 'admin', 'backup', 'health'];
const names = [...publicNames, 'reflection', 'raft', 'storage'];
const options = [
  '--target=static-module',
  '--wrap=es6',
  '--dependency=protobufjs/minimal.js',
  '--force-number',
  '--no-create',
  '--no-verify',
  '--no-convert',
  '--no-delimited',
  '--no-typeurl',
  '--no-service',
];
const ownImports = [
  'import { readerOf as $readerOf } from "../message-reader.ts";',
  'import { MessageWriter as $Writer } from "../message-writer.ts";',
].join('\n');
const check = process.argv.includes('--check');
const folder = mkdtempSync(join(tmpdir(), 'kvorum-gen-'));

try {
  const publicPaths = publicNames.map((name) => join(root, 'protos', `${name}.proto`));
  writeFileSync(join(folder, 'descriptions.js'), describeProtos(publicPaths));
  writeFileSync(join(folder, 'descriptions.d.ts'), descriptionTypes);
  for (const name of names) {
    const js = join(folder, `${name}.js`);
    const types = join(folder, `${name}.d.ts`);
    execFileSync(join(bin, 'pbjs'), [
      ...options,
      `--root=${name}`,
      `--out=${js}`,
      join(root, 'protos', `${name}.proto`),
    ]);
    writeFileSync(js, adapt(readFileSync(js, 'utf8')));
    execFileSync(join(bin, 'pbts'), ['-o', types, js]);
  }
  let stale = false;
  for (const file of readdirSync(folder)) {
    const made = readFileSync(join(folder, file), 'utf8');
    const target = join(root, 'protos', 'gen', file);
    if (!check) writeFileSync(target, made);
    else if (readFileSync(target, 'utf8') !== made) {
      stale = true;
      console.error(`protos/gen/${file} is out of date; run: npm run gen`);
    }
  }
  if (stale) process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true });
}

/**
 * The runtime is CommonJS, so its names are reached through the default import. It returns 64-bit numbers
 * as objects of the package `long` wherever that happens to be installed; here they are always numbers, which
 * the codecs in rpc/ and storage/ check to be safe integers. Encoders write to protos/message-writer.ts, and decoders read from
 * protos/message-reader.ts, which explain why.
 */
function adapt(code) {
  return code
    .replace('import * as $protobuf from', 'import $protobuf from')
    .replace('\n\n// Common aliases', `\n${ownImports}\n\n// Common aliases`)
    .replace(' $Writer = $protobuf.Writer,', '')
    .replaceAll('$Reader.create(', '$readerOf(')
    .replaceAll(/\$util\.Long \? \$util\.Long\.fromBits\(0,0,(?:true|false)\) : 0/g, '0')
    .replaceAll(/reader\.([su]?int64|s?fixed64)\(\)/g, '$number(reader.$1())')
    .replace(
      '// Exported root namespace',
      "const $number = (value) => (typeof value === 'number' ? value : value.toNumber());\n\n// Exported root namespace",
    );
}
