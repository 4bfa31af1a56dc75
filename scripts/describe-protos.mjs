// What the reflection service tells of the public proto files, as a module. To parse them would be a tenth of the start of a node.
import { loadSync } from '@grpc/proto-loader';
import descriptor from 'protobufjs/ext/descriptor/index.js';

export const descriptionTypes = `/** The public proto files. None imports another. */
export const describedFiles: readonly {
  readonly name: string;
  /** A google.protobuf.FileDescriptorProto, in base64. */
  readonly descriptor: string;
  /** Full names. */
  readonly services: readonly string[];
  /** Full names of services, methods, messages, fields, enums and their values. */
  readonly symbols: readonly string[];
}[];
`;

/** The source of that module. */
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
      // The values of an enum are named beside it, and not within it.
      return [name, ...symbolsIn(each, each.value === undefined ? name : scope)];
    });
}

/**
 * A map field `by_name` is a list of messages whose type must be called `ByNameEntry`. The library calls it `By_name`; clients in
 * C++, Python and Go then refuse the whole file.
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
