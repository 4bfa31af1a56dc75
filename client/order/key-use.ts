/** What a call does with each of its keys, and which calls need no order among themselves. */
import { hasTarget, mutationTraits, type KindWith, type Mutation } from '../../api/model/index.ts';
import { compareBytes, concatBytes, fingerprintOf } from '../../base/byte-arrays.ts';
import { isBytes } from '../../base/realms.ts';
import type { AtomicWrite, ClientCheck } from '../core/codec/kv-codec.ts';

export type KeyUse = {
  /** Empty for a read. Undefined if the call needs the key to itself, whatever it does. */
  readonly mutations?: readonly Mutation[];
  /** All checks of a commit that both checks and writes the key. */
  readonly checks?: readonly ClientCheck[];
};

/** A key, or with `setVersionstampedKey` the keys that a commit may append to it. */
export type Target = { readonly kind: 'set' | 'setVersionstampedKey'; readonly key: Uint8Array };

const targetKinds = { key: 'set', newKey: 'setVersionstampedKey' } as const;

export const reading: KeyUse = { mutations: [] };
export const exclusive: KeyUse = {};

/** Above every encoded key. */
const messagePrefix = /* @__PURE__ */ Uint8Array.of(0xff, 0xff);

/** A key's fingerprint has 30 bits. */
export function fingerprintOfTarget({ kind, key }: Target): number {
  return kind === 'set' ? fingerprintOf(key) : 2 ** 30 + fingerprintOf(key);
}

/**
 * Returns the uses of a commit, without its range deletions. The first `readCount` checks are a transaction's reads. It has
 * read those keys in order, and fails if they change, so they need no place.
 */
export function usesOf(
  { checks, mutations, enqueues = [] }: AtomicWrite,
  readCount: number,
): Iterable<readonly [Target, KeyUse]> {
  const [[only], [check]] = [mutations, checks];
  // Most commits have one key.
  if (only && mutations.length === 1 && enqueues.length === 0 && !hasTarget(only, 'range')) {
    if (check === undefined) return [[targetOf(only), { mutations }]];
    const isRead = readCount >= checks.length && compareBytes(check.key, only.key) === 0;
    if (isRead && hasTarget(only, 'key')) return [];
  }
  const uses = new Map<number, [Target, { mutations: Mutation[]; checks?: typeof checks }]>();
  const exclusives: [Target, KeyUse][] = [];
  const useOf = (target: Target): { mutations: Mutation[]; checks?: typeof checks } => {
    const fingerprint = fingerprintOfTarget(target);
    const known = uses.get(fingerprint);
    if (known === undefined) {
      const use = { mutations: [] };
      uses.set(fingerprint, [target, use]);
      return use;
    }
    if (compareBytes(known[0].key, target.key) !== 0) exclusives.push([target, exclusive]);
    return known[1];
  };
  for (const mutation of mutations)
    if (!hasTarget(mutation, 'range')) useOf(targetOf(mutation)).mutations.push(mutation);
  for (const [position, { key }] of checks.entries()) {
    if (key.length === 0) continue;
    if (position < readCount) {
      const fingerprint = fingerprintOf(key);
      const written = uses.get(fingerprint)?.[0].key;
      if (written && compareBytes(written, key) === 0) uses.delete(fingerprint);
      continue;
    }
    const use = useOf({ kind: 'set', key });
    if (isWrite(use)) use.checks = checks;
  }
  for (const { topic, orderingKey } of enqueues) {
    if (orderingKey === undefined) continue;
    const key = concatBytes([messagePrefix, new TextEncoder().encode(`${topic}\0${orderingKey}`)]);
    exclusives.push([{ kind: 'set', key }, exclusive]);
  }
  return exclusives.length === 0 ? uses.values() : [...exclusives, ...uses.values()];
}

function targetOf({
  kind,
  key,
}: Mutation & { kind: KindWith<{ target: 'key' | 'newKey' }> }): Target {
  return { kind: targetKinds[mutationTraits[kind].target], key };
}

export function isWrite({ mutations }: KeyUse): boolean {
  return mutations?.length !== 0;
}

/**
 * Returns true if the key ends the same in either order, and each commit has the same outcome: for reads, sums, and equal
 * overwrites. Of commits with equal checks at most one changes the key, so those after the first need no order either.
 */
export function needNoOrder(a: KeyUse, b: KeyUse): boolean {
  if (a.checks ?? b.checks) return isEqual(a.checks, b.checks);
  if (a.mutations === undefined || b.mutations === undefined) return false;
  const [first] = a.mutations;
  if (first === undefined || b.mutations.length === 0)
    return a.mutations.length === b.mutations.length;
  const isSum = (each: Mutation): boolean => commutes(first, each);
  if (a.mutations.every(isSum) && b.mutations.every(isSum)) return true;
  return a.mutations.every(overwrites) && isEqual(a.mutations, b.mutations);
}

/** Equal mutations that read the old value can have different outcomes: the first takes the last seat, and the second fails. */
function overwrites({ kind }: Mutation): boolean {
  const { target, readsOld } = mutationTraits[kind];
  return target === 'key' && !readsOld;
}

function commutes(a: Mutation, b: Mutation): boolean {
  // Only the first increment of a key sets its expiry.
  return a.kind === b.kind && mutationTraits[a.kind].commutes && isEqual(expiryOf(a), expiryOf(b));
}

function expiryOf(mutation: Mutation): unknown {
  return 'expiry' in mutation ? mutation.expiry : undefined;
}

/** Compares plain data. */
function isEqual(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || !a || !b) return a === b;
  if (isBytes(a)) return isBytes(b) && compareBytes(a, b) === 0;
  // The names of an array's items are slow to make, and a load compares hundreds of keys in each commit.
  if (Array.isArray(a))
    return Array.isArray(b) && a.length === b.length && a.every((item, at) => isEqual(item, b[at]));
  const names = Object.keys(a);
  return (
    names.every((name) => isEqual(Reflect.get(a, name), Reflect.get(b, name))) &&
    names.length === Object.keys(b).length
  );
}
