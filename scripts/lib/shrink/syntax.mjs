import { parseSync, visitorKeys } from 'oxc-parser';

export function parse(code, path = 'bundle.mjs') {
  const { program, errors } = parseSync(path, code, { preserveParens: false });
  if (errors.length > 0) throw new Error(errors[0].codeframe);
  return program;
}

/** Calls `visit(node, parent)` from the top down. If that returns false, the node's children are skipped. */
export function walk(node, visit, parent) {
  if (!node || visit(node, parent) === false) return;
  for (const key of visitorKeys[node.type]) {
    const child = node[key];
    if (Array.isArray(child)) for (const item of child) walk(item, visit, node);
    else walk(child, visit, node);
  }
}

/** Calls `visit(node, parent, put)` like `walk`. `put(range, text)` replaces a range that overlaps no other. */
export function edit(code, program, visit) {
  const edits = [];
  const put = ({ start, end = start }, text) => {
    edits.push({ start, end, text });
    return false;
  };
  walk(program, (node, parent) => visit(node, parent, put));
  let result = '';
  let at = program.start;
  for (const { start, end, text } of edits.toSorted((a, b) => a.start - b.start)) {
    result += code.slice(at, start) + text;
    at = end;
  }
  return result + code.slice(at, program.end);
}

export const isNamedMember = ({ type, computed, property }) =>
  type === 'MemberExpression' && !computed && property.type === 'Identifier';
