/**
 * Lists the package's exports as the compiler sees them. `Kv.get(2).consistency` is an option in the second argument,
 * and `Kv.get().value` a field of the result. A line names no internal type, so such a type may be renamed or split.
 */
import { join } from 'node:path';
import { API, SignatureKind, SymbolFlags } from 'typescript/sync';
import type { Checker, Symbol as Declared, Type } from 'typescript/sync';

/** `sources` has the source file of each entry point, relative to `root`. */
export function* listExports(root: string, sources: ReadonlyMap<string, string>): Iterable<string> {
  const api = new API({ cwd: root });
  try {
    // With the files of tsconfig.json, the compiler would read the whole repository.
    const { options } = api.parseConfigFile(join(root, 'tsconfig.json'));
    const program = api.createProgram(
      [...sources.values()].map((source) => join(root, source)),
      options,
    );
    const { checker } = program.getProject();
    // Members are listed once, under the first entry point that exports their owner.
    const paths = new Map<Declared, string>();
    for (const [entry, source] of sources) {
      const file = program.getSourceFile(join(root, source));
      const module = file && checker.getSymbolAtLocation(file);
      if (module === undefined) throw new Error(`the compiler could not read ${source}`);
      for (const alias of checker.getExportsOfModule(module)) {
        const symbol = alias.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(alias) : alias;
        const path = `${entry} ${alias.name}`;
        yield path;
        if (!paths.has(symbol)) paths.set(symbol, path);
      }
      // This leaves out a class that `export type` exports.
      const values = checker.getTypeOfSymbol(module);
      for (const { name } of checker.getPropertiesOfType(values))
        yield `${entry} ${name} is a value`;
    }
    yield* listMembers(checker, paths);
  } finally {
    api.close();
  }
}

function* listMembers(checker: Checker, paths: ReadonlyMap<Declared, string>): Iterable<string> {
  const classes = new Set<Declared | undefined>(
    [...paths.keys()].filter(({ flags }) => flags & SymbolFlags.Class),
  );
  const known = new Map<Type, readonly string[]>();

  /** Returns what may follow an expression of this type. An exported class has lines of its own. */
  function suffixesOf(type: Type | undefined): readonly string[] {
    if (type === undefined) return [];
    if (!known.has(type)) {
      // This ends the walk through a recursive type.
      known.set(type, []);
      if (!classes.has(type.getSymbol())) known.set(type, [...new Set(walk(type))]);
    }
    return known.get(type) ?? [];
  }

  const under = (prefix: string, type: Type | undefined): string[] =>
    suffixesOf(type).map((suffix) => prefix + suffix);

  function* walk(type: Type): Iterable<string> {
    if (type.isStringLiteralType()) yield ` = '${type.value}'`;
    if (type.isTypeParameter()) yield* suffixesOf(checker.getBaseConstraintOfType(type));
    if (type.isUnionType() || type.isIntersectionType()) yield* type.getTypes().flatMap(suffixesOf);
    if (!type.isObjectType()) return;
    if (type.isTypeReference() && !isOurs(type.getSymbol())) {
      // A promise, array or stream stands for its content.
      yield* checker.getTypeArguments(type).flatMap(suffixesOf);
      return;
    }
    for (const property of checker.getPropertiesOfType(type)) {
      if (!isOurs(property) || /#|^prototype$/.test(property.name) || hasInternalTag(property))
        continue;
      const name = property.name.replace(/^__@(\w+)@\d+$/, '[$1]');
      const member = checker.getTypeOfSymbol(property);
      // The adapters take a `Pick<Kv, …>`, which would repeat the lines of `Kv`.
      const isPicked =
        !classes.has(type.getSymbol()) && classes.has(member.getSymbol()?.getParent());
      if (!isPicked) yield* [`.${name}`, ...under(`.${name}`, member)];
    }
    for (const kind of [SignatureKind.Call, SignatureKind.Construct]) {
      for (const signature of checker.getSignaturesOfType(type, kind)) {
        if (kind === SignatureKind.Construct && isInternal(type)) continue;
        yield* under('()', checker.getReturnTypeOfSignature(signature));
        for (const [at, parameter] of signature.getParameters().entries())
          yield* [`(${at + 1})`, ...under(`(${at + 1})`, checker.getTypeOfSymbol(parameter))];
      }
    }
  }

  function isInternal(constructor: Type): boolean {
    return [...(constructor.getSymbol()?.getMembers().values() ?? [])]
      .filter(({ flags }) => flags & SymbolFlags.Constructor)
      .some(hasInternalTag);
  }

  function hasInternalTag(member: Declared): boolean {
    return member.getJsDocTags(checker).some(({ name }) => name === 'internal');
  }

  for (const [symbol, path] of paths) {
    for (const type of [checker.getDeclaredTypeOfSymbol(symbol), checker.getTypeOfSymbol(symbol)])
      for (const suffix of walk(type)) yield path + suffix;
  }
}

/** Libraries and the runtime come as declaration files. */
function isOurs(symbol: Declared | undefined): boolean {
  return symbol?.declarations.every(({ path }) => !/\.d\.[cm]?ts$/.test(path)) ?? false;
}
