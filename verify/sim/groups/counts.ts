/** What a run with groups counts, to show that it reached each feature, and had faults at each step. */
import { stepNames, type Step } from './steps.ts';

const totals = [
  'moves',
  'concurrent moves',
  'moves resumed',
  'groups drained',
  'snapshots installed',
  'member changes',
  'logs repaired',
  'backups replayed',
  'commits',
  'repeats after a move',
  'reads checked',
  'holder reads',
  'expiries seen',
  'blobs read',
  'index reads',
  'transactions committed',
  'transactions validated',
  'messages handled',
  'watched states',
  'commits streamed',
  'resyncs',
  'databases created',
  'databases dropped',
  'databases replaced',
  'databases loaded',
  'loads continued',
  'lost databases restored',
  'copies put back',
  'groups restored',
  'groups recovered',
  'groups removed by force',
  'forced moves',
  'copies taken',
  'wrong clocks',
  'old groups booted',
  'writes audited',
  'announced losses',
] as const;

const columns = ['applied', 'crashes', 'partitions'] as const;

export type Counter = (typeof totals)[number] | `${Step['name']} ${(typeof columns)[number]}`;

export function describeCounts(counts: Readonly<Record<string, number>>): string {
  return [
    totals.map((name) => `${counts[name] ?? 0} ${name}`).join(', '),
    row('step', columns),
    ...stepNames.map((step) =>
      row(
        step,
        columns.map((column) => String(counts[`${step} ${column}`] ?? 0)),
      ),
    ),
  ].join('\n');
}

function row(head: string, cells: readonly string[]): string {
  return head.padEnd(8) + cells.map((cell) => cell.padStart(12)).join('');
}
