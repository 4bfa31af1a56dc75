/** The parts of the `Deno` global that the client uses. Deno's own types conflict with Node's. */
import { realDeno } from '../../base/runtime.ts';

type Class = { readonly prototype: object };

/** Turns the record that Deno stores for a host object back into that object, by the record's `type`. */
type HostDeserializers = Readonly<Record<string, (record: unknown) => unknown>>;

/** The serializer behind Deno's own KV. */
type DenoSerializer = {
  readonly serialize: (value: unknown, options: { readonly forStorage: true }) => Uint8Array;
  readonly deserialize: (
    bytes: Uint8Array,
    options: { readonly forStorage: true; readonly deserializers: HostDeserializers },
  ) => unknown;
  readonly getCloneableDeserializers: () => HostDeserializers;
};

/** Present only with `--unstable-kv`. */
export type DenoKvApi = {
  readonly openKv: (path?: unknown) => Promise<object>;
  readonly Kv: Class;
  readonly AtomicOperation: Class;
  readonly KvListIterator: Class;
};

export type DenoRuntime = Partial<DenoKvApi> & {
  readonly KvU64?: new (value: bigint) => never;
  readonly version: { readonly deno: string };
  readonly env: { readonly get: (name: string) => string | undefined };
  readonly errors: { readonly BadResource: ErrorConstructor };
  readonly permissions: { readonly querySync: (permission: object) => { readonly state: string } };
  readonly readTextFileSync: (url: URL) => string;
  readonly internal: symbol;
  readonly [internal: symbol]: { readonly core?: Partial<DenoSerializer> } | undefined;
};

/** The method by which Deno's own classes format themselves. */
export const denoInspect = Symbol.for('Deno.privateCustomInspect');
export type Inspect = (value: unknown, options: object) => string;

/** Undefined in any other runtime, even if that has a global `Deno`. */
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the real runtime has these members
export const deno = realDeno as DenoRuntime | undefined;

/** Undefined in Node.js, and in a Deno that hides it: it is not a public API. */
export const denoSerializer = /* @__PURE__ */ findSerializer();

function findSerializer(): DenoSerializer | undefined {
  const { serialize, deserialize, getCloneableDeserializers } = deno?.[deno.internal]?.core ?? {};
  return serialize && deserialize && getCloneableDeserializers
    ? { serialize, deserialize, getCloneableDeserializers }
    : undefined;
}

/** Makes `instanceof` accept our class as Deno's, which is how libraries recognize a database. */
export function inheritFromDeno(
  own: Class,
  name: 'Kv' | 'AtomicOperation' | 'KvListIterator',
): void {
  const theirs = deno?.[name];
  if (theirs !== undefined) Object.setPrototypeOf(own.prototype, theirs.prototype);
}
