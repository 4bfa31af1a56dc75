// Turns internal classes into closures. A minifier can shorten and inline a variable, but not `this.#field`.
import { edit, parse, walk } from './syntax.mjs';

/** Converts each class that is used only with `new`. No name may hide a top-level one, as in esbuild's output. */
export function withClosures(code) {
  const program = parse(code);
  const classes = new Map();
  const usedOtherwise = new Set();
  walk(program, (node, parent) => {
    const members = node.init?.type === 'ClassExpression' && membersOf(node.init, classes);
    if (members) classes.set(node.id.name, members);
    const isConstructed = parent?.type === 'NewExpression' && parent.callee === node;
    if (node.type === 'Identifier' && parent.id !== node && !isConstructed)
      usedOtherwise.add(node.name);
  });
  for (const name of usedOtherwise) classes.delete(name);
  const converted = edit(code, program, (node, parent, put) => {
    const members = parent?.init === node && classes.get(parent.id?.name);
    return !members || put(node, closureOf(code, members));
  });
  return converted.replaceAll(
    new RegExp(`\\bnew (${[...classes.keys()].join('|')})\\(`, 'g'),
    '$1(',
  );
}

const isPrivate = ({ key }) => key.type === 'PrivateIdentifier';

const isSimple = (it) => it.key && !it.static && !it.computed && it.kind !== 'set';

const isConstructor = ({ kind }) => kind === 'constructor';

/** Includes those of the base, whose constructor becomes `#super`. Returns false for a class that must stay one. */
function membersOf({ id, superClass, body: { body: own } }, classes) {
  const base = superClass ? own.some(isConstructor) && classes.get(superClass.name) : [];
  if (id || !base) return false;
  const asSuper = { kind: 'method', key: { type: 'PrivateIdentifier', name: 'super' } };
  const members = [...base.map((it) => (isConstructor(it) ? { ...it, ...asSuper } : it)), ...own];
  const isDistinct = () =>
    new Set(members.map(({ key }) => key.type + key.name)).size === members.length;
  return members.every(isSimple) && isDistinct() && members;
}

function closureOf(code, members) {
  const isGetter = (name) =>
    members.some((it) => it.kind === 'get' && isPrivate(it) && it.key.name === name);
  const textOf = (part) =>
    edit(code, part, (node, _, put) => {
      const { type, object, property } = node;
      if (type === 'ThisExpression') return put(node, '$this');
      if (type === 'Super')
        return put(node, members.some(({ key }) => key.name === 'super') ? '$super' : '(() => {})');
      // Another instance's field is left as it is, and fails the next parse.
      if (object?.type !== 'ThisExpression' || property.type !== 'PrivateIdentifier') return true;
      return put(node, `$${property.name}${isGetter(property.name) ? '()' : ''}`);
    });
  const [functions, methods, fields] = [[], [], []];
  let [params, body] = ['', ''];
  for (const member of members) {
    const { type, kind, key, value } = member;
    if (kind === 'constructor')
      [params, body] = [value.params.map(textOf).join(), textOf(value.body)];
    else if (type === 'MethodDefinition' && isPrivate(member)) {
      functions.push(
        `${value.async ? 'async ' : ''}function${value.generator ? '*' : ''} $${key.name}${textOf(value)}`,
      );
    } else if (type === 'MethodDefinition') methods.push(textOf(member));
    else if (isPrivate(member))
      fields.push(`let $${key.name}${value ? ` = ${textOf(value)}` : ''};`);
    else if (value) fields.push(`$this.${key.name} = ${textOf(value)};`);
  }
  return `(${params}) => { ${functions.join('\n')} let $this = { ${methods.join()} }; ${fields.join('')} ${body} return $this; }`;
}
