/**
 * Finds the violations that versionstamps prove without a search. A history that passes may still be non-linearizable.
 *
 * Versionstamps are the commit order across all keys, so one in a response proves that its commit has happened. Every
 * operation invoked after that response must see that commit and all earlier ones, and must commit above it.
 */
import type { Atomic, Operation, Versionstamp } from './history.ts';
import { completionOf } from './history.ts';
import { canWrite, valueSetBy, observedVersions } from './model.ts';
import type { ObservedVersion } from './model.ts';
import { lowerBound } from '../../../base/lower-bound.ts';
import type { Reason } from './reason.ts';
import { describeKeyState, describeStamp, nameOf } from './reason.ts';

export function* findVersionstampViolations(history: readonly Operation[]): Generator<Reason> {
  const commits = new Map<Versionstamp, Atomic>();
  for (const operation of history) {
    const versionstamp = stampOf(operation);
    if (versionstamp === undefined || operation.kind !== 'atomic') continue;
    const other = commits.get(versionstamp);
    if (other !== undefined) yield duplicateVersionstamp(operation, other, versionstamp);
    commits.set(versionstamp, operation);
  }
  const writes = new WritesByKey(commits);
  const unknownWrites = unknownByKey(history);
  for (const operation of history) {
    const violation = findUnwrittenVersion(operation, commits, unknownWrites);
    if (violation !== undefined) yield violation;
  }
  yield* findOrderViolations(history, writes);
}

/** Finds a version in the response that no operation can have written before the response arrived. */
function findUnwrittenVersion(
  operation: Operation,
  commits: ReadonlyMap<Versionstamp, Atomic>,
  unknownWrites: ReadonlyMap<string, readonly Atomic[]>,
): Reason | undefined {
  for (const version of observedVersions(operation)) {
    const writer = commits.get(version.versionstamp);
    const known = writer === undefined ? undefined : checkAgainstWriter(operation, version, writer);
    if (known !== undefined) return known;
    if (writer !== undefined) continue;
    const candidates = unknownWrites.get(version.key) ?? [];
    const isPossible = candidates.some(
      (atomic) =>
        atomic.invokedAt <= completionOf(operation) && canWrite(atomic, version.key, version.value),
    );
    if (!isPossible) {
      const text = `${nameOf(operation)} saw ${describeVersion(version)}, which no operation can have written`;
      return { kind: 'unwritten', key: version.key, operations: [operation], text };
    }
  }
  return undefined;
}

function checkAgainstWriter(
  operation: Operation,
  version: ObservedVersion,
  writer: Atomic,
): Reason | undefined {
  const { key, value } = version;
  const operations = [operation, writer];
  const seen = `${nameOf(operation)} saw ${describeVersion(version)}`;
  if (!canWrite(writer, key, value)) {
    const written = valueSetBy(writer, key);
    return written === undefined
      ? {
          kind: 'unwritten',
          key,
          operations,
          text: `${seen}, which ${nameOf(writer)} did not write`,
        }
      : { kind: 'wrongValue', key, operations, text: `${seen}, but ${nameOf(writer)} wrote it` };
  }
  if (writer.invokedAt <= completionOf(operation)) return undefined;
  return { kind: 'early', key, operations, text: `${seen} before ${nameOf(writer)} was invoked` };
}

/** Walks the history in time order and checks each operation against the newest commit known at its invocation. */
function* findOrderViolations(
  history: readonly Operation[],
  writes: WritesByKey,
): Generator<Reason> {
  const byCompletion = history
    .filter((operation) => completionOf(operation) < Infinity)
    .toSorted((a, b) => completionOf(a) - completionOf(b));
  let completed = 0;
  let known: { readonly versionstamp: Versionstamp; readonly witness: Operation } | undefined;
  for (const operation of history) {
    for (;;) {
      const witness = byCompletion[completed];
      if (witness === undefined || completionOf(witness) >= operation.invokedAt) break;
      const versionstamp = newestObserved(witness);
      if (versionstamp > (known?.versionstamp ?? '')) known = { versionstamp, witness };
      completed += 1;
    }
    const own = stampOf(operation);
    if (own !== undefined && known !== undefined && own <= known.versionstamp) {
      const text =
        `${nameOf(operation)} committed at ${describeStamp(own)}, although ` +
        `${nameOf(known.witness)} had returned ${describeStamp(known.versionstamp)} before it was invoked`;
      yield { kind: 'outOfOrder', operations: [operation, known.witness], text };
    }
    const old = findStaleVersion(operation, known, writes);
    if (old !== undefined) yield old;
  }
}

