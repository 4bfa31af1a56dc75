/**
 * The stored ceilings of the operations. A row is a side and what is counted, and a column is an operation. The rows of
 * single functions only explain a rise of their side's calls.
 */
import { join } from 'node:path';
import { runCounting } from './bundles.ts';
import { operationNames, repeats, sideNames } from './operations.ts';
import type { Count, Counts, SideName } from './operations.ts';

export type Rows = ReadonlyMap<string, readonly number[]>;

export const ceilingsPath = join(import.meta.dirname, '../../client/costs/operations.tsv');
/** Bytes are sampled, and differ a little between runs and between releases of Node.js. */
const bytesCeiling = (bytes: number): number => Math.ceil(1.03 * bytes) + 100 * repeats;
const shownFunctionsMax = 20;

const totals = {
  calls: ({ functions }: Count): number => Object.values(functions).reduce((a, b) => a + b, 0),
  bytes: ({ bytes }: Count): number => bytes,
  messages: ({ messages }: Count): number => messages,
};

export async function countOperations(): Promise<Rows> {
  const counts = await runCounting<Counts>('operations-main.ts');
  const rows = new Map<string, number[]>();
  const countsOf = (side: SideName): Count[] => operationNames.map((name) => counts[name][side]);
  for (const side of sideNames)
    for (const [name, totalOf] of Object.entries(totals))
      rows.set(`${side} ${name}`, countsOf(side).map(totalOf));
  for (const side of sideNames) {
    const all = countsOf(side).map(({ functions }) => functions);
    for (const name of new Set(all.flatMap((functions) => Object.keys(functions)).toSorted()))
      rows.set(
        `${side} ${name}`,
        all.map((functions) => functions[name] ?? 0),
      );
  }
  return rows;
}

export function formatCeilings(rows: Rows): string {
  const lines = [...rows].map(([name, values]) => [
    name,
    ...(/^\w+ bytes$/.test(name) ? values.map(bytesCeiling) : values),
  ]);
  const head = [`For ${repeats} operations; npm run costs rewrites this file`, ...operationNames];
  return [head, ...lines].map((cells) => `${cells.join('\t')}\n`).join('');
}

export function parseCeilings(text: string): Rows {
  const lines = text.trim().split(/\r?\n/).slice(1);
  const cells = lines.map((line) => line.split('\t'));
  return new Map(cells.map(([name = '', ...values]) => [name, values.map(Number)]));
}

/** Returns a line for each total above its ceiling. The functions that grew follow it. */
export function findRises(rows: Rows, ceilings: Rows): string[] {
  return operationNames.flatMap((operation, column) => {
    const riseOf = (name: string) => {
      const [from = 0, to = 0] = [ceilings, rows].map((each) => each.get(name)?.[column]);
      return { by: to - from, text: `${name}: ${from} -> ${to}` };
    };
    return sideNames.flatMap((side) => {
      const totalNames = Object.keys(totals).map((name) => `${side} ${name}`);
      const risen = totalNames.map(riseOf).filter(({ by }) => by > 0);
      if (risen.length === 0) return [];
      const grown = [...rows.keys()]
        .filter((name) => name.startsWith(`${side} `) && !totalNames.includes(name))
        .map(riseOf)
        .filter(({ by }) => by > 0)
        .toSorted((a, b) => b.by - a.by)
        .slice(0, shownFunctionsMax);
      return [
        ...risen.map(({ text }) => `${operation}, ${text}`),
        ...grown.map(({ text }) => `  ${text}`),
      ];
    });
  });
}
