/** The results of log entries as text, in which nodes and models are compared. */
import type { Applied } from '../../../storage/index.ts';
import type { CommitOutcome, Content, Refused } from './model/commit-model.ts';
import { modelValue } from './model/model-key.ts';
import { describeSettled } from './queue-checker.ts';

const defaultCode = 'MUTATION_REJECTED';

export function formatResult({ result }: Applied): string {
  switch (result?.kind) {
    case undefined:
      return 'nothing';
    case 'committed':
      return `committed ${Buffer.from(result.versionstamp).toString('hex')}${describeCommit(result)}`;
    case 'conflict':
      return describeConflict(result);
    case 'messagesSettled':
      return describeSettled(result);
    case 'rejected':
      return `${describeOutcome(result)}: ${result.message}`;
    case 'sessionOpened':
      return `session ${result.session} opened`;
    case 'sessionRefused':
      return `refused by the session: ${result.reason}`;
    case 'outOfWindow':
      return `out of window at ${result.nowMs}`;
    case 'notOwner':
    case 'keyReused':
    case 'sessionClosed':
    case 'backupSet':
    case 'importRecordSet':
    case 'deadLettersChanged':
    case 'queueTimersEnded':
      return result.kind;
    case 'sessionsSwept':
      return `${result.count} sessions swept`;
    case 'entriesExpired':
      return describeExpired(result.count);
    case 'indexChanged':
      return `index ${result.existed ? 'found' : 'not found'}`;
    case 'scheduleChanged':
      return `schedule ${result.existed ? 'found' : 'not found'}, from ${result.fromMs}`;
    case 'runRequested':
      return `run at ${result.tickMs}, behind: ${result.isBehind}, reason: ${result.reason}`;
    case 'blob':
      return `blob ${result.outcome} ${result.blob}`;
    case 'catalog':
      return `catalog ${result.outcome} ${result.id}`;
  }
}

/** True if a node's result for an atomic operation is the model's. */
export function isOutcome(result: Applied['result'], outcome: CommitOutcome): boolean {
  const expected = describeOutcome(outcome);
  if (result?.kind === 'committed') return `committed${describeCommit(result)}` === expected;
  if (result?.kind === 'conflict') return describeConflict(result) === expected;
  return result?.kind === 'rejected' && describeOutcome(result) === expected;
}

export function describeOutcome(outcome: CommitOutcome): string {
  if (outcome.kind === 'conflict') return describeConflict(outcome);
  if (outcome.kind === 'rejected') return `rejected with ${outcome.code ?? defaultCode}`;
  return `committed${describeCounters(outcome.counters)}${describeRefusals(outcome.refusals)}${describeDuplicates(outcome.duplicates)}`;
}

function describeCommit({
  counters,
  refusals,
  duplicates,
}: Extract<Applied['result'], { readonly kind: 'committed' }>): string {
  const contents = counters?.map(({ value, expireAtMs }) => ({
    value: modelValue(value),
    expiresAt: expireAtMs,
  }));
  return describeCounters(contents) + describeRefusals(refusals) + describeDuplicates(duplicates);
}

function describeDuplicates(positions: readonly number[] = []): string {
  return positions.map((position) => `, message ${position} dropped`).join('');
}

export function describeRefusals(refusals: readonly Refused[] = []): string {
  return refusals
    .map(({ position, code = defaultCode }) => `, but ${code} for ${position}`)
    .join('');
}

function describeCounters(counters: readonly Content[] = []): string {
  return counters
    .map(({ value, expiresAt = 0 }) => `, ${JSON.stringify(value)} until ${expiresAt}`)
    .join('');
}

export function describeExpired(count: number): string {
  return `${count} entries expired`;
}

export function describeConflict(conflict: {
  readonly failedChecks: readonly number[];
  readonly missingEntries?: readonly number[];
  readonly outOfBounds?: readonly number[];
}): string {
  const { failedChecks, missingEntries = [], outOfBounds = [] } = conflict;
  const missing = missingEntries.length === 0 ? '' : `, missing entries ${missingEntries.join()}`;
  const outside = outOfBounds.length === 0 ? '' : `, out of bounds ${outOfBounds.join()}`;
  return `conflict ${failedChecks.join()}${missing}${outside}`;
}

export function printable(text: string): string {
  return text.replaceAll(/[^ -~]/g, '');
}
