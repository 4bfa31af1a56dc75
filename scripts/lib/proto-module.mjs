// Turns a schema, as protobufjs parses it, into TypeScript. See protos/codec.ts for what the module holds.
import protobuf from 'protobufjs';

const { Enum, Service, Type, types } = protobuf;

/** The type and the default of each scalar that is not a number. */
const scalars = {
  bool: ['boolean', 'false'],
  string: ['string', "''"],
  bytes: ['Uint8Array', '$.noBytes'],
};

/** Declaring these `optional` would change their types in the code that users generate. */
const undeclaredOptionals = new Set(['.kvorum.admin.v1.Member.matchIndex']);

/**
 * With `client`, the module lacks the methods `client.unusedMethods`. It only encodes requests and decodes responses, and has
 * what `client.uses` names, such as `Entry.encode`. Such a module serves only a bundler: its types are wrong.
 */
export function moduleOf(schema, client) {
  const { root, package: name } = protobuf.parse(schema, { alternateCommentMode: true });
  const parts = root.resolveAll().lookup(name).nestedArray;
  for (const method of parts.flatMap((part) => part.methodsArray ?? []))
    if (client?.unusedMethods.includes(method.name)) method.parent.remove(method);
  const halves = client && halvesOfClient(parts, client.uses);
  // Releases up to 0.2.0 exported only this namespace.
  const [top, ...levels] = name.split('.');
  const namespace = levels.reduceRight(
    (inner, level) => `{ ${level}: ${inner} }`,
    `{ ${parts.map(nameOf).join(', ')} }`,
  );
  return `import * as $ from '../codec.ts';
${lines(
  parts.filter((part) => !(part instanceof Service)),
  (part) => declare(part, halves),
)}
${lines(
  parts.filter((part) => part instanceof Service),
  declareService,
)}
export const ${top} = ${namespace};
`;
}

const lines = (items, format) => items.map((item) => format(item)).join('\n');
const nameOf = ({ name, parent }) => (parent instanceof Type ? `${nameOf(parent)}${name}` : name);
const docOf = ({ comment }) => (comment ? `/** ${comment.replaceAll('*/', '* /')} */\n` : '');
const isMessage = (field) => field.resolvedType instanceof Type;
const scalarOf = (field) => (field.resolvedType instanceof Enum ? 'int32' : field.type);
const isPacked = (field) => field.repeated && scalarOf(field) in types.packed;
const mayBeAbsent = (field) =>
  !field.repeated &&
  (isMessage(field) || field.partOf !== null || undeclaredOptionals.has(field.fullName));

/** Returns the messages that a client encodes, and those that it decodes. */
function halvesOfClient(parts, uses) {
  const methods = parts.flatMap((part) => part.methodsArray ?? []);
  const using = (half) => parts.filter(({ name }) => uses.has(`${name}.${half}`));
  return {
    encoded: withNested([
      ...using('encode'),
      ...methods.map((method) => method.resolvedRequestType),
    ]),
    decoded: withNested([
      ...using('decode'),
      ...methods.map((method) => method.resolvedResponseType),
    ]),
  };
}

function withNested(messages) {
  const all = new Set(messages);
  // The iteration includes the messages that are added during it.
  for (const { fieldsArray } of all)
    for (const field of fieldsArray.filter(isMessage)) all.add(field.resolvedType);
  return all;
}

function declareService({ name, fullName, methodsArray }) {
  const declareMethod = (method) => `  ${method.name}: {
    path: '/${fullName.slice(1)}/${method.name}',
    streams: '${method.requestStream ? 'both' : method.responseStream ? 'responses' : 'none'}',
    request: ${nameOf(method.resolvedRequestType)},
    response: ${nameOf(method.resolvedResponseType)},
  },`;
  return `export const ${name} = {\n${lines(methodsArray, declareMethod)}\n} as const;`;
}

