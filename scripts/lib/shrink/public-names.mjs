import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, walk } from './syntax.mjs';

/** Returns the names of all properties that the types of a module's exports mention, except in constructors. */
export function publicNames(entry) {
  const names = new Set();
  const programs = new Map();
  const followed = new Set();

  /** Without a name, follows every export. */
  function follow(path, name) {
    if (followed.has(`${path} ${name}`)) return;
    followed.add(`${path} ${name}`);
    if (!programs.has(path)) programs.set(path, parse(readFileSync(path, 'utf8'), path));
    for (const statement of programs.get(path).body) {
      const source = statement.source && join(path, '..', statement.source.value);
      const isWanted = (id) => (name ? id?.name === name : statement.type.startsWith('Export'));
      if (statement.type === 'ExportAllDeclaration') follow(source, name);
      for (const { local, imported, exported } of statement.specifiers ?? []) {
        if (isWanted(exported ?? local))
          follow(source ?? path, (exported ? local : imported)?.name);
      }
      const declaration = statement.declaration ?? statement;
      if (isWanted(declaration.id)) collect(path, declaration);
    }
  }

  function collect(path, declaration) {
    walk(declaration, ({ type, kind, key, typeName, superClass, expression }) => {
      if (type === 'BlockStatement' || kind === 'constructor' || key?.type === 'PrivateIdentifier')
        return false;
      if (key?.name) names.add(key.name);
      const reference = typeName?.left ?? typeName ?? superClass ?? expression;
      if (reference?.name) follow(path, reference.name);
      return true;
    });
  }

  follow(entry);
  return names;
}
