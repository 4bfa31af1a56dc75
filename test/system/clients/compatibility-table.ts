/**
 * Generates compatibility.md from the results of the cases. It counts the passes and lists every other outcome by case
 * and run, so any change of a result changes the page.
 */
import type { Client } from './case.ts';
import { clients, clusterClients } from './case.ts';
import { catalog } from './cases/catalog.ts';
import type { Outcome, Outcomes } from './outcomes.ts';

const names: Readonly<Record<Client, string>> = {
  deno: 'Deno',
  npm: '`@deno/kv`',
  kvorum: '`kvorum`',
};

/** One client on one database. */
type Run = { readonly name: string; readonly outcomes: Outcomes[Client] };
/** The text of a row, and one of its cases. */
type Note = readonly [text: string, caseNumber: number];

export function compatibilityPage(results: {
  readonly local: Outcomes;
  readonly kvorum: Outcomes;
}): string {
  const runs: readonly Run[] = [
    ...clients.map((it) => ({ name: `${names[it]} on SQLite`, outcomes: results.local[it] })),
    ...clusterClients.map((it) => ({
      name: `${names[it]} on Kvorum`,
      outcomes: results.kvorum[it],
    })),
  ];
  const counts = runs.map(({ name, outcomes }, index) => {
    const passed = [...outcomes.values()].filter(({ kind }) => kind === 'passed');
    return `| ${letterOf(index)} | ${name} | ${passed.length} |`;
  });
  const differences = catalog.flatMap((it): Note[] =>
    'differs' in it ? [[`${it.title} | ${it.differs}`, it.number]] : [],
  );
  return `# Compatibility

Unmodified Deno 2.9.10 and \`@deno/kv\` 0.14.2 on Node.js 26 run the [${catalog.length} cases](cases) against their own SQLite
database, which validates each case, and against a three-node cluster. Kvorum's own client, \`kvorum\`, runs them over gRPC.
\`catalog.test.ts\` [generates this page](README.md).

| Run | Client and database | Passed |
| --- | --- | --- |
${counts.join('\n')}

## Deliberate differences

| On [Kvorum](../../../docs/guide/deno.md#differences-from-a-local-database) | Whereas | Case |
| --- | --- | --- |
${rowsOf(differences)}

## Other outcomes

A case is *not expressible* if the client lacks the feature, or handles it without the database.

| Outcome | Runs | Cases |
| --- | --- | --- |
${rowsOf(catalog.flatMap(({ number }) => otherOutcomes(number, runs)))}
`;
}

function letterOf(runIndex: number): string {
  return String.fromCodePoint(0x41 + runIndex);
}

function otherOutcomes(caseNumber: number, runs: readonly Run[]): readonly Note[] {
  const cells = runs.map(({ outcomes }) => cellOf(outcomes.get(caseNumber)));
  return [...new Set(cells)]
    .filter((cell) => cell !== 'passed')
    .map((cell): Note => {
      const letters = cells.flatMap((each, index) => (each === cell ? [letterOf(index)] : []));
      const where = letters.length === runs.length ? 'all' : letters.join(', ');
      return [`${cell} | ${where}`, caseNumber];
    });
}

/** Cases with the same text share a row. */
function rowsOf(notes: readonly Note[]): string {
  const cases = new Map<string, readonly number[]>();
  for (const [text, number] of notes) cases.set(text, [...(cases.get(text) ?? []), number]);
  const rows = [...cases].map(([text, numbers]) => `| ${text} | ${numbers.join(', ')} |`);
  return rows.toSorted().join('\n');
}

function cellOf(outcome: Outcome | undefined): string {
  if (outcome === undefined) return 'not run';
  switch (outcome.kind) {
    case 'passed':
      return 'passed';
    case 'failed':
      return '**failed**';
    case 'other client':
      return 'only other clients take part';
    case 'not expressible':
    case 'not run':
      return `${outcome.kind}: ${outcome.why}`;
  }
}
