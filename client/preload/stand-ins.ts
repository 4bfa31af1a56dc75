/**
 * A stand-in is an object of one of Deno's own classes whose calls go to an object of ours. It has Deno's prototype and
 * nothing else, so `instanceof`, `constructor`, inspection and patches of the prototype all work as they do in Deno.
 */

/** Returns a stand-in for `target`. A member that `target` lacks stays Deno's. */
type ToStandIn = <T extends object>(target: T) => T;

/** Changes the members of Deno's class so that they forward the calls on a stand-in. Other calls stay Deno's. */
export function standInsFor({ prototype }: { readonly prototype: object }): ToStandIn {
  const targets = new WeakMap<object, object>();

  for (const name of Reflect.ownKeys(prototype)) {
    const descriptor = Object.getOwnPropertyDescriptor(prototype, name) ?? {};
    const kind = 'get' in descriptor ? 'get' : 'value';
    const original: unknown = descriptor[kind];
    if (name === 'constructor' || typeof original !== 'function') continue;
    const forwarding = new Proxy(original, {
      apply(_, self: object, args): unknown {
        const target = targets.get(self);
        if (target === undefined || !(name in target)) return Reflect.apply(original, self, args);
        const member: unknown = Reflect.get(target, name);
        const result: unknown = typeof member === 'function' ? member.apply(target, args) : member;
        return result === target ? self : result;
      },
    });
    Object.defineProperty(prototype, name, { [kind]: forwarding });
  }

  return <T extends object>(target: T): T => {
    // oxlint-disable-next-line typescript/no-unsafe-assignment -- the prototype forwards to `target`
    const standIn: T = Object.create(prototype);
    targets.set(standIn, target);
    return standIn;
  };
}
