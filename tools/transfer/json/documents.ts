/** Reads JSON objects that have no keys. They are plain JSON: a field such as `$date` is an ordinary one. */
import { serialize } from '../../../api/values/index.ts';
import { JsonError, outlineOf, parseJson, parsePlain } from '../../../api/tagged-json/index.ts';
import type { JsonNode } from '../../../api/tagged-json/index.ts';
import type { KeyTemplate } from '../documents/key-template.ts';
import { convert, readTagged, type Types } from '../documents/types.ts';
import { invalidSource } from '../errors.ts';
import { shorten, type Entry, type Pages } from '../item.ts';
import { isFields, type Fields } from '../ndjson/typed-reader.ts';
import { located, splitJson, type JsonRecord } from './splitter.ts';

export async function* readDocuments(
  chunks: AsyncIterable<string>,
  template: KeyTemplate,
  types: Types,
): Pages {
  const reader = new DocumentReader(types);
  let count = 0;
  const read = ({ text, line }: JsonRecord): Entry => {
    count += 1;
    const document = reader.read(text);
    const key = template.keyOf((name) => requireField(document, name));
    const value = { encoding: 'v8', bytes: serialize(document) } as const;
    return { kind: 'entry', key, value, expireAtMs: undefined, line };
  };
  for await (const records of splitJson(chunks, false))
    yield records.map((record) => located(record, () => read(record)));
  const [unused] = reader.unusedTypes;
  if (unused !== undefined && count > 0)
    throw invalidSource(`no document has the field "${unused}", which is named in --type`);
}

function requireField(document: Fields, path: string): unknown {
  const value = fieldAt(document, [path]) ?? fieldAt(document, path.split('.'));
  if (value !== undefined || Object.hasOwn(document, path)) return value;
  const names = shorten(Object.keys(document).join(', '));
  throw new RangeError(
    `the key is missing, because the document has no field "${path}"; it has ${names || 'none'}`,
  );
}

function fieldAt(document: unknown, names: readonly string[]): unknown {
  return names.reduce(
    (value, name) => (isFields(value) && Object.hasOwn(value, name) ? value[name] : undefined),
    document,
  );
}

function parseDocument(text: string): JsonNode {
  try {
    return parseJson(text);
  } catch (error) {
    // Python writes these. The parser would advise a tag, which a document does not have.
    if (!(error instanceof JsonError) || !/[:,[]\s*-?(?:NaN|Infinity)\s*[,}\]]/.test(text))
      throw error;
    throw new RangeError(
      'JSON has no NaN or Infinity; write null, or put the word in quotes and give its field the type number in --type',
      { cause: error },
    );
  }
}

class DocumentReader {
  readonly unusedTypes: Set<string>;
  readonly #types: Types;

  constructor(types: Types) {
    this.#types = types;
    this.unusedTypes = new Set(types.keys());
  }

  read(text: string): Fields {
    const plain = this.#types.size === 0 ? parsePlain(text, outlineOf(text).fields) : undefined;
    if (isFields(plain)) return plain;
    const root = parseDocument(text);
    return root.descend(() => this.#fields(root, ''));
  }

  #fields(node: JsonNode, prefix: string): Fields {
    return Object.fromEntries(
      Array.from(node.fields(), ([name, child]) => [name, this.#value(child, prefix + name)]),
    );
  }

  /** The items of an array have the path of the array. */
  #value(node: JsonNode, path: string): unknown {
    const type = this.#types.get(path);
    this.unusedTypes.delete(path);
    if (node.type === 'null') return null;
    if (type === 'json') return readTagged(node);
    if (node.type === 'array') return Array.from(node.items(), (item) => this.#value(item, path));
    if (node.type === 'object') {
      if (type === undefined) return this.#fields(node, `${path}.`);
      throw node.invalid(`is an object, which cannot have the type ${type}`);
    }
    if (type !== undefined) return node.parse((text) => convert(text, type));
    // Even if a number can hold it exactly, a program would print other digits.
    if (/^-?\d{16,}$/.test(node.source) && String(Number(node.source)) !== node.source) {
      throw node.invalid(
        `has too many digits for a number; put ${shorten(path)}=bigint or ${shorten(path)}=text in --type`,
      );
    }
    return node.scalar();
  }
}
