/** Compares the indexes and schedules. */
import { encodeKey, isSameIndex } from '../../../api/model/index.ts';
import type { IndexInfo } from '../../../client/core/index.ts';
import type { Database } from '../database.ts';
import { definitionToJson, toIndexDefinition, toScheduleDefinition } from '../definitions.ts';
import { invalidSource } from '../errors.ts';
import { isAtOrUnder, listIndexes, overlaps } from '../indexes.ts';
import { shorten, type Definition, type Entry } from '../item.ts';
import type { Findings } from './findings.ts';
import { canonicalOf } from './values.ts';

/** Far more than a database can have. */
const definitionsMax = 1000;

export class Definitions {
  readonly #database: Database;
  readonly #prefix: Uint8Array;
  readonly #findings: Findings;
  readonly #indexes: readonly IndexInfo[];
  /** The source's, by `labelOf`. */
  readonly #wanted = new Map<string, Definition>();
  /** The indexes of both sides: the first part of their keys, by label. */
  readonly #names = new Map<string, { readonly key: Uint8Array; readonly isInTarget: boolean }>();

  private constructor(
    database: Database,
    prefix: Uint8Array,
    findings: Findings,
    indexes: readonly IndexInfo[],
  ) {
    this.#database = database;
    this.#prefix = prefix;
    this.#findings = findings;
    this.#indexes = indexes;
    // A list under an index's name has the index's keys.
    for (const { name } of prefix.length === 0 ? indexes : [])
      this.#names.set(labelOf({ kind: 'index', name }), {
        key: encodeKey([name]),
        isInTarget: true,
      });
  }

  static async open(
    database: Database,
    prefix: Uint8Array,
    findings: Findings,
  ): Promise<Definitions> {
    return new Definitions(database, prefix, findings, await listIndexes(database.kv));
  }

  add(definition: Definition): void {
    const label = labelOf(definition);
    const before = this.#wanted.get(label);
    if (before && !isSame(before, definition))
      throw invalidSource(`it has two definitions of ${label}`);
    if (this.#wanted.set(label, definition).size > definitionsMax)
      throw invalidSource(`it has over ${definitionsMax} indexes and schedules`);
    if (definition.kind === 'index' && !this.#names.has(label))
      this.#names.set(label, { key: encodeKey([definition.name]), isInTarget: false });
  }

  /** No database can have both an index and ordinary keys under its name. Returns false if the database has the index. */
  admits({ key }: Entry): boolean {
    for (const [label, name] of this.#names) {
      if (!isAtOrUnder(name.key, key)) continue;
      if (!name.isInTarget) this.#wanted.delete(label);
      this.#findings.notCompared.add(
        name.isInTarget
          ? `the source's keys under the name of ${label}, which maintains them`
          : `${label}, because the source has ordinary keys under that name`,
      );
      return !name.isInTarget;
    }
    return true;
  }

  async compare(): Promise<void> {
    const findings = this.#findings;
    const indexes = this.#indexes.filter((index) => overlaps(index, this.#prefix));
    const all = [
      ...indexes
        .filter(({ state }) => state === 'ready' || state === 'building')
        .map(toIndexDefinition),
      ...(this.#prefix.length === 0 ? await this.#database.queues.schedules() : []).map(
        toScheduleDefinition,
      ),
    ];
    const targets = new Map(all.map((definition) => [labelOf(definition), definition]));
    for (const [label, wanted] of this.#wanted) {
      const own = targets.get(label);
      targets.delete(label);
      if (own === undefined) findings.add('missing', () => label);
      else if (!isSame(own, wanted)) findings.add('definition', () => label);
      else if (own.kind === 'index' && indexes.some((each) => isBuilding(each, own.name)))
        findings.add('unready', () => label);
    }
    // Most sources cannot have definitions, and a program creates its indexes in the copy.
    if (this.#wanted.size > 0)
      for (const label of targets.keys()) findings.add('extra', () => label);
    else if (targets.size > 0)
      findings.notCompared.add(
        `the database's indexes and schedules, because the source has none: ${targets.size}`,
      );
  }
}

function isBuilding(index: IndexInfo, name: string): boolean {
  return index.name === name && index.state === 'building';
}

function isSame(one: Definition, other: Definition): boolean {
  if (one.kind === 'index') return other.kind === 'index' && isSameIndex(one, other);
  if (other.kind === 'index') return false;
  const [own, wanted] = [one, other].map((each) =>
    definitionToJson({ ...each, payload: canonicalOf({ encoding: 'v8', bytes: each.payload }) }),
  );
  return own === wanted;
}

function labelOf({ kind, name }: Pick<Definition, 'kind' | 'name'>): string {
  return `the ${kind} ${shorten(name)}`;
}
