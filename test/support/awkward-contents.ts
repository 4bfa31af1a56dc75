/** Values whose contents a serializer easily loses or exceeds. Deno and Bun load this file too. */
import { Buffer } from 'node:buffer';

type ViewType = {
  readonly BYTES_PER_ELEMENT?: number;
  new (buffer: ArrayBuffer, offset: number, length: number): ArrayBufferView;
};

/** Each view has the text "0123456789abcdef". The rest of its buffer repeats "secret". */
export function viewsAmidSecrets(types: readonly ViewType[]): ArrayBufferView[] {
  return [32, 100_000].flatMap((size) => {
    const { buffer } = new Uint8Array(Buffer.alloc(size, 'secret'));
    const bytes = Buffer.from(buffer, 8, 16).fill('0123456789abcdef');
    const views = types.map((View) => new View(buffer, 8, 16 / (View.BYTES_PER_ELEMENT ?? 1)));
    return [bytes, ...views];
  });
}

class Tagged {
  readonly item: object;

  constructor(item: object) {
    this.item = item;
  }

  get [Symbol.toStringTag](): string {
    return 'Tagged';
  }
}

/** Every way in which a value can hold an object. */
export const places: readonly ((item: object) => object)[] = [
  (item) => item,
  (item) => ({ list: [1, { item }], bytes: Buffer.from('a') }),
  (item) => Object.assign([], { item }),
  (item) => new Map([[item, 1]]),
  (item) => new Map([[1, new Set([item])]]),
  (item) => new Error('failed', { cause: item }),
  (item) => new Tagged(item),
  (item) => Object.setPrototypeOf({ item }, null) as object,
  (item) => Object.setPrototypeOf({ item }, Error.prototype) as object,
];

/** As in the polyfills of Temporal, whose objects have no fields. */
class PlainDate {
  get [Symbol.toStringTag](): string {
    return 'Temporal.PlainDate';
  }
}

export function lossyValues(): object[] {
  const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => object };
  return [new PlainDate(), rawJSON('1'), new URL('http://127.0.0.1/'), new Blob(['a'])];
}
