/**
 * Prepares one partition of a versionstamped history for the commit-order search.
 *
 * Each versionstamp in a response is a step, in ascending order. A step is either an acknowledged commit or open: one
 * of several candidate operations of unknown outcome committed there. Any other unknown operation may have had a hidden
 * effect: it committed between two steps, at a versionstamp that no response includes.
 *
 * A versionstamp that only an unknown operation checks for is an optional open step, because the client may have
 * learned it outside the history.
 */
import type { Atomic, Operation, Value, Versionstamp } from './history.ts';
import { completionOf } from './history.ts';
import { canWrite, isBlind, mutate, rejected, observedVersions } from './model.ts';
import type { ObservedVersion } from './model.ts';
import { observe } from './observation.ts';
import type { Observation } from './observation.ts';
import type { Partition } from './partition.ts';

/** An operation that changed the state, or may have. */
export type Write = {
  readonly atomic: Atomic;
  readonly checks: readonly {
    readonly key: number;
    readonly versionstamp: Versionstamp | undefined;
  }[];
  /** The key number of each of `atomic.mutations`. */
  readonly targets: readonly number[];
  readonly checkedKeys: ReadonlySet<number>;
  readonly writtenKeys: ReadonlySet<number>;
  /** True if no mutation depends on the previous value. */
  readonly isBlind: boolean;
};

export type Step = {
  readonly versionstamp: Versionstamp;
  /** The acknowledged commit. Undefined for an open step, whose `candidates` index `unknowns` in invocation order. */
  readonly committed: Write | undefined;
  readonly candidates: readonly number[];
  /** It is possible that nothing committed at this versionstamp. */
  readonly isOptional: boolean;
  /** The values that an acknowledged commit writes if only acknowledged commits took effect before it. */
  readonly baseValues: ReadonlyMap<number, Value | undefined>;
};

type Read = {
  readonly operation: Operation;
  readonly invokedAt: number;
  readonly completedAt: number;
  readonly observation: Observation;
};

export type Unknown = Write & {
  readonly number: number;
  /** The previous operation with identical checks and mutations. By symmetry, the search always uses that one first. */
  readonly twin: number | undefined;
  /** It is the only candidate of an open step, so it cannot take effect anywhere else. */
  readonly isReserved: boolean;
  /** Another unknown operation depends on what it writes. */
  readonly isReadByOthers: boolean;
  /** It shares a key with an unknown operation that also touches other keys, and may have to precede it. */
  readonly isLinked: boolean;
};

export type Problem = {
  readonly keys: readonly string[];
  readonly steps: readonly Step[];
  /** In invocation order. */
  readonly reads: readonly Read[];
  readonly unknowns: readonly Unknown[];
};

/** True if every response includes its versionstamps. */
export function isStamped(operations: readonly Operation[]): boolean {
  return operations.every(({ outcome }) => {
    if (outcome.kind === 'committed') return outcome.versionstamp !== undefined;
    if (outcome.kind !== 'read') return true;
    return outcome.entries.every(({ versionstamp }) => versionstamp !== undefined);
  });
}

export function prepare({ keys, operations }: Partition): Problem {
  const numbers = new Map(keys.map((key, number) => [key, number]));
  const reads: Read[] = [];
  const commits = new Map<Versionstamp, Write>();
  const unknownWrites: Write[] = [];
  for (const operation of operations) {
    const { outcome } = operation;
    if (operation.kind !== 'atomic' || outcome.kind === 'conflict') {
      const observation = observe(operation, keys, numbers);
      const { invokedAt } = operation;
      reads.push({ operation, invokedAt, completedAt: completionOf(operation), observation });
    } else if (outcome.kind === 'unknown') {
      if (operation.mutations.length > 0) unknownWrites.push(asWrite(operation, numbers));
    } else if (outcome.kind === 'committed' && outcome.versionstamp !== undefined) {
      commits.set(outcome.versionstamp, asWrite(operation, numbers));
    }
  }
  const open = openSteps(operations, commits, unknownWrites);
  return {
    keys,
    steps: buildSteps(commits, open, keys.length),
    reads,
    unknowns: describeUnknowns(unknownWrites, open),
  };
}

