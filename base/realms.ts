/**
 * Recognizes built-in objects where `instanceof` does not. The clients and the embedded database run in other people's
 * programs, whose sandboxes, test runners and polyfills replace globals and pass in objects of another realm.
 */

/** The call must be without `new`: where `Object` is a proxy, `new` ignores the argument and returns `{}`. */
export const toObject: (value: unknown) => object = Object;

/** As in workerd with a compatibility date before 2024-09-26. */
export const lacksWebTags = 'WebSocketPair' in globalThis && !(Symbol.toStringTag in URL.prototype);

export function classOf(value: unknown): string {
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (!lacksWebTags || tag !== 'Object') return tag;
  const Type: unknown = toObject(value).constructor;
  return typeof Type === 'function' && Reflect.get(globalThis, Type.name) === Type
    ? Type.name
    : tag;
}

export function isBytes(value: unknown): value is Uint8Array {
  return (
    value instanceof Uint8Array || (ArrayBuffer.isView(value) && classOf(value) === 'Uint8Array')
  );
}

export function isError(value: unknown): value is Error {
  return value instanceof Error || ['Error', 'DOMException'].includes(classOf(value));
}

/** An async function returns a native promise even where a library has replaced `Promise`. */
export function isPromise<T>(value: T | Promise<T>): value is Promise<T> {
  return (
    typeof value === 'object' &&
    value !== null &&
    'then' in value &&
    typeof value.then === 'function'
  );
}

export function isBlob(value: unknown): value is Blob {
  return value instanceof Blob || ['Blob', 'File'].includes(classOf(value));
}

/** Whether `value` is an instance of the global class `name`, or of that class in another realm. */
export function isGlobalInstance(value: object, name: string): boolean {
  const Type: unknown = Reflect.get(globalThis, name);
  if (typeof Type !== 'function') return false;
  return value instanceof Type || Reflect.get(toObject(value.constructor), 'name') === name;
}

/** For each class, a getter or method that throws for an object that only imitates the class. */
const probes = {
  ArrayBuffer: 'byteLength',
  BigInt: 'valueOf',
  Boolean: 'valueOf',
  Date: 'getTime',
  Map: 'size',
  Number: 'valueOf',
  RegExp: 'source',
  Set: 'size',
  String: 'valueOf',
} as const;

/** Takes a name, because a replacement such as a fake `Date` has a name and a prototype of its own. */
export function isA<Name extends keyof typeof probes>(
  value: unknown,
  name: Name,
): value is (typeof globalThis)[Name]['prototype'] {
  const Type = globalThis[name];
  if (typeof value !== 'object' || !(value instanceof Type || classOf(value) === name))
    return false;
  try {
    const method: unknown = Reflect.get(Type.prototype, probes[name], value);
    if (typeof method === 'function') Reflect.apply(method, value, []);
    return true;
  } catch {
    return false;
  }
}

/** Makes `instanceof` accept the instances of every copy of a class, as when a test mixes `kvorum` and `kvorum-web`. */
export function matchCopies(type: { readonly prototype: object }, name: string): void {
  const brand = Symbol.for(`kvorum.${name}`);
  Object.defineProperty(type.prototype, brand, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: typeof type, value: unknown): boolean {
      if (typeof value !== 'object' || value === null) return false;
      // A subclass inherits this method.
      return this === type
        ? brand in value
        : Object.prototype.isPrototypeOf.call(this.prototype, value);
    },
  });
}
