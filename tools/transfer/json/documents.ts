/** Reads JSON documents that have no keys. They are plain JSON, except for the objects in wrappers.ts. */
import { JsonError, outlineOf, parsePlain, type JsonNode } from '../../../api/tagged-json/index.ts';
import type { KeyTemplate } from '../documents/key-template.ts';
import { contentOf, type Layout } from '../documents/layout.ts';
import { convert, readTagged, type FieldType } from '../documents/types.ts';
import { invalidSource } from '../errors.ts';
import { shorten, type Entry, type Pages } from '../item.ts';
import { fromBase64, isFields } from '../ndjson/typed-reader.ts';
import { adviseOnRecords, bulkFileAdvice, isBulkRecord } from './advice.ts';
import { hasBareNaN, parseRecord, readEach, type JsonRecord } from './record.ts';
import { fitsNumber, unwrap, wrappedName, wrapperSign } from './wrappers.ts';

/** Stands for the name of a document in an object of documents. */
const idField = '$id';
/** Each level of a document would copy a longer path. */
const pathCharactersMax = 1024;

export async function* readDocuments(
  pages: Pages<JsonRecord>,
  template: KeyTemplate,
  layout: Layout,
): Pages {
  const reader = new DocumentReader(template, layout);
  for await (const records of pages) yield readEach(records, (record) => reader.read(record));
  reader.end();
}

class DocumentReader {
  readonly #template: KeyTemplate;
  readonly #layout: Layout;
  /** The fields that no document has had so far, with the option that names each. */
  readonly #unseen: Map<string, string>;
  /** The paths of wrappers that stay objects, because the user has given a type to a field inside. */
  readonly #kept: ReadonlySet<string>;
  readonly #noted = new Set<string>();
  #count = 0;
  #first: unknown;

