/** V8's writer has no hook for replacing a view, so a value with partial views is copied first. See `trimmerOf`. */
import { isA } from '../../base/realms.ts';
import { isPartial, isStoredAsError, trimmerOf, type Trim } from '../../api/values/index.ts';
import { hostObjectBrand, objectsIn } from './lost-contents.ts';

const leaves = ['Date', 'ArrayBuffer', 'RegExp', 'BigInt', 'Boolean', 'Number', 'String'] as const;

/** Returns a deep copy that V8 writes like `value`, but without the bytes around its views. References and cycles are preserved. */
export function withOwnBytes(value: unknown): unknown {
  return new Copier(value).copy(value);
}

class Copier {
  readonly #root: unknown;
  readonly #copies = new Map<object, unknown>();
  /** Takes another walk, which Buffers do not need. */
  #trim: Trim | undefined;

  constructor(root: unknown) {
    this.#root = root;
  }

  copy(value: unknown): unknown {
    if (typeof value !== 'object' || value === null) return value;
    const known = this.#copies.get(value);
    if (known !== undefined) return known;
    if (ArrayBuffer.isView(value)) return this.#remember(value, this.#view(value));
    if (Array.isArray(value)) {
      const target: unknown[] = this.#remember(value, []);
      // Keeps holes.
      target.length = value.length;
      return this.#properties(value, target);
    }
    const instance =
      Object.getPrototypeOf(value) === Object.prototype ? undefined : this.#builtIn(value);
    return instance ?? this.#properties(value, this.#remember(value, {}));
  }

  #view(view: ArrayBufferView): ArrayBufferView {
    if (!isPartial(view)) return view;
    if (Buffer.isBuffer(view)) return new Uint8Array(view);
    return (this.#trim ??= trimmerOf(objectsIn(this.#root)))(view);
  }

  /** Returns undefined for an instance that V8 writes as a plain object. */
  #builtIn(value: object): object | undefined {
    if (hostObjectBrand in value || leaves.some((name) => isA(value, name))) return value;
    if (isA(value, 'Map')) {
      const target = this.#remember(value, new Map<unknown, unknown>());
      for (const [key, item] of value) target.set(this.copy(key), this.copy(item));
      return target;
    }
    if (isA(value, 'Set')) {
      const target = this.#remember(value, new Set<unknown>());
      for (const item of value) target.add(this.copy(item));
      return target;
    }
    if (!isStoredAsError(value)) return undefined;
    const { name, stack } = value;
    const target = this.#remember(value, Object.assign(new Error(), { name, stack }));
    for (const field of ['message', 'cause'] as const) {
      const own = Object.getOwnPropertyDescriptor(value, field);
      if (own !== undefined && 'value' in own) Reflect.set(target, field, this.copy(own.value));
    }
    return target;
  }

  #remember<T>(original: object, target: T): T {
    this.#copies.set(original, target);
    return target;
  }

  /** Copies what V8 serializes: own enumerable string-keyed properties. */
  #properties(source: object, target: object): object {
    for (const [name, item] of Object.entries(source)) {
      // Not by assignment, which would change the prototype for "__proto__".
      Object.defineProperty(target, name, {
        value: this.copy(item),
        enumerable: true,
        configurable: true,
        writable: true,
      });
    }
    return target;
  }
}
