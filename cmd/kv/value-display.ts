/** Formats stored values for a table and for `--output raw`. The JSON formats use tagged JSON as it is. */
import { deserialize } from '../../api/values/index.ts';
import type { Value } from '../../api/model/index.ts';
import { valueToJson } from '../../api/tagged-json/index.ts';

/** Formats a value as one line for a table. */
export function valueToText(value: Value): string {
  if (value.encoding === 'bytes') return `0x${Buffer.from(value.bytes).toString('hex')}`;
  const decoded = decode(value);
  if (typeof decoded !== 'bigint') return escapeControls(JSON.stringify(valueToJson(value)));
  return value.encoding === 'le64' ? `${decoded} (u64)` : `${decoded}n`;
}

/** Formats a value for `--output raw`: bytes and strings verbatim, everything else as JSON. */
export function valueToRaw(value: Value): Uint8Array {
  if (value.encoding === 'bytes') return value.bytes;
  const decoded = decode(value);
  const isVerbatim = typeof decoded === 'string' || typeof decoded === 'bigint';
  return Buffer.from(`${isVerbatim ? decoded : JSON.stringify(valueToJson(value))}\n`);
}

function decode({ encoding, bytes }: Value): unknown {
  if (encoding === 'v8') return deserialize(bytes)?.value;
  return bytes.length === 8 ? Buffer.from(bytes).readBigUInt64LE() : undefined;
}

/** Escapes the control and format characters that JSON leaves as they are and a terminal would interpret. */
export function escapeControls(json: string): string {
  return json.replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, (character) =>
    // JSON escapes each half of a surrogate pair.
    character.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`),
  );
}