function asWrite(atomic: Atomic, numbers: ReadonlyMap<string, number>): Write {
  const numberOf = (key: string): number => numbers.get(key) ?? 0;
  const targets = atomic.mutations.map(({ key }) => numberOf(key));
  const checks = atomic.checks.map(({ key, versionstamp }) => ({
    key: numberOf(key),
    versionstamp,
  }));
  return {
    atomic,
    checks,
    targets,
    checkedKeys: new Set(checks.map(({ key }) => key)),
    writtenKeys: new Set(targets),
    isBlind: atomic.mutations.every(isBlind),
  };
}

type OpenStep = Pick<Step, 'candidates' | 'isOptional'>;

/** Returns the versionstamps of no acknowledged commit, each with the operations that may have committed there. */
function openSteps(
  operations: readonly Operation[],
  commits: ReadonlyMap<Versionstamp, Write>,
  unknownWrites: readonly Write[],
): ReadonlyMap<Versionstamp, OpenStep> {
  const seen = groupByVersionstamp(operations.flatMap(observedVersions), commits);
  const checked = unknownWrites.flatMap(({ atomic }) =>
    atomic.checks.flatMap(({ key, versionstamp }) =>
      versionstamp === undefined || seen.has(versionstamp)
        ? []
        : [{ key, versionstamp, value: undefined }],
    ),
  );
  const candidatesOf = (byKey: ReadonlyMap<string, ObservedVersion>): readonly number[] =>
    unknownWrites.flatMap(({ atomic }, number) =>
      [...byKey.values()].every(({ key, value }) => canWrite(atomic, key, value)) ? [number] : [],
    );
  const steps = [
    ...[...seen].map(([stamp, byKey]) => [stamp, byKey, false] as const),
    ...[...groupByVersionstamp(checked, commits)].map(
      ([stamp, byKey]) => [stamp, byKey, true] as const,
    ),
  ].map(([stamp, byKey, isOptional]) => {
    return [stamp, { candidates: candidatesOf(byKey), isOptional }] as const;
  });
  return new Map(withoutReserved(steps));
}

/** Removes the only candidate of a step from all other steps, and repeats until nothing changes. */
function withoutReserved(
  steps: readonly (readonly [Versionstamp, OpenStep])[],
): readonly (readonly [Versionstamp, OpenStep])[] {
  const reserved = reservedIn(steps.map(([, step]) => step));
  const isOther = (step: OpenStep): boolean =>
    !isSettled(step) && step.candidates.some((number) => reserved.has(number));
  if (!steps.some(([, step]) => isOther(step))) return steps;
  return withoutReserved(
    steps.map(([stamp, step]) => {
      if (!isOther(step)) return [stamp, step];
      const candidates = step.candidates.filter((number) => !reserved.has(number));
      return [stamp, { ...step, candidates }];
    }),
  );
}

function reservedIn(steps: readonly OpenStep[]): ReadonlySet<number> {
  return new Set(steps.filter(isSettled).flatMap(({ candidates }) => candidates));
}

function isSettled({ candidates, isOptional }: OpenStep): boolean {
  return candidates.length === 1 && !isOptional;
}

/** Groups observed versions by versionstamp and key, skipping acknowledged commits. */
function groupByVersionstamp(
  all: readonly ObservedVersion[],
  commits: ReadonlyMap<Versionstamp, Write>,
): ReadonlyMap<Versionstamp, ReadonlyMap<string, ObservedVersion>> {
  const seen = new Map<Versionstamp, Map<string, ObservedVersion>>();
  for (const version of all) {
    const { key, versionstamp, value } = version;
    if (commits.has(versionstamp)) continue;
    const byKey = seen.getOrInsertComputed(versionstamp, () => new Map());
    if (value !== undefined || !byKey.has(key)) byKey.set(key, version);
  }
  return seen;
}

