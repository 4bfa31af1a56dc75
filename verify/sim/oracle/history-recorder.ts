/**
 * Records the clients' history and checks it for linearizability at the end of a run. Unlike the client oracle, which
 * trusts the order of the log, this trusts only the clients.
 *
 * It first fills in unknown outcomes from the log, which spares the checker any search. A linearization of that history
 * is also one of the original. If there is none, the checker runs on the original.
 *
 * Eventual reads and reads without a response are omitted. Every write sets its client's marker key, which connects the
 * keys of a run. A run has a few thousand operations, because each client waits for its response.
 */
import type { Mutation as StoreMutation } from '../../../api/model/index.ts';
import type { AtomicOutcome, Entry, Mutation, Operation } from '../linearizability/history.ts';
import { checkHistory } from '../linearizability/checker.ts';
import { reportVerdict } from '../linearizability/report.ts';
import type { OperationResult, Call, Found } from '../workload/operation.ts';
import type { Findings } from '../world/findings.ts';
import { modelValue, textOf } from './model/model-key.ts';

type Recorded = { readonly operation: Operation; readonly write: number | undefined };

export class HistoryRecorder {
  readonly #recorded: Recorded[] = [];

  /** Records a call that completed or was abandoned at time `now`. */
  add(call: Call, response: OperationResult, now: number): void {
    const operation = historyOperation(call, response, now);
    const write = call.operation.kind === 'atomic' ? call.operation.id : undefined;
    if (operation !== undefined) this.#recorded.push({ operation, write });
  }

  /**
   * Reports I-14 if the history is not linearizable or is undecided. Call it when no call is pending. `indexOf` returns
   * the index at which a write committed, if it did.
   */
  check(findings: Findings, indexOf: (write: number) => number | undefined): void {
    const recorded = this.#recorded.toSorted(
      (a, b) => a.operation.invokedAt - b.operation.invokedAt,
    );
    const suggested = recorded.map(({ operation, write }) =>
      write === undefined ? operation : resolveOutcome(operation, indexOf(write)),
    );
    if (checkHistory(suggested).kind === 'linearizable') return;
    const history = recorded.map(({ operation }) => operation);
    const verdict = checkHistory(history);
    if (verdict.kind !== 'linearizable') findings.report('I-14', reportVerdict(verdict, history));
  }
}

/** Replaces an unknown outcome: the write committed at `index`, or was not applied if that is undefined. */
function resolveOutcome(operation: Operation, index: number | undefined): Operation {
  if (operation.kind !== 'atomic' || operation.outcome.kind !== 'unknown') return operation;
  const completedAt = Infinity;
  const outcome: AtomicOutcome =
    index === undefined
      ? { kind: 'notApplied', completedAt }
      : { kind: 'committed', completedAt, versionstamp: versionstampOf(index) };
  return { ...operation, outcome };
}

function historyOperation(
  call: Call,
  response: OperationResult,
  now: number,
): Operation | undefined {
  const { client, invokedAt, operation } = call;
  if (operation.kind === 'atomic') {
    const { checks, mutations } = operation.write;
    return {
      client,
      invokedAt,
      kind: 'atomic',
      checks: checks.map(({ key, versionstamp }) => ({
        key: hexOf(textOf(key)),
        ...(versionstamp && { versionstamp: Buffer.from(versionstamp).toString('hex') }),
      })),
      mutations: mutations.map(historyMutation),
      outcome: writeOutcome(response, now),
    };
  }
  if (operation.consistency !== 'strong' || response.kind !== 'read') return undefined;
  const outcome = { kind: 'read', completedAt: now, entries: entriesOf(response.entries) } as const;
  if (operation.kind === 'get') {
    return { client, invokedAt, kind: 'get', keys: operation.keys.map(hexOf), outcome };
  }
  const { prefix, limit, reverse } = operation;
  return {
    client,
    invokedAt,
    kind: 'list',
    start: `${hexOf(prefix)}00`,
    end: `${hexOf(prefix)}ff`,
    ...(limit > 0 && { limit }),
    reverse,
    outcome,
  };
}

function writeOutcome(response: OperationResult, completedAt: number): AtomicOutcome {
  switch (response.kind) {
    case 'committed':
      return { kind: 'committed', completedAt, versionstamp: versionstampOf(response.index) };
    case 'conflict':
      return { kind: 'conflict', completedAt, failedChecks: response.failedChecks };
    case 'notApplied':
      return { kind: 'notApplied', completedAt };
    case 'unknown':
      return { kind: 'unknown' };
    case 'read':
      throw new Error('a write received a read response');
  }
}

function historyMutation(mutation: StoreMutation): Mutation {
  const key = hexOf(textOf(mutation.key));
  switch (mutation.kind) {
    case 'set':
      return { kind: 'set', key, value: modelValue(mutation.value) };
    case 'delete':
      return { kind: 'delete', key };
    case 'sum':
    case 'min':
    case 'max':
      return { kind: mutation.kind, key, operand: Number(modelValue(mutation.value)) };
    case 'setVersionstampedKey':
    case 'deleteRange':
    case 'setExpiry':
    case 'setBlob':
    case 'increment':
    case 'boundedIncrement':
      throw new Error(`the history recorder does not support ${mutation.kind}`);
  }
}

function entriesOf(found: readonly Found[]): readonly Entry[] {
  return found.flatMap(({ key, value, index }) =>
    value === undefined || index === undefined
      ? []
      : [{ key: hexOf(key), value, versionstamp: versionstampOf(index) }],
  );
}

function versionstampOf(index: number): string {
  return `${index.toString(16).padStart(16, '0')}0000`;
}

/** Hex preserves the order of keys. */
function hexOf(latin1: string): string {
  return Buffer.from(latin1, 'latin1').toString('hex');
}
