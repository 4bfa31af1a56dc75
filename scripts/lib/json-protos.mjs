// Derives the JSON form of a gRPC service: the same methods and messages, with keys, values and versionstamps as text.

/** The `bytes` and `Value` fields that become strings, by the form of their text in rpc/codec/json-fields.ts. */
const forms = {
  key: /^(?:key|keys|primary_key|last_key|failed_keys|equals|keys_if_undelivered)$/,
  prefix: /^prefix$/,
  bound: /^(?:start|end)$/,
  value: /^values?$/,
  message: /^payload$/,
  operand: /^sum_(?:min|max)$/,
  versionstamp: /versionstamp$|since$|^released_views$/,
  text: /^(?:idempotency|deduplication)_key$/,
};
/** The `bytes` fields that stay bytes: cursors, ids of messages and deliveries, the chunks of blobs, and import records. */
const opaque = /^(?:cursor|ids?|delivery|deliveries|acknowledge|reject|held|after|data|record)$/;
const notes = { key: 'path', prefix: 'path', bound: 'path', versionstamp: 'hex', text: 'any text' };

/** Returns the schema, and the form of each converted field by its name in JavaScript. Throws for an unclassified field. */
export function jsonSchemaOf(file, source) {
  const fields = {};
  const schema = source
    .replaceAll('\r', '')
    .replaceAll(/^ *\/\/.*\n/gm, '')
    .replace(/^(package \S+)\.v1;/m, '$1.json.v1;')
    // The port serves these two itself. Errors keep the types of kv.proto.
    .replaceAll(/^ *rpc (?:Pipeline|Identify)\(.*\n/gm, '')
    .replaceAll(
      /^\n\w+ (?:(?:Pipeline|Identify|Value)\w*|StatusDetails|DetailAny) \{(?:[^]*?\n)??\}\n/gm,
      '',
    )
    .replaceAll(/(repeated |optional )?\b(bytes|Value) (\w+)( = \d+[^;]*;)/g, (line, ...groups) => {
      const [label, type, name, number] = groups;
      const form = Object.keys(forms).find((each) => forms[each].test(name));
      if (form === undefined) {
        if (type === 'bytes' && opaque.test(name)) return line;
        throw new Error(
          `${file}: the field "${type} ${name}" has no JSON form: add it to "forms" or "opaque" in scripts/lib/json-protos.mjs`,
        );
      }
      fields[name.replaceAll(/_(.)/g, (_, letter) => letter.toUpperCase())] = form;
      return `${label ?? (type === 'Value' ? 'optional ' : '')}string ${name}${number} // ${notes[form] ?? 'JSON'}`;
    });
  return {
    schema: `// ${file} with keys, values and versionstamps as text. That file describes the fields.\n${schema}`,
    fields,
  };
}
