// Removes members by their names, which a bundler cannot do.
import { edit, isNamedMember, parse, walk } from './syntax.mjs';

/** Replaces the reads of properties, and of variables named after them, that have one value in this program. */
export function withConstants(code, constants) {
  return edit(code, parse(code), (node, parent, put) => {
    const isTarget = parent?.type === 'AssignmentExpression' && parent.left === node;
    const isOperand = parent?.object === node || parent?.type === 'BinaryExpression';
    const name = node.property && !node.computed ? nameOf(node.property) : isOperand && node.name;
    return (
      isTarget ||
      !Object.hasOwn(constants, name) ||
      put(node, `(${JSON.stringify(constants[name])})`)
    );
  });
}

const nameOf = ({ type, name }) => (type === 'PrivateIdentifier' ? `#${name}` : name);

/** Finds the names that are read, written, in strings, and in the tables of messages. */
export function usesOf(program) {
  const [read, written, strings, fields, tables] = Array.from({ length: 5 }, () => new Set());
  walk(program, (node, parent) => {
    if (node.callee?.name === 'tableCodec') tables.add(node.arguments[0]);
    if (node.type === 'MemberExpression' && !node.computed) read.add(nameOf(node.property));
    if (node.type === 'Literal' && typeof node.value === 'string') strings.add(node.value);
    if (node.type !== 'Property') return;
    (parent.type === 'ObjectPattern' ? read : tables.has(parent) ? fields : written).add(
      node.key.name,
    );
  });
  return { read, written, strings, fields, tables };
}

/** Removes the members that nothing reads, sends or has reserved. */
export function withoutUnused(code, reserved) {
  const program = parse(code);
  const { read, written, strings, fields, tables } = usesOf(program);
  return edit(code, program, ({ type, key, computed, value, start, end }, parent, put) => {
    const name = computed ? undefined : key && nameOf(key);
    if (name === undefined || reserved.has(name) || strings.has(name) || read.has(name))
      return true;
    const isSent = type === 'Property' && (tables.has(parent) ? written : fields).has(name);
    return (
      isSent || hasEffects(code, value) || put({ start, end: end + Number(code[end] === ',') }, '')
    );
  });
}

function hasEffects(code, value) {
  let found = false;
  walk(value, ({ type, start }) => {
    found ||=
      /^(?:Call|New|Assignment|Update|Await|Yield)Expression/.test(type) &&
      !code.endsWith('@__PURE__ */ ', start);
    return !type.includes('Function');
  });
  return found;
}

/** Inlines the members of top-level objects that hold only literals and are only read by name, such as enums. */
export function withEnumsInlined(code) {
  const program = parse(code);
  const enums = new Map(
    program.body
      .flatMap(({ declarations = [] }) => declarations)
      .filter(
        ({ id, init }) =>
          id.name && init?.properties?.every(({ computed, value }) => !computed && value?.raw),
      )
      .map(({ id, init }) => [
        id.name,
        new Map(init.properties.map(({ key, value }) => [key.name, value.raw])),
      ]),
  );
  walk(program, (node, parent) => {
    const isRead = isNamedMember(node) && !/^(?:Assignment|Update)/.test(parent.type);
    if (isRead && enums.get(node.object.name)?.has(node.property.name)) return false;
    if (node.type === 'Identifier' && parent.id !== node) enums.delete(node.name);
    return true;
  });
  return edit(code, program, (node, _, put) => {
    const value = enums.get(node.object?.name)?.get(node.property.name);
    return value === undefined || put(node, `(${value})`);
  });
}
