/** Runs the catalog on one target and collects each client's outcome for each case. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client, TargetKind } from './case.ts';
import { clients, clusterClients, reasonNotToRun } from './case.ts';
import type { CaseResult } from './case-runner.ts';
import { catalog } from './cases/catalog.ts';
import { runCases } from './client-process.ts';
import type { Target } from './client-process.ts';

export type Outcome =
  | { readonly kind: 'passed' }
  | { readonly kind: 'failed'; readonly why: string }
  | { readonly kind: 'not expressible' | 'not run'; readonly why: string }
  /** A cross-client case in which this client neither writes nor reads. */
  | { readonly kind: 'other client' };

/** Each client's outcomes, by case number. */
export type Outcomes = Readonly<Record<Client, ReadonlyMap<number, Outcome>>>;

/** Runs the whole catalog: each client's own cases, then the cross-client ones. */
export async function runCatalog(target: Target): Promise<Outcomes> {
  const isRemote = /^https?:/.test(target.path);
  const kind: TargetKind = isRemote ? 'kvorum' : 'local';
  // In-memory databases are independent, so clients run concurrently. On a shared one they take turns, Deno first,
  // because it can delete any leftover key.
  const participants = target.grpc === undefined ? clients : clusterClients;
  const results: Results = new Map();
  const runAlone = async (client: Client): Promise<void> => {
    results.set(client, await runCases(client, target));
  };
  if (isRemote) for (const client of participants) await runAlone(client);
  else await Promise.all(participants.map(runAlone));
  const folder = isRemote ? undefined : await mkdtemp(join(tmpdir(), 'kvorum-cross-'));
  const shared = folder === undefined ? target : { path: join(folder, 'kv.sqlite3') };
  try {
    // The npm client opens the file after Deno, so it reads a file created by Deno's newer SQLite, as users do.
    for (const client of participants) await addResults(results, client, shared, 'write');
    for (const client of participants) await addResults(results, client, shared, 'read');
  } finally {
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  }
  const outcomes = (client: Client): ReadonlyMap<number, Outcome> =>
    outcomesOf(client, kind, results.get(client) ?? []);
  return { deno: outcomes('deno'), npm: outcomes('npm'), kvorum: outcomes('kvorum') };
}

type Results = Map<Client, readonly CaseResult[]>;

async function addResults(
  results: Results,
  client: Client,
  target: Target,
  step: 'write' | 'read',
): Promise<void> {
  const own = results.get(client) ?? [];
  results.set(client, [...own, ...(await runCases(client, target, { step }))]);
}

/** Returns an outcome for every case. A case without a result counts as failed. */
export function outcomesOf(
  client: Client,
  kind: TargetKind,
  results: readonly CaseResult[],
): ReadonlyMap<number, Outcome> {
  return new Map(
    catalog.map((it): [number, Outcome] => {
      if ('leftOut' in it) return [it.number, { kind: 'not run', why: it.leftOut }];
      if ('writer' in it) {
        const takesPart = it.writer === client || it.readers.includes(client);
        if (!takesPart) return [it.number, { kind: 'other client' }];
        if (it.writer === 'kvorum' && kind === 'local') {
          return [it.number, { kind: 'not run', why: 'needs a server' }];
        }
      } else {
        const reason = reasonNotToRun(it, client, kind);
        if (reason !== undefined) return [it.number, reason];
      }
      const own = results.filter(({ number }) => number === it.number);
      const failure = own.find(({ outcome }) => outcome === 'failed');
      if (failure !== undefined) {
        return [it.number, { kind: 'failed', why: failure.reason ?? '' }];
      }
      return [
        it.number,
        own.length > 0
          ? { kind: 'passed' }
          : { kind: 'failed', why: 'the client reported no result' },
      ];
    }),
  );
}
