/**
 * Prints the reference of the client as JSON: Markdown for each entry point, and the names that lack a doc comment.
 * test/client/reference.slow.test.ts compares that with docs/reference/, and `npm run docs` writes it there.
 */
import { readFileSync } from 'node:fs';
import { readModules, typedoc } from './typedoc/read.mjs';

const { ReflectionKind: Kind } = typedoc;
const manifest = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
// Deno's own reference describes `kvorum/deno-kv`, and `kvorum/web/lazy` has the exports of `kvorum/web`.
const entries = Object.entries(manifest.exports).filter(
  ([name, { types }]) => types !== undefined && !['./deno-kv', './web/lazy'].includes(name),
);
const { modules, exported } = await readModules(
  entries.map(([, { types }]) => types.replace('./dist/', '').replace('.d.ts', '.ts')),
);
const undescribed = new Set();
/** The module under which each item appears. A type that is not exported appears where it is first mentioned. */
const placed = new Map();
const moduleOf = (item) => placed.get(item) ?? moduleOf(item.parent);
const pageOf = (item) => (moduleOf(item) === modules[0] ? 'client.md' : 'entry-points.md');

const textOf = (parts = []) => parts.map(({ text }) => text).join('');
const block = (code) => `\`\`\`ts\n${code}\n\`\`\``;
const cell = (text) => text.replaceAll('\n', ' ').replaceAll('|', String.raw`\|`);
/** Omits the fields that exist only to narrow a union. */
const canHaveValue = ({ type }) => type?.name !== 'never' && type?.name !== 'undefined';
const genericsOf = ({ typeParameters }) =>
  typeParameters?.length ? `<${typeParameters.map(({ name }) => name).join(', ')}>` : '';

function describe(item) {
  const comment = item.comment ?? item.type?.declaration?.signatures?.[0].comment;
  if (comment === undefined) undescribed.add(item.getFriendlyFullName());
  const tags = (comment?.blockTags ?? []).map(({ tag, content }) =>
    tag === '@throws' ? textOf(content).replace(/^\w+/, 'Throws `$&`') : textOf(content),
  );
  return [textOf(comment?.summary), ...tags]
    .join('\n\n')
    .replaceAll(/docs\/reference\/(\w+\.md)/g, '[$1]($1)');
}

/** Gives a section to each of our types that occurs in `types`. */
function mention(types, from) {
  const visitor = typedoc.makeRecursiveVisitor({
    reference({ reflection: target }) {
      const isOurs = target?.kindOf([Kind.Class, Kind.TypeAlias, Kind.Interface]);
      if (isOurs && !placed.has(target)) placed.set(target, moduleOf(from));
    },
    reflection({ declaration: { children = [], signatures = [] } }) {
      for (const type of [...children, ...signatures].flatMap(typesOf)) type?.visit(visitor);
    },
  });
  for (const type of types) type?.visit(visitor);
}

function typesOf({ parameters = [], type }) {
  return [...parameters.map((parameter) => parameter.type), type];
}

/** Returns all fields of an object type, so that one section names every option. Returns undefined for other types. */
function fieldsOf(type) {
  if (type.type === 'reflection') return type.declaration.children;
  if (type.type === 'intersection') {
    const parts = type.types.map(fieldsOf);
    if (parts.includes(undefined)) return undefined;
    return [...new Map(parts.flat().map((field) => [field.name, field])).values()];
  }
  if (type.name === 'Pick' || type.name === 'Omit') {
    const [whole, keys] = type.typeArguments;
    const names = keys.operator === 'keyof' ? fieldsOf(keys.target) : (keys.types ?? [keys]);
    const isNamed = (field) => names.some(({ name, value }) => (name ?? value) === field.name);
    return fieldsOf(whole)?.filter((field) => isNamed(field) === (type.name === 'Pick'));
  }
  return type.reflection?.kindOf(Kind.TypeAlias) ? fieldsOfAlias(type.reflection) : undefined;
}

function fieldsOfAlias(alias) {
  return alias.children ?? fieldsOf(alias.type);
}

/** The rows of each item's table, each with the name of its field. */
const tables = new Map();

/** Returns a function that prints the table, because a row may belong in a table that is not yet known. */
function tableOf(fields, item) {
  const rows = fields.filter(canHaveValue).map((field) => {
    const name = `\`${field.name}${field.flags.isOptional ? '?' : ''}\``;
    return [`| ${name} | \`${cell(String(field.type))}\` | ${cell(describe(field))} |`, name];
  });
  tables.set(item, new Map(rows));
  return () => printTable(item);
}

/**
 * A field that several types have is described once: preferably on the main page, in an exported type, and in the most
 * general type, which has the shortest name and the fewest fields.
 */
function homeOf(row) {
  const order = (a, b) =>
    (moduleOf(b) === modules[0]) - (moduleOf(a) === modules[0]) ||
    exported.has(b) - exported.has(a) ||
    a.name.length - b.name.length ||
    tables.get(a).size - tables.get(b).size;
  return [...tables.keys()].filter((item) => tables.get(item).has(row)).toSorted(order)[0];
}

function printTable(item) {
  const rows = [...tables.get(item)].map(([row, name]) => ({ row, name, home: homeOf(row) }));
  const own = rows.filter(({ home }) => home === item).map(({ row }) => row);
  const others = new Set(rows.map(({ home }) => home).filter((home) => home !== item));
  const links = [...others].map((other) => {
    const names = rows.filter(({ home }) => home === other).map(({ name }) => name);
    const page = pageOf(other) === pageOf(item) ? '' : pageOf(other);
    return `${names.join(', ')} as in [${other.name}](${page}#${other.name.toLowerCase()})`;
  });
  const table = ['| Field | Type | Description |', '| --- | --- | --- |', ...own].join('\n');
  const shared = `${own.length === 0 ? 'Fields' : 'More fields'}: ${links.join('; ')}.`;
  return [...(own.length === 0 ? [] : [table]), ...(links.length === 0 ? [] : [shared])];
}