function buildSteps(
  commits: ReadonlyMap<Versionstamp, Write>,
  open: ReadonlyMap<Versionstamp, OpenStep>,
  keyCount: number,
): readonly Step[] {
  const held = Array.from({ length: keyCount }, (): Value | undefined => undefined);
  return [...commits.keys(), ...open.keys()].toSorted().map((versionstamp): Step => {
    const committed = commits.get(versionstamp);
    const baseValues = new Map<number, Value | undefined>();
    for (const [at, mutation] of (committed?.atomic.mutations ?? []).entries()) {
      const key = committed?.targets[at] ?? 0;
      const after = mutate(held[key], mutation);
      held[key] = after === rejected ? undefined : after;
      baseValues.set(key, held[key]);
    }
    const { candidates = [], isOptional = false } = open.get(versionstamp) ?? {};
    return { versionstamp, committed, candidates, isOptional, baseValues };
  });
}

function describeUnknowns(
  unknownWrites: readonly Write[],
  open: ReadonlyMap<Versionstamp, OpenStep>,
): readonly Unknown[] {
  const reserved = reservedIn([...open.values()]);
  const latestAlike = new Map<string, number>();
  const byKey = new Map<number, Write[]>();
  for (const write of unknownWrites) {
    for (const key of touchedKeys(write)) byKey.set(key, [...(byKey.get(key) ?? []), write]);
  }
  return unknownWrites.map((write, number): Unknown => {
    const { checks, mutations } = write.atomic;
    const effect = JSON.stringify([checks, mutations]);
    const twin = latestAlike.get(effect);
    latestAlike.set(effect, number);
    const sharing = new Set(touchedKeys(write).flatMap((key) => byKey.get(key) ?? []));
    const others = [...sharing].filter((other) => other !== write);
    return {
      ...write,
      number,
      twin,
      isReserved: reserved.has(number),
      isReadByOthers: others.some((other) => dependsOn(other, write)),
      isLinked: others.some((other) => touchesOtherKeys(write, other)),
    };
  });
}

/** True if the writes of `earlier` can change the result of `later`. */
function dependsOn(later: Write, earlier: Write): boolean {
  if (overlap(later.checkedKeys, earlier.writtenKeys)) return true;
  return !later.isBlind && overlap(later.writtenKeys, earlier.writtenKeys);
}

/** True if `other` touches a key that `write` does not. */
function touchesOtherKeys(write: Write, other: Write): boolean {
  return touchedKeys(other).some(
    (key) => !write.checkedKeys.has(key) && !write.writtenKeys.has(key),
  );
}

function touchedKeys({ checkedKeys, writtenKeys }: Write): readonly number[] {
  return [...new Set([...checkedKeys, ...writtenKeys])];
}

export function overlap(a: ReadonlySet<number>, b: ReadonlySet<number>): boolean {
  for (const key of a) if (b.has(key)) return true;
  return false;
}

/** Returns the number of ways to take a step. The last way of an optional step is to skip it. */
export function waysOf({ committed, candidates, isOptional }: Step): number {
  return committed === undefined ? candidates.length + (isOptional ? 1 : 0) : 1;
}

/** True if a hidden effect of `unknown` just before `write` can be neither moved after it nor dropped. */
export function interferesWith(unknown: Unknown, write: Write): boolean {
  if (overlap(unknown.checkedKeys, write.writtenKeys)) return true;
  if (overlap(unknown.writtenKeys, write.checkedKeys)) return true;
  if (!overlap(unknown.writtenKeys, write.writtenKeys)) return false;
  // An effect that is overwritten unobserved can be dropped.
  return (
    !write.isBlind ||
    unknown.isReadByOthers ||
    [...unknown.writtenKeys].some((key) => !write.writtenKeys.has(key))
  );
}

/** Returns, for each step, the earliest completion time of that step and all later ones. */
export function completionsFrom(steps: readonly Step[]): readonly number[] {
  const found: number[] = [];
  let earliest = Infinity;
  for (const { committed } of steps.toReversed()) {
    const outcome = committed?.atomic.outcome;
    if (outcome?.kind === 'committed') earliest = Math.min(earliest, outcome.completedAt);
    found.push(earliest);
  }
  return found.toReversed();
}
