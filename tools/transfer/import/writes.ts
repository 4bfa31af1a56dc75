/** What an import commits for its entries and messages. */
import type { Mutation } from '../../../api/model/index.ts';
import { KvorumCallError, type EnqueueRequest } from '../../../client/core/index.ts';
import type { Unit } from '../blobs.ts';
import { TransferError } from '../errors.ts';
import { findRule, type ExpiryRule } from '../expiry-rules.ts';
import { describe, type Entry, type Message, type Notes, type Pages } from '../item.ts';
import { isAtOrUnder } from '../indexes.ts';

export type Keyed = Exclude<Unit, Message>;

/** A rule that no key is under probably has a typing error. */
export async function* noteUnusedRules(
  pages: Pages,
  rules: readonly ExpiryRule[],
  notes: Notes | undefined,
): Pages {
  let unused = rules;
  for await (const page of pages) {
    unused = unused.filter(
      ({ prefix }) => !page.some((item) => item.kind === 'entry' && isAtOrUnder(prefix, item.key)),
    );
    yield page;
  }
  for (const { prefix } of unused)
    notes?.add(`--expire had no effect for ${describe({ key: prefix })}: no entry is under it`);
}

/** Returns a mutation for the entry, and for each part of an inline blob. `upload` is the id of an uploaded blob. */
export function mutationsOf(
  unit: Keyed,
  { upload, rules, nowMs }: { upload: number; rules: readonly ExpiryRule[]; nowMs: number },
): Mutation[] {
  const lifetimeMs = findRule(rules, unit.key)?.ms;
  const expiring = (mutation: Mutation, { expireAtMs }: Pick<Entry, 'expireAtMs'>): Mutation => {
    const ms = expireAtMs ?? (lifetimeMs && nowMs + lifetimeMs);
    return ms === undefined ? mutation : Object.assign(mutation, { expiry: { kind: 'at', ms } });
  };
  const setOf = (entry: Entry): Mutation =>
    expiring({ kind: 'set', key: entry.key, value: entry.value }, entry);
  // With the header first, a node could store a lone blob as uploaded, and the copy would differ from its source.
  if (unit.kind === 'entry') return [...(unit.parts ?? []), unit].map(setOf);
  return [expiring({ kind: 'setBlob', key: unit.key, blob: upload, bytes: unit.blobBytes }, unit)];
}

/** At least what the mutations add to a commit, their checks included. */
export function bytesOfMutations(mutations: readonly Mutation[]): number {
  return mutations.reduce(
    (sum, each) => sum + 2 * each.key.length + ('value' in each ? each.value.bytes.length : 0),
    0,
  );
}

export function toEnqueue(message: Message): EnqueueRequest {
  return { delayMs: 0, deadlineMs: message.dueMs, deduplicationKey: new Uint8Array(), ...message };
}

/** True if an index has refused the commit: for a value, or for too many index entries. */
export function isRefusedByIndex(error: unknown): error is KvorumCallError {
  return (
    error instanceof KvorumCallError &&
    error.outcome === 'not-applied' &&
    ['UNIQUE_VIOLATION', 'MUTATION_REJECTED'].includes(error.code)
  );
}

export function refused(unit: Parameters<typeof describe>[0], reason: string): TransferError {
  return new TransferError(
    'ENTRY_REFUSED',
    `${describe(unit)} cannot be imported: ${reason.replace(/\.$/, '')}`,
  );
}