  constructor(template: KeyTemplate, layout: Layout) {
    const { types, expiryField } = layout;
    this.#template = template;
    this.#layout = layout;
    this.#unseen = new Map(types.keys().map((name) => [name, '--type']));
    if (expiryField !== undefined) this.#unseen.set(expiryField, '--expiry-field');
    this.#kept = new Set(
      types
        .keys()
        .map((name) => name.replace(wrappedName, ''))
        .filter((name) => !types.has(name)),
    );
  }

  read({ text, line, id }: JsonRecord): Entry {
    const document = this.#parse(text, id !== undefined);
    if (++this.#count === 1) this.#first = document;
    const fieldOf = (name: string): unknown => {
      const value = name === idField && id !== undefined ? this.#id(id) : fieldAt(document, name);
      // Ids such as {_id.$oid} are read as they are written. Another document may have a plain id there.
      const found =
        value === undefined && wrappedName.test(name)
          ? (fieldAt(JSON.parse(text), name) ?? fieldAt(document, name.replace(wrappedName, '')))
          : value;
      if (found !== undefined) this.#unseen.delete(name);
      return found;
    };
    const key = this.#template.keyOf((name) => fieldOf(name) ?? requireField(document, name, id));
    if (isFields(document) && isBulkRecord(document)) this.#readBulkRecord(document);
    const { value, expireAtMs } = contentOf(document, fieldOf, this.#layout);
    return { kind: 'entry', key, value, expireAtMs, line };
  }

  end(): void {
    const [[name, flag] = []] = this.#unseen;
    if (name !== undefined && this.#count > 0)
      throw invalidSource(`no document has the field "${name}", which is named in ${flag}`);
    if (this.#count > 1 || !isFields(this.#first) || this.#layout.records !== undefined) return;
    const advice = adviseOnRecords(this.#first, this.#template.fields[0]);
    if (advice !== '') this.#layout.notes.add(`the file was read as one document${advice}`);
  }

  #parse(text: string, mayBeScalar: boolean): unknown {
    const isPlain = this.#layout.types.size === 0 && !wrapperSign.test(text);
    let document = isPlain ? parsePlain(text, outlineOf(text).fields) : undefined;
    try {
      if (document === undefined) {
        const root = parseRecord(text);
        document = root.descend(() => this.#value(root, ''));
      }
    } catch (error) {
      // The parser would advise a tag, which a document does not have.
      if (!hasBareNaN(text, error)) throw error;
      throw new RangeError(
        'JSON has no NaN or Infinity; write null, or put the word in quotes and give its field the type number in --type',
        { cause: error },
      );
    }
    if (mayBeScalar || isFields(document)) return document;
    throw new RangeError(`expected an object in { }, but found ${shorten(text)}`);
  }

  #id(id: string): unknown {
    try {
      return convert(id, this.#layout.types.get(idField) ?? 'text');
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      throw new RangeError(`the id "${shorten(id)}" ${error.message}`, { cause: error });
    }
  }

  /** The items of an array have the path of the array. Returns undefined for a field that is left out. */
  #value(node: JsonNode, path: string): unknown {
    const { types, timeZone, valueField } = this.#layout;
    const type = types.get(path);
    if (type !== undefined) this.#unseen.delete(path);
    if (node.type === 'null') return null;
    // Stores of text hold each value as JSON in a string.
    const isEncoded = path === valueField && node.type === 'string';
    if (type === 'json' && !isEncoded) return readTagged(node);
    if (node.type === 'array')
      return Array.from(node.items(), (item) => this.#value(item, path) ?? null);
    if (node.type === 'object') return this.#object(node, path, type);
    if (type !== undefined) {
      if (type !== 'text' && node.text.trim() === '') return undefined;
      if (isEncoded && type === 'json') return readEncoded(node);
      return node.parse((text) => convert(text, type, timeZone));
    }
    // Even if a number can hold it exactly, a program would print other digits.
    if (/^-?\d{16,}$/.test(node.source) && String(Number(node.source)) !== node.source) {
      throw node.invalid(
        `has too many digits for a number; put ${shorten(path)}=bigint or ${shorten(path)}=text in --type`,
      );
    }
    return node.scalar();
  }

  #object(node: JsonNode, path: string, type: FieldType | undefined): unknown {
    const fields = node.fields();
    const isTime = type === 'date' || path === this.#layout.expiryField;
    const content = this.#kept.has(path) ? undefined : this.#unwrap(node, fields, path, isTime);
    if (content instanceof Uint8Array) {
      if (type === undefined) return content;
      if (type === 'text') return Buffer.from(content).toString('base64');
    } else if (content !== undefined) {
      const field = shorten(path);
      if (type === undefined && content.isDecimal === true && !fitsNumber(content.text))
        throw node.invalid(`has too many digits for a number; put ${field}=text in --type`);
      if (type === undefined && content.type === 'bigint') {
        const advice = `to make all of them bigints, put ${field}=bigint in --type`;
        this.#noteOnce('bigint', `"${field}" has integers that only a bigint can hold; ${advice}`);
      }
      return node.parse(() => convert(content.text, type ?? content.type));
    }
    if (type !== undefined) throw node.invalid(`is an object, which cannot have the type ${type}`);
    const values = Array.from(fields, ([name, child]) => {
      const inner = path === '' ? name : `${path}.${name}`;
      return [name, this.#value(child, inner.slice(0, pathCharactersMax)), child] as const;
    });
    // Only tagged JSON can hold `undefined`.
    const kept = values.filter(
      ([, value, child]) => value !== undefined || child.type !== 'string',
    );
    return Object.fromEntries(kept.map(([name, value]) => [name, value]));
  }

  #unwrap(
    node: JsonNode,
    fields: ReadonlyMap<string, JsonNode>,
    path: string,
    isTime: boolean,
  ): ReturnType<typeof unwrap> {
    try {
      return unwrap(fields, isTime, this.#layout.timeZone);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      if (isTime) throw node.invalid(error.message);
      const { problem } = node.invalid(error.message);
      this.#noteOnce('object', `"${shorten(path)}" stays an object, because ${problem}`);
      return undefined;
    }
  }

  /** Decodes the value in place, and names what an entry would lose without a word. */
  #readBulkRecord(record: Record<string, unknown>): void {
    const { valueField, expiryField, notes } = this.#layout;
    if ('expiration' in record && expiryField === undefined)
      notes.add(`no entry gets an expiry from its record; ${bulkFileAdvice}`);
    if ('expiration_ttl' in record)
      notes.add('"expiration_ttl" is a duration, and gives no entry an expiry; --expire does');
    if (valueField !== 'value') return;
    if ('metadata' in record) notes.add('"metadata" was left out, because it is not in the value');
    if (record['base64'] === true) record['value'] = new Uint8Array(fromBase64(record['value']));
  }

  /** A note for each path would have no bound. */
  #noteOnce(kind: string, note: string): void {
    if (!this.#noted.has(kind)) this.#layout.notes.add(note);
    this.#noted.add(kind);
  }
}

/** An error would otherwise have its position within the string. */
function readEncoded(node: JsonNode): unknown {
  try {
    return node.parse((text) => convert(text, 'json'));
  } catch (error) {
    throw error instanceof JsonError ? node.invalid(`is invalid: ${error.problem}`) : error;
  }
}

/** Throws unless the field is there, and is null. */
function requireField(document: unknown, path: string, id: string | undefined): null {
  if (fieldAt(document, path) === null) return null;
  const fields = isFields(document) ? document : {};
  const names = shorten(Object.keys(fields).join(', ')) || 'none';
  let advice = adviseOnRecords(fields, path);
  if (id !== undefined) advice = `; {${idField}} in --key stands for its id, "${shorten(id)}"`;
  else if (path === idField && advice === '')
    advice = '; for an object of values by id, name . in --records';
  throw new RangeError(
    `the key is missing, because the document has no field "${path}"; it has ${names}${advice}`,
  );
}

/** A name with dots is that of a field, or else a path. */
function fieldAt(document: unknown, path: string): unknown {
  const value = childOf(document, path);
  return value === undefined ? path.split('.').reduce(childOf, document) : value;
}

function childOf(value: unknown, name: string): unknown {
  return isFields(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}
