/** Finds the queues that have dropped dead letters, or soon will. */
import { deadLetterBytesMax } from '../../../api/index.ts';
import { shellWord } from '../../../base/format.ts';
import type { Finding } from '../finding.ts';
import { formatAge } from '../format.ts';

/** The count never falls, so without an end a single drop would be reported for good. */
const reportedMs = 30 * 86_400_000;
const fullShare = 0.9;

type Queue = {
  readonly topic: string;
  readonly deadLetterBytes?: number | undefined;
  readonly droppedDeadLetters?: number | undefined;
  readonly lastDroppedMs?: number | undefined;
};

/** A past drop is only a note, because nothing that the operator can do would end the finding. */
export function checkDeadLetters(
  database: string,
  queues: readonly Queue[],
  nowMs: number,
): readonly Finding[] {
  return queues.flatMap((queue): readonly Finding[] => {
    const { topic, deadLetterBytes = 0, droppedDeadLetters: count = 0, lastDroppedMs = 0 } = queue;
    const share = deadLetterBytes / deadLetterBytesMax;
    const isFull = share >= fullShare;
    const ageMs = Math.max(0, nowMs - lastDroppedMs);
    const hasDropped = count > 0 && ageMs < reportedMs;
    if (!isFull && !hasDropped) return [];
    const facts = [
      isFull && `has used ${Math.round(100 * share)}% of its space for dead letters`,
      hasDropped &&
        `has dropped ${count} dead letter${count === 1 ? '' : 's'}, the last ${formatAge(ageMs)} ago`,
    ];
    return [
      {
        code: hasDropped ? 'DEAD_LETTERS_DROPPED' : 'DEAD_LETTERS_FULL',
        severity: isFull ? 'warning' : 'note',
        nodes: [],
        problem: `${describeQueue(topic)} of the database ${database} ${facts.filter(Boolean).join(', and ')}`,
        remedy:
          'A dead letter is dropped when it is too old, or when that space is full. Find out why the jobs fail, and then retry or purge the dead letters:',
        command: listCommandOf(database, topic),
        runbook: 'dead-letters-are-dropped',
      },
    ];
  });
}

export function describeQueue(topic: string): string {
  return topic === '' ? 'the unnamed queue' : `the queue ${JSON.stringify(topic)}`;
}

export function listCommandOf(database: string, topic: string): string {
  const option = topic === '' ? '' : ` --topic ${shellWord(topic)}`;
  return `kvorum queue dlq list${option} --db ${database}`;
}
