// Generates protos/gen from protos/*.proto: a module for each schema, the JSON services, and the descriptors for reflection.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describeProtos } from './lib/describe-protos.mjs';
import { writeGenerated } from './lib/generated.mjs';
import { jsonSchemaOf } from './lib/json-protos.mjs';
import { moduleOf } from './lib/proto-module.mjs';

const protos = join(import.meta.dirname, '..', 'protos');
const withJson = ['kv', 'queue', 'index'];
const publicNames = [
  ...withJson,
  'admin',
  'backup',
  'signing',
  'health',
  ...withJson.map((name) => `gen/${name}_json`),
];

const formByField = {};
for (const name of withJson) {
  const { schema, fields } = jsonSchemaOf(
    `${name}.proto`,
    readFileSync(join(protos, `${name}.proto`), 'utf8'),
  );
  write(`${name}_json`, schema, 'proto');
  write(`${name}_json`, moduleOf(schema));
  Object.assign(formByField, fields);
}
write(
  'json-fields',
  `export const formByField = ${JSON.stringify(Object.entries(formByField))} as const;\n`,
);
write('descriptions', describeProtos(publicNames.map((name) => join(protos, `${name}.proto`))));
for (const file of readdirSync(protos).filter((name) => name.endsWith('.proto'))) {
  write(basename(file, '.proto'), moduleOf(readFileSync(join(protos, file), 'utf8')));
}

function write(name, code, extension = 'ts') {
  writeGenerated(join(protos, 'gen', `${name}.${extension}`), code);
}