function declare(part, halves) {
  const name = nameOf(part);
  if (part instanceof Enum) {
    return `export const ${name} = ${JSON.stringify(part.values)} as const;\nexport type ${name} = number;`;
  }
  const fields = part.fieldsArray.map(expandMap).toSorted((a, b) => a.id - b.id);
  const oneofs = part.oneofsArray.filter((oneof) => !oneof.isProto3Optional);
  const initial = [
    ...fields.map((field) => `${field.name}: ${defaultOf(field)}`),
    ...oneofs.map((oneof) => `${oneof.name}: undefined`),
  ];
  const encoder = `  encode(${fields.length > 0 ? 'm' : '_'}, w = $.MessageWriter.create()) {
${lines(fields, encodeField)}
    return w;
  },
`;
  const decoder = `  decode(source) {
    const r = $.readerOf(source);
    const m: any = { ${initial.join(', ')} };
    while (r.hasMore()) {
      const tag = r.uint32();
      switch (tag >>> 3) {
${lines(fields, (field) => `        case ${field.id}: ${decodeField(field)} break;`)}
        default: r.skip(tag);
      }
    }
    return m;
  },
`;
  return `${lines(part.nestedArray, (nested) => declare(nested, halves))}
${docOf(part)}export type ${name} = {
${lines(fields, (field) => `${docOf(field)}  readonly ${field.name}: ${typeOf(field, '')}${mayBeAbsent(field) ? ' | undefined' : ''};`)}
}${lines(oneofs, casesOf)};
export type I${name} = {
${lines(fields, (field) => `  ${field.name}?: ${typeOf(field, 'I')} | undefined;`)}
};
export const ${name}: $.Codec<${name}, I${name}> = {
${halves?.encoded.has(part) === false ? '' : encoder}${halves?.decoded.has(part) === false ? '' : decoder}};`;
}

/** Returns a map as it is on the wire: a list of entries. */
function expandMap(field) {
  if (!field.map) return field;
  const resolvedType = new Type(`${protobuf.util.ucFirst(field.name)}Entry`)
    .add(new protobuf.Field('key', 1, field.keyType))
    .add(new protobuf.Field('value', 2, field.type));
  field.parent.add(resolvedType);
  for (const each of resolvedType.fieldsArray) each.resolve();
  return { ...field, repeated: true, resolvedType };
}

function typeOf(field, prefix) {
  const type = isMessage(field)
    ? prefix + nameOf(field.resolvedType)
    : (scalars[field.type]?.[0] ?? 'number');
  return field.repeated ? `readonly ${type}[]` : type;
}

function defaultOf(field) {
  if (mayBeAbsent(field)) return 'undefined';
  return field.repeated ? '[]' : (scalars[field.type]?.[1] ?? '0');
}

function casesOf({ name, fieldsArray }) {
  const caseOf = (field) =>
    `  | { readonly ${name}: '${field.name}'; readonly ${field.name}: ${typeOf(field, '')} }`;
  return ` & ({ readonly ${name}: undefined }\n${lines(fieldsArray, caseOf)})`;
}

function encodeField(field) {
  const value = `m.${field.name}`;
  const scalar = scalarOf(field);
  const wireType = isMessage(field) || isPacked(field) ? 2 : types.basic[scalar];
  const tagged = `w.tag(${field.id * 8 + wireType})`;
  if (isPacked(field)) {
    return `    if (${value}?.length) { ${tagged}.fork(); for (const v of ${value}) w.${scalar}(v); w.ldelim(); }`;
  }
  const write = (item) =>
    isMessage(field)
      ? `${nameOf(field.resolvedType)}.encode(${item}, ${tagged}.fork()).ldelim();`
      : `${tagged}.${scalar}(${item});`;
  return `    if (${value} != null) ${field.repeated ? `for (const v of ${value}) ${write('v')}` : write(value)}`;
}

function decodeField(field) {
  const { name, partOf } = field;
  const value = isMessage(field)
    ? `r.leave(r.enter(), ${nameOf(field.resolvedType)}.decode(r))`
    : `r.${scalarOf(field)}()`;
  if (isPacked(field)) return `r.packed(tag, () => m.${name}.push(${value}));`;
  if (field.repeated) return `m.${name}.push(${value});`;
  const choice = partOf && !partOf.isProto3Optional ? ` m.${partOf.name} = '${name}';` : '';
  return `m.${name} = ${value};${choice}`;
}