function signatureOf(name, signature) {
  const parameters = (signature.parameters ?? []).map(
    ({ name: own, flags, defaultValue, type }) => {
      const mark = flags.isOptional || defaultValue !== undefined ? '?' : '';
      return `${flags.isRest ? '...' : ''}${own.replace('__namedParameters', 'options')}${mark}: ${type}`;
    },
  );
  const wrap = (list) => `${name}${genericsOf(signature)}(${list}): ${signature.type}`;
  const line = wrap(parameters.join(', '));
  return line.length <= 100 ? line : wrap(`\n  ${parameters.join(',\n  ')},\n`);
}

/** An overload without a comment shares that of the first. */
function functionOf(item, name = item.name) {
  const { signatures } = item;
  const described = signatures.filter(({ comment }, at) => at === 0 || comment !== undefined);
  mention(signatures.flatMap(typesOf), item);
  return [
    block(signatures.map((signature) => signatureOf(name, signature)).join('\n')),
    ...new Set(described.map(describe)),
  ];
}

/** Another library calls these classes, and its manual describes their methods. */
const stores = new Set(['KeyvKvorum', 'SessionStore', 'RateLimitStore']);

function storeOf(item) {
  const create = item.children.find((one) => one.kindOf(Kind.Constructor));
  const methods = item.children.filter((one) => one.kindOf(Kind.Method));
  return [
    describe(item),
    functionOf(create, `new ${item.name}`)[0],
    `Methods, as in the library's own stores: ${methods.map(({ name }) => `\`${name}\``).join(', ')}.`,
  ];
}

/** The comment of `KvTransaction` refers to `AtomicOperation` for these methods. */
const repeated = new Set('mutate set delete deleteRange sum min max enqueue'.split(' '));

function classOf(item) {
  if (stores.has(item.name)) return storeOf(item);
  const members = (item.children ?? [])
    .filter((one) => !(one.kindOf(Kind.Constructor) && one.inheritedFrom))
    .filter(({ name }) => item.name !== 'KvTransaction' || !repeated.has(name))
    .filter(({ name }) => !name.startsWith('[') || /dispose|iterator/i.test(name));
  const fields = members.filter((one) => !one.signatures).map((one) => one.getSignature ?? one);
  const methods = members
    .filter((one) => one.signatures)
    .map((method) => {
      const name = method.name.replace('[', '[Symbol.');
      if (method.kindOf(Kind.Constructor))
        return [`#### new ${item.name}`, ...functionOf(method, `new ${item.name}`)];
      return [
        `#### ${item.name}${name.startsWith('[') ? '' : '.'}${name} method`,
        ...functionOf(method, name),
      ];
    });
  mention(fields.flatMap(typesOf), item);
  return [describe(item), tableOf(fields, item), ...methods.flat()];
}

function casesOf({ types, elementSummaries = [] }) {
  return elementSummaries.flatMap((parts, at) =>
    parts.length === 0 ? [] : `\`${types[at]}\`: ${textOf(parts)}`,
  );
}

/** An object type becomes a table. Any other is shown as declared, with a table of the fields that have comments. */
function aliasOf(item) {
  const fields = fieldsOfAlias(item);
  mention(fields?.flatMap(typesOf) ?? [item.type], item);
  if (fields !== undefined) return [describe(item), tableOf(fields, item)];
  const within = (type) => type.types?.flatMap(within) ?? type.declaration?.children ?? [];

  const line = `type ${item.name}${genericsOf(item)} = ${item.type}`;
  return [
    describe(item),
    block(line.length <= 100 ? line : line.replaceAll(/ ([|&] \(?\{)/g, '\n  $1')),
    ...casesOf(item.type),
    tableOf(
      within(item.type).filter(({ comment }) => comment !== undefined),
      item,
    ),
  ];
}

const renderers = new Map([
  [Kind.Function, functionOf],
  [Kind.Class, classOf],
  [Kind.Interface, classOf],
  [Kind.TypeAlias, aliasOf],
]);
const itemsOf = ({ children = [] }) => children.filter((item) => !item.isReference());
for (const item of modules.flatMap(itemsOf)) if (exported.has(item)) placed.set(item, item.parent);
const texts = new Map();
// The iteration includes the types that are mentioned during it.
for (const item of placed.keys()) {
  const render = renderers.get(item.kind);
  if (render === undefined) throw new Error(`add a renderer for the kind of ${item.name}`);
  const note = exported.has(item) ? [] : ['This name is not exported.'];
  texts.set(item, [`### ${item.name}`, ...render(item), ...note]);
}

/** Functions come first, then `Kv`, the other classes, and the types. */
const rank = ({ kind, name }) => [...renderers.keys()].indexOf(kind) - (name === 'Kv' ? 0.5 : 0);

function sectionOf(module) {
  return [...texts.keys()]
    .filter((item) => moduleOf(item) === module)
    .toSorted((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name, 'en'))
    .flatMap((item) => texts.get(item))
    .flatMap((part) => (typeof part === 'function' ? part() : part))
    .join('\n\n');
}

const sections = Object.fromEntries(
  entries.map(([path], at) => [path.replace('.', 'kvorum'), sectionOf(modules[at])]),
);
process.stdout.write(JSON.stringify({ sections, undescribed: [...undescribed] }));
