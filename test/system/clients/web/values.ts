/** Every kind of value, and a description of values that is the same in all runtimes. */

export function sampleValues(u64: (value: bigint) => unknown): Record<string, unknown> {
  const cycle: Record<string, unknown> = { shared: [] };
  Object.assign(cycle, { cycle, again: cycle['shared'] });
  const { buffer } = Uint8Array.from({ length: 32 }, (_, at) => at);
  const integers = [
    Int8Array,
    Uint8Array,
    Uint8ClampedArray,
    Int16Array,
    Uint16Array,
    Int32Array,
    Uint32Array,
  ];
  const views = [...integers, Float32Array, Float64Array, BigInt64Array, BigUint64Array, DataView];
  return {
    undefined,
    null: null,
    booleans: [true, false],
    numbers: [0, -0, -1, 2 ** 31, 1.5, Number.NaN, -Infinity, Number.MIN_VALUE],
    bigints: [0n, -1n, 2n ** 200n],
    strings: ['', 'é', '\uFEFF日本😀', '\uD800', '\0'],
    object: { b: 1, 7: { c: undefined }, ['__proto__']: 2 },
    sparse: Object.assign([], { 3: 'a', extra: 1 }),
    dates: [new Date(5), new Date(Number.NaN)],
    regExp: /a\/(?<b>.)/gisu,
    map: new Map<unknown, unknown>([[{ a: 1 }, new Set([1n, 'a'])]]),
    boxed: [true, 1.5, 'a', 2n].map((value) => Object(value) as object),
    errors: [new Error('a'), new RangeError('b', { cause: { c: 1 } })],
    bytes: Uint8Array.of(0, 255),
    buffer,
    views: views.map((View) => Reflect.construct(View, [buffer, 8, 2]) as unknown),
    resizable: Reflect.construct(ArrayBuffer, [2, { maxByteLength: 8 }]),
    u64: u64(2n ** 64n - 1n),
    cycle,
  };
}

/** What some runtime could not read, or would lose. */
export function refusedValues(): Record<string, unknown> {
  return {
    function: { a: () => 1 },
    symbol: Symbol('a'),
    promise: Promise.resolve(),
    weakMap: new WeakMap(),
    url: new URL('http://127.0.0.1/'),
    blob: new Blob(['a']),
    headers: new Headers([['a', 'b']]),
    deep: Array.from({ length: 600 }).reduce((inner) => [inner], 0),
  };
}

/** Includes properties that are not enumerable, and which objects are shared. */
export function show(value: unknown, ids = new Map<unknown, number>()): string {
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'function') return 'function';
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value !== 'object' || value === null)
    return Object.is(value, -0) ? '-0' : String(value);
  if (ids.has(value)) return `#${ids.get(value)}`;
  ids.set(value, ids.size);
  const type = Object.prototype.toString.call(value).slice(8, -1);
  return `${type}(${partsOf(value)
    .map((part) => show(part, ids))
    .join()})`;
}

function partsOf(value: object): unknown[] {
  const fields = (names: string[]) =>
    names.flatMap((name): unknown[] => [name, Reflect.get(value, name)]);
  if (value instanceof Error) return fields(['name', 'message', 'cause']);
  if (value instanceof Map || value instanceof Set) return [...(value as Set<unknown>)];
  if (value instanceof RegExp) return [String(value)];
  if (value instanceof ArrayBuffer) return [...new Uint8Array(value), ...fields(['maxByteLength'])];
  if (ArrayBuffer.isView(value))
    return [...new Uint8Array(value.buffer, value.byteOffset, value.byteLength)];
  return value.valueOf() === value ? fields(Object.getOwnPropertyNames(value)) : [value.valueOf()];
}
