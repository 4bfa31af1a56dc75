/** Inserts documents in random order and updates each once, on one server at a time. Compares the space and the writes. */
import { readFileSync } from 'node:fs';
import { Command, Option } from 'commander';
import * as v from 'valibot';

import type { Random } from '../../../base/random.ts';
import { loadReleasedBuild, releaseCommits } from '../../../test/support/cluster/released-build.ts';
import { seededRandom } from '../../../verify/sim/seeded-random.ts';
import { print, progress, reportTargets, sum, table } from '../../lib/report.ts';
import { integer } from '../../lib/runner.ts';
import { deviceWrittenBytes } from '../footprint/disk-use.ts';
import { makePackages, type Document } from '../footprint/packages.ts';
import { kvorumServer, postgresServer } from '../footprint/servers.ts';
import type { Footprint, Measure, Put } from '../footprint/servers.ts';
import { keepCalling } from '../load/kv-load.ts';
import { postgresVersion } from '../postgres/servers.ts';
import { Processes } from '../processes.ts';

type Options = Readonly<Record<'documents' | 'callers' | 'basePort', number>> & {
  readonly file?: string;
  readonly release?: keyof typeof releaseCommits;
  readonly postgres: boolean;
};
type Result = Footprint & { readonly writtenBytes: number };

const mib = 1024 * 1024;
const writtenRatioMax = 2.5;
const documentSchema = v.record(v.string(), v.unknown());

function readDocuments({ file, documents: length }: Options): readonly Document[] {
  if (file === undefined) return makePackages(length, seededRandom(1));
  const lines = readFileSync(file, 'utf8')
    .trim()
    .split(/\s*\n\s*/);
  return Array.from({ length }, (_, at) =>
    v.parse(documentSchema, JSON.parse(lines[at % lines.length] ?? '')),
  );
}

function shuffled<Item>(items: Iterable<Item>, random: Random): Item[] {
  return Array.from(items, (item) => ({ item, place: random.next() }))
    .toSorted((a, b) => a.place - b.place)
    .map(({ item }) => item);
}

async function measure(
  server: Measure,
  documents: readonly Document[],
  callers: number,
): Promise<Result> {
  const random = seededRandom(2);
  const load = async (put: Put): Promise<void> => {
    for (const revision of [1, 2]) {
      const left = shuffled(documents.entries(), random);
      const rate = await keepCalling(
        callers,
        () => left.length === 0,
        async () => {
          const [number, document] = left.pop() ?? [];
          await put(`document-${number}`, { ...document, revision });
        },
      );
      progress(`revision ${revision}: ${Math.round(rate)} documents per second`);
    }
  };
  await using processes = new Processes();
  const folder = processes.folder('.');
  const before = deviceWrittenBytes(folder);
  const footprint = await server(processes, load);
  return { ...footprint, writtenBytes: deviceWrittenBytes(folder) - before };
}

function rowsOf({ tableBytes, directoryBytes, writtenBytes, causes }: Result): Map<string, number> {
  const rest = ['the rest', writtenBytes - sum(causes.values())] as const;
  const parts = causes.size === 0 ? [] : [...causes, rest];
  return new Map([
    ['Tables', tableBytes],
    ['The whole directory', directoryBytes],
    ['Written', writtenBytes],
    ...parts.map(([cause, bytes]) => [`Written: ${cause}`, bytes] as const),
  ]);
}

function shown(value: number, digits: number): string | undefined {
  return Number.isNaN(value) ? undefined : value.toFixed(digits);
}

async function main(options: Options): Promise<void> {
  const { callers, basePort, release } = options;
  const postgres = options.postgres ? `PostgreSQL ${postgresVersion()}` : undefined;
  const servers = new Map([['Kvorum', kvorumServer(basePort)]]);
  if (release !== undefined)
    servers.set(
      `Kvorum ${release}`,
      kvorumServer(basePort, (await loadReleasedBuild(release)).program),
    );
  if (postgres !== undefined) servers.set(postgres, postgresServer(basePort, callers));
  const documents = readDocuments(options);
  const columns = [];
  for (const [name, server] of servers) {
    progress(name);
    columns.push(rowsOf(await measure(server, documents, callers)));
  }
  const [ours = new Map<string, number>()] = columns;
  const theirs = postgres === undefined ? undefined : columns.at(-1);
  const ratioOf = (row: string): number => (ours.get(row) ?? 0) / (theirs?.get(row) ?? Number.NaN);
  const rows = [];
  for (const row of ours.keys()) {
    const sizes = columns.map((column) => shown((column.get(row) ?? Number.NaN) / mib, 0));
    rows.push([row, ...sizes, shown(ratioOf(row), 2)]);
  }
  const jsonBytes = sum(documents.map((document) => Buffer.byteLength(JSON.stringify(document))));
  print(`${documents.length} documents, ${Math.round(jsonBytes / mib)} MiB as JSON`);
  print(table(['MiB', ...servers.keys(), 'Ratio to PostgreSQL'], rows));
  if (theirs === undefined) return;
  const isMet = ratioOf('Written') <= writtenRatioMax;
  reportTargets([{ text: `at most ${writtenRatioMax} times PostgreSQL's writes`, isMet }]);
}

export const command = new Command()
  .option('--documents <n>', 'the number of documents', integer(100), 254_564)
  .option(
    '--file <path>',
    'JSON objects, one on each line; repeated as needed (default: generated)',
  )
  .option('--callers <n>', 'each has one call in flight', integer(1, 90), 64)
  .addOption(
    new Option('--release <version>', 'also measure this release').choices(
      Object.keys(releaseCommits),
    ),
  )
  .option('--no-postgres', 'measure only Kvorum')
  .option('--base-port <port>', 'the first of three ports', integer(), 25_790)
  .action(main);