/** Finds a version that `operation` observed although it had provably been overwritten. */
function findStaleVersion(
  operation: Operation,
  known: { readonly versionstamp: Versionstamp; readonly witness: Operation } | undefined,
  writes: WritesByKey,
): Reason | undefined {
  const own = stampOf(operation);
  const observed = newestObserved(operation);
  for (const version of observedVersions(operation)) {
    const { key, versionstamp } = version;
    const seen = `${nameOf(operation)} saw ${describeVersion(version)}`;
    const overwritten = writes.findLatest(key, known?.versionstamp ?? '');
    if (
      own === undefined &&
      known !== undefined &&
      overwritten !== undefined &&
      overwritten.versionstamp > versionstamp
    ) {
      const operations = [operation, overwritten.atomic, known.witness];
      const text =
        `${seen}, but ${nameOf(overwritten.atomic)} at ${describeStamp(overwritten.versionstamp)} ` +
        `had committed before the invocation`;
      return { kind: 'stale', key, operations, text };
    }
    const between = writes.findLatest(key, own ?? observed, own === undefined);
    if (between === undefined || between.versionstamp <= versionstamp) continue;
    const operations = [operation, between.atomic];
    const stamp = describeStamp(between.versionstamp);
    if (own !== undefined) {
      const text =
        `${nameOf(operation)} committed at ${describeStamp(own)}, but its check fails: ` +
        `${nameOf(between.atomic)} had committed at ${stamp}`;
      return { kind: 'wrongCommit', key, operations, text };
    }
    const text = `${seen} together with ${describeStamp(observed)}, but ${nameOf(between.atomic)} committed in between, at ${stamp}`;
    return { kind: 'torn', key, operations, text };
  }
  return undefined;
}

type Write = { readonly versionstamp: Versionstamp; readonly atomic: Atomic };

/** For each key, the committed operations that wrote or deleted it, in commit order. */
class WritesByKey {
  readonly #stamps = new Map<string, Versionstamp[]>();
  readonly #commits: ReadonlyMap<Versionstamp, Atomic>;

  constructor(commits: ReadonlyMap<Versionstamp, Atomic>) {
    this.#commits = commits;
    for (const [versionstamp, { mutations }] of commits) {
      for (const key of new Set(mutations.map((mutation) => mutation.key))) {
        const stamps = this.#stamps.get(key);
        if (stamps === undefined) this.#stamps.set(key, [versionstamp]);
        else stamps.push(versionstamp);
      }
    }
    for (const stamps of this.#stamps.values()) stamps.sort();
  }

  /** Returns the latest write of `key` below `bound`, or at `bound` if `isInclusive`. */
  findLatest(key: string, bound: Versionstamp, isInclusive = true): Write | undefined {
    const stamps = this.#stamps.get(key) ?? [];
    const at = lowerBound(stamps, bound);
    const versionstamp = isInclusive && stamps[at] === bound ? bound : stamps[at - 1];
    const atomic = versionstamp === undefined ? undefined : this.#commits.get(versionstamp);
    return versionstamp === undefined || atomic === undefined
      ? undefined
      : { versionstamp, atomic };
  }
}

function newestObserved(operation: Operation): Versionstamp {
  let newest = stampOf(operation) ?? '';
  for (const { versionstamp } of observedVersions(operation)) {
    if (versionstamp > newest) newest = versionstamp;
  }
  return newest;
}

function stampOf({ outcome }: Operation): Versionstamp | undefined {
  return outcome.kind === 'committed' ? outcome.versionstamp : undefined;
}

/** Indexes the operations of unknown outcome by the keys that they may have written. */
function unknownByKey(history: readonly Operation[]): ReadonlyMap<string, readonly Atomic[]> {
  const found = new Map<string, Atomic[]>();
  for (const operation of history) {
    if (operation.kind !== 'atomic' || operation.outcome.kind !== 'unknown') continue;
    for (const key of new Set(operation.mutations.map((mutation) => mutation.key))) {
      const atomics = found.get(key);
      if (atomics === undefined) found.set(key, [operation]);
      else atomics.push(operation);
    }
  }
  return found;
}

function duplicateVersionstamp(later: Atomic, earlier: Atomic, versionstamp: Versionstamp): Reason {
  const text = `${nameOf(later)} and ${nameOf(earlier)} both committed at ${describeStamp(versionstamp)}`;
  return { kind: 'duplicateVersionstamp', operations: [later, earlier], text };
}

function describeVersion({ key, value, versionstamp }: ObservedVersion): string {
  return value === undefined
    ? `${key}${describeStamp(versionstamp)}`
    : `${key}=${describeKeyState({ value, versionstamp })}`;
}
