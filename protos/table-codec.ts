/**
 * A codec that interprets a table of fields. It is far smaller and somewhat slower than the generated code, so the web
 * client uses it. Its messages are those of codec.ts, except that a oneof has no property of its own.
 */
import { concatBytes, decodeUtf8, encodeUtf8 } from '../base/byte-arrays.ts';

/** A scalar's type is its default. `0` stands for the 64-bit integers and enums, and `32` for `uint32`. */
type Field = readonly [
  number: number,
  type: TableCodec | 0 | 32 | false | '' | Uint8Array,
  label?: typeof optional | typeof repeated,
];
type Message = Record<string, unknown>;
export type TableCodec = {
  readonly encode: (message: object) => { finish(): Uint8Array };
  readonly decode: (bytes: Uint8Array) => Message;
};

const optional = 1;
const repeated = 2;

export const noBytes = new Uint8Array();

function varint(value: number): Uint8Array {
  const bytes = [];
  let rest = BigInt.asUintN(64, BigInt(Number.isFinite(value) ? Math.trunc(value) : 0));
  for (; rest > 127; rest >>= 7n) bytes.push(Number(rest & 127n) | 128);
  return Uint8Array.of(...bytes, Number(rest));
}

/** A number, or the contents of a length-delimited field. */
function wireValueOf(type: Field[1], value: unknown): number | Uint8Array {
  if (type === '') return encodeUtf8(String(value));
  if (value instanceof Uint8Array) return value;
  if (isCodec(type)) return type.encode(new Object(value)).finish();
  return type ? Number(value) >>> 0 : Number(value);
}

function isCodec(type: Field[1]): type is TableCodec {
  return typeof type === 'object' && type !== noBytes;
}

/** The most common fields have short forms: `n` for bytes, and `[n]` for an integer. */
export function tableCodec(
  table: Readonly<Record<string, Field | readonly [number] | number>>,
): TableCodec {
  const fields = Object.entries(table).map(([name, row]) => {
    const [number, type = 0, label] = typeof row === 'number' ? ([row, noBytes] as const) : row;
    return [name, type, number, label] as const;
  });
  return {
    encode(message) {
      const parts: Uint8Array[] = [];
      for (const [name, type, number] of fields) {
        // Lists are not packed, which every decoder accepts.
        for (const item of [Reflect.get(message, name) ?? []].flat()) {
          const value = wireValueOf(type, item);
          if (typeof value === 'number') parts.push(varint(number * 8), varint(value));
          else parts.push(varint(number * 8 + 2), varint(value.length), value);
        }
      }
      return { finish: () => concatBytes(parts) };
    },
    decode(bytes) {
      const message: Message = {};
      let at = 0;
      const readVarint = (): number => {
        let value = 0n;
        for (let shift = 0n, byte = 128; byte > 127; shift += 7n) {
          byte = bytes[at++] ?? 0;
          value = BigInt.asIntN(64, value | (BigInt(byte & 127) << (shift & 63n)));
        }
        return Number(value);
      };
      for (const [name, type, , label] of fields) {
        message[name] =
          label === repeated ? [] : label || isCodec(type) ? undefined : type === 32 ? 0 : type;
      }
      while (at < bytes.length) {
        const tag = readVarint();
        const wireType = tag & 7;
        const [name, type = noBytes] = fields.find((field) => field[2] === tag >>> 3) ?? [''];
        const add = (value: unknown): void => {
          const list = message[name];
          if (Array.isArray(list)) list.push(value);
          else if (name) message[name] = type === false ? Boolean(value) : value;
        };
        if (!wireType) add(readVarint());
        const end = (wireType === 2 ? readVarint() : wireType === 1 ? 8 : wireType && 4) + at;
        if (end < at || end > bytes.length) throw new RangeError('the response is malformed');
        const contents = bytes.subarray(at, end);
        // oxlint-disable-next-line no-unmodified-loop-condition -- `readVarint` advances
        if (typeof type === 'number') while (end > at) add(readVarint());
        else if (wireType)
          add(isCodec(type) ? type.decode(contents) : type ? contents : decodeUtf8(contents));
        at = end;
      }
      return message;
    },
  };
}
