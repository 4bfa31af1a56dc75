/** A model of indexes: it derives their entries from the users, and shares no code with the nodes. */
import { toObject } from '../../../base/realms.ts';
import type { CheckResult } from '../record.ts';
import { formatCount, summarize } from './format.ts';

export type Row = {
  readonly key: readonly unknown[];
  readonly value: unknown;
  readonly versionstamp: string;
};

export type ModelIndex = {
  readonly name: string;
  readonly fields: readonly string[];
  readonly unique: boolean;
  readonly where?: Readonly<Record<string, string | null>>;
};

export type IndexFacts = {
  reads: number;
  duplicates: number;
  builds: number;
  readonly violations: string[];
};

export function fieldOf(value: unknown, name: string): unknown {
  return Reflect.get(toObject(value), name);
}

/** The workload's fields are strings of one length and its ids have four digits, so these lines sort as keys do. */
function lineOf({ key, value, versionstamp }: Row): string {
  return `${key.join('/')} = ${JSON.stringify(value)} at ${versionstamp}`;
}

function derive({ name, fields, unique, where = {} }: ModelIndex, user: Row): readonly Row[] {
  for (const [field, wanted] of Object.entries(where))
    if ((fieldOf(user.value, field) ?? null) !== wanted) return [];
  let keys: readonly (readonly unknown[])[] = [[name]];
  for (const field of fields) {
    const parts = new Set([fieldOf(user.value, field.replace('[]', '')) ?? []].flat());
    keys = keys.flatMap((key) => [...parts].map((part) => [...key, part]));
  }
  return keys.map((key) => ({ ...user, key: unique ? key : [...key, ...user.key.slice(1)] }));
}

/** Compares a list of a whole index with the users of the same state. */
export function findIndexDifference(
  index: ModelIndex,
  listed: readonly Row[],
  users: readonly Row[],
): string | undefined {
  const expected = users.flatMap((user) => derive(index, user).map(lineOf)).toSorted();
  const found = listed.map(lineOf);
  for (let at = 0; at < Math.max(expected.length, found.length); at += 1) {
    if (found[at] !== expected[at])
      return `it has ${found[at] ?? 'no more'}, where the entries give ${expected[at] ?? 'no more'}`;
  }
  return undefined;
}

export function findTwoOwners(index: ModelIndex, users: readonly Row[]): string | undefined {
  const keys = users.flatMap((user) => derive(index, user).map(({ key }) => key.join('/')));
  const repeated = keys.find((key, at) => keys.indexOf(key) < at);
  return repeated === undefined ? undefined : `${repeated} has two owners`;
}

export function checkIndexes({ reads, duplicates, builds, violations }: IndexFacts): CheckResult {
  const name = 'indexes';
  if (violations.length > 0) return { name, passed: false, text: summarize(violations) };
  const text = `${formatCount(reads)} reads equal the model, also after ${formatCount(builds)} builds; ${formatCount(duplicates)} duplicates were refused, and no unique value had two owners`;
  return { name, passed: reads > 0 && builds > 0, text };
}
