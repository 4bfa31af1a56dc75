// Generates the reflection service's descriptors of the public protos. Parsing them at run time would add a tenth to a node's startup.
import { loadSync } from '@grpc/proto-loader';
import descriptor from 'protobufjs/ext/descriptor/index.js';

/** Returns a module with the FileDescriptorProto of each file, and its full names. No file may import another. */
export function describeProtos(paths) {
  const files = paths.map((path) => {
    const definitions = Object.values(loadSync(path, { keepCase: true }));
    const [bytes] = definitions.find((each) => 'fileDescriptorProtos' in each).fileDescriptorProtos;
    const file = descriptor.FileDescriptorProto.decode(bytes);
    for (const message of file.messageType) nameMapEntries(message);
    return {
      name: file.name,
      descriptor: descriptor.FileDescriptorProto.encode(file).finish().toString('base64'),
      services: file.service.map(({ name }) => `${file.package}.${name}`),
      symbols: symbolsIn(file, file.package),
    };
  });
  return `export const describedFiles = ${JSON.stringify(files, null, 1)};\n`;
}

const partsWithNames = [
  'service',
  'method',
  'messageType',
  'nestedType',
  'field',
  'oneofDecl',
  'enumType',
  'value',
];

function symbolsIn(described, scope) {
  return partsWithNames
    .flatMap((part) => described[part] ?? [])
    .flatMap((each) => {
      const name = `${scope}.${each.name}`;
      // Enum values are scoped as siblings of their enum.
      return [name, ...symbolsIn(each, each.value === undefined ? name : scope)];
    });
}

/**
 * A map field `by_name` is a list of messages whose type must be called `ByNameEntry`. protobufjs calls it `By_name`; clients in
 * C++, Python and Go then reject the whole file.
 */
function nameMapEntries({ field, nestedType }) {
  for (const nested of nestedType) {
    if (nested.options?.mapEntry !== true) {
      nameMapEntries(nested);
      continue;
    }
    const wrong = nested.name;
    nested.name = `${wrong.replaceAll(/_+(.?)/g, (_, next) => next.toUpperCase())}Entry`;
    for (const one of field) if (one.typeName === wrong) one.typeName = nested.name;
  }
}
