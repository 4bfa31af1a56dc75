/**
 * A stand-in is an object of one of Deno's own classes whose calls go to an object of ours. It has Deno's prototype and
 * nothing else, so `instanceof`, `constructor`, inspection and patches of the prototype all work as they do in Deno.
 */

/** Returns a stand-in for `target`, which must have every member of Deno's class. */
export type ToStandIn = (target: object) => object;

type Member = () => unknown;

/** Changes the members of Deno's class so that they forward the calls on a stand-in. Other calls stay Deno's. */
export function standInsFor({ prototype }: { readonly prototype: object }): ToStandIn {
  const targets = new WeakMap<object, object>();

  const forward = (original: Member, call: (target: object, args: unknown[]) => unknown): Member =>
    new Proxy(original, {
      apply(_, self: object, args): unknown {
        const target = targets.get(self);
        if (target === undefined) return Reflect.apply(original, self, args);
        const result = call(target, args);
        return result === target ? self : result;
      },
    });

  for (const name of Reflect.ownKeys(prototype)) {
    if (name === 'constructor') continue;
    const { get, value }: { get?: Member; value?: Member } =
      Object.getOwnPropertyDescriptor(prototype, name) ?? {};
    const read = (target: object): Member => Reflect.get(target, name);
    const call = (target: object, args: unknown[]): unknown =>
      Reflect.apply(read(target), target, args);
    if (get !== undefined) Object.defineProperty(prototype, name, { get: forward(get, read) });
    if (value !== undefined)
      Object.defineProperty(prototype, name, { value: forward(value, call) });
  }

  return (target) => {
    const standIn = { __proto__: prototype };
    targets.set(standIn, target);
    return standIn;
  };
}
