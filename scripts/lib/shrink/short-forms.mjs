// Shorter forms of the same code, which minifiers leave out.
import { edit, isNamedMember, parse, walk } from './syntax.mjs';

/** Drops the `await` of a returned value outside `try` and loops, and the `new` of a built-in error. */
export function withoutKeywords(code) {
  const [guarded, returned] = [new Set(), new Set()];
  return edit(code, parse(code), (node, parent, put) => {
    const { type, start, callee } = node;
    if (/^(?:Try|ForOf)/.test(type) || (guarded.has(parent) && !type.includes('Function')))
      guarded.add(node);
    const isLast =
      parent?.type === 'SequenceExpression'
        ? parent.expressions.at(-1) === node
        : parent?.type === 'ConditionalExpression' && parent.test !== node;
    if (
      parent?.type === 'ReturnStatement' ||
      parent?.body === node ||
      (isLast && returned.has(parent))
    )
      returned.add(node);
    if (type === 'AwaitExpression' && returned.has(node) && !guarded.has(node))
      put({ start, end: start + 'await'.length }, '');
    if (type === 'NewExpression' && /^(?:Type|Range)?Error$/.test(callee.name))
      put({ start, end: callee.start }, '');
  });
}

const isPlain = (node) => node.type === 'FunctionDeclaration' && !node.generator;

/** Turns function declarations into arrow functions at the top of their blocks. None may use `this` or `arguments`. */
export function withArrows(code, root = parse(code)) {
  return edit(code, root, (node, _, put) => {
    if (isPlain(node)) return put(node, '');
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

const isSimple = ({ id, init }) => id.type === 'Identifier' && init !== null;

/** Declares an arrow function's variables as parameters, if that makes its body an expression. */
export function withParameters(code) {
  return edit(code, parse(code), ({ type, params, body }, _, put) => {
    if (type !== 'ArrowFunctionExpression' || body.body?.length !== 2) return;
    const [{ kind, declarations, start }, result] = body.body;
    if (kind !== 'let' || !declarations.every(isSimple) || result.type !== 'ReturnStatement')
      return;
    if (!params.every((param) => param.type === 'Identifier')) return;
    const names = [...params, ...declarations.map(({ id }) => id)].map(({ name }) => name).join();
    const end = body.start - '=>'.length;
    put(
      { start: code[end - 1] === ')' ? code.lastIndexOf('(', end) : params[0].start, end },
      `(${names})`,
    );
    put({ start, end: start + kind.length }, '');
  });
}

/** Gives `this` a short name in each method that uses it often. */
export function withSelf(code) {
  return edit(code, parse(code), ({ type, kind, value }, _, put) => {
    if (type !== 'MethodDefinition' || kind === 'constructor') return;
    const uses = [];
    walk(value.body, (node) => {
      if (node.type === 'ThisExpression') uses.push(node);
      return !/^(?:Function|Class)/.test(node.type);
    });
    if (uses.length < 4) return;
    put({ start: value.body.start + 1 }, 'let $this=this;');
    for (const use of uses) put(use, '$this');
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
    if (value === undefined) return;
    const saved = range.end - range.start - form('').trim().length - nameLength;
    savings.set(value, (savings.get(value) ?? -(value.length + nameLength + 2)) + saved);
  });
  const values = [...savings.keys()].filter((value) => savings.get(value) > 0);
  const body = edit(code, program, (node, parent, put) => {
    const { value, range, form } = useOf(code, node, parent) ?? {};
    return !values.includes(value) || put(range, form(`alias${values.indexOf(value)}`));
  });
  return `var ${values.map((value, at) => `alias${at}=${value}`).join()};${body}`;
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
