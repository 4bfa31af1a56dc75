// Shorter forms of the same code, which minifiers leave out.
import { edit, isNamedMember, parse, walk } from './syntax.mjs';

const isPlain = (node) => node.type === 'FunctionDeclaration' && !node.generator;

function checkUnbound(declaration) {
  walk(declaration.body, ({ type, name }) => {
    if (type === 'ThisExpression' || name === 'arguments')
      throw new Error('a function declaration in the web client uses `this` or `arguments`');
    return !/^(?:Function|Class)/.test(type);
  });
  return declaration;
}

/** Turns function declarations into arrow functions at the top of their blocks. */
export function withArrows(code, root = parse(code)) {
  return edit(code, root, (node, _, put) => {
    if (isPlain(node)) return put(checkUnbound(node), '');
    const arrows = (Array.isArray(node.body) ? node.body : [])
      .filter(isPlain)
      .map(
        ({ id, async, body }) =>
          `${id.name}=${async ? 'async' : ''}${code.slice(id.end, body.start).trim()}=>${withArrows(code, body)}`,
      );
    if (arrows.length > 0) put({ start: node.body[0].start }, `let ${arrows.join()};`);
    return true;
  });
}

export const thrower = 'var $throw=(it)=>{throw it};';

/** Calls `thrower` in place of `throw`. A call is an expression, so a minifier can join it with others. */
export function withThrower(code) {
  return edit(code, parse(code), ({ type, callee, start, end }, _, put) => {
    // The language defines the call and the construction of a built-in error as the same.
    if (type === 'NewExpression' && callee.name === 'TypeError' && code[callee.end] === '(')
      put({ start, end: callee.start }, '');
    if (type !== 'ThrowStatement') return;
    put({ start, end: start + 'throw'.length }, '$throw((');
    put({ start: code[end - 1] === ';' ? end - 1 : end }, '))');
  });
}

/** Calls a function for `instanceof` and for a test of `typeof`. Terser puts the string of such a test on the left. */
export function withTypeTests(code) {
  const text = ({ start, end }) => code.slice(start, end);
  const body = edit(code, parse(code), (node, _, put) => {
    const { operator, left, right } = node;
    if (operator === 'instanceof')
      return put(node, ` isInstance((${text(left)}),(${text(right)}))`);
    // A longer name may be a global that does not exist.
    const isTest =
      /^[=!]=/.test(operator) &&
      right.operator === 'typeof' &&
      right.argument.name?.length <= nameLength;
    return (
      !isTest ||
      put(node, ` ${operator[0] === '!' ? '!' : ''}isType(${right.argument.name},(${text(left)}))`)
    );
  });
  return `var isInstance=(it,type)=>it instanceof type,isType=(it,type)=>typeof it==type;${body}`;
}

const builtIns =
  /^(?:AbortController|Array(?:Buffer)?|BigInt|DataView|(?:Type|Range)?Error|Number|Object|Promise|ReadableStream|Reflect|String|Symbol|Uint8Array)$/;
/** Their functions do not use `this`. */
const namespaces = /^(?:Math|Number|Object|Reflect|Symbol)$/;
/** The usual length of a minified variable's name. */
const nameLength = 2;

/** Declares a variable for each string, property name and built-in that is repeated often enough to pay for it. */
export function withAliases(code) {
  const program = parse(code);
  const savings = new Map();
  walk(program, (node, parent) => {
    const { value, range, form } = useOf(code, node, parent) ?? {};
    if (value === undefined) return true;
    const saved = range.end - range.start - form('').trim().length - nameLength;
    savings.set(value, (savings.get(value) ?? -(value.length + nameLength + 2)) + saved);
    return false;
  });
  const values = [...savings.keys()].filter((value) => savings.get(value) > 0);
  const body = edit(code, program, (node, parent, put) => {
    const { value, range, form } = useOf(code, node, parent) ?? {};
    return !values.includes(value) || put(range, form(`alias${values.indexOf(value)}`));
  });
  return values.map((value, at) => `var alias${at}=${value};`).join('') + body;
}

/** If a variable can stand for the node, returns its value, and what to replace with which form. */
function useOf(code, node, parent) {
  const { type, name, start, end } = node;
  const asName = (range, form) => ({ value: JSON.stringify(name), range, form });
  if (parent?.key === node && !parent.computed) {
    const isPair = parent.kind !== 'constructor' && !parent.shorthand && type === 'Identifier';
    return isPair ? asName(node, (alias) => `[${alias}]`) : undefined;
  }
  if (parent?.property === node && !parent.computed) {
    if (!isNamedMember(parent)) return undefined;
    return asName(
      { start: parent.optional ? start : code.lastIndexOf('.', start), end },
      (alias) => `[${alias}]`,
    );
  }
  const isConstant =
    (type === 'Literal' && !node.regex) ||
    (type === 'Identifier' && builtIns.test(name)) ||
    (node.operator === 'void' && node.argument.type === 'Literal') ||
    (isNamedMember(node) &&
      (namespaces.test(node.object.name) || code.slice(start, end) === 'Array.isArray'));
  return isConstant
    ? { value: code.slice(start, end), range: node, form: (alias) => ` ${alias} ` }
    : undefined;
}
