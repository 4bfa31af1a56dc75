/** One server of Kvorum or of PostgreSQL with default settings, behind its usual Node.js client. */
import { setTimeout as sleep } from 'node:timers/promises';

import { invariant } from '../../../base/invariant.ts';
import { openKv } from '../../../client/index.ts';
import { nodeCommand, planNodes, waitFor } from '../../../tools/launcher/index.ts';
import { keepCalling } from '../load/kv-load.ts';
import { startLonePostgres } from '../postgres/servers.ts';
import { settle, type Processes } from '../processes.ts';
import { bytesIn } from './disk-use.ts';
import type { Document } from './packages.ts';
import { WriteCauses } from './write-causes.ts';

const sampleMs = 100;
/** Longer than a node waits before its last checkpoint. */
const checkpointMs = 4000;

export type Put = (key: string, document: Document) => Promise<unknown>;

export type Footprint = {
  readonly tableBytes: number;
  readonly directoryBytes: number;
  readonly causes: ReadonlyMap<string, number>;
};

/** Starts a server, runs `load`, and returns once the server has written all that the load causes. */
export type Measure = (
  processes: Processes,
  load: (put: Put) => Promise<void>,
) => Promise<Footprint>;

/** `program` is that of another build. */
export function kvorumServer(basePort: number, program?: string): Measure {
  return async (processes, load) => {
    const [plan] = planNodes({ nodes: 1, basePort }, processes.folder('kvorum'), [
      '--log-level=error',
    ]);
    invariant(plan !== undefined, 'one node gets a plan');
    const { pid = 0 } = processes.start(nodeCommand(plan.args, { program }));
    await waitFor('the node', async () => {
      const response = await fetch(`${plan.httpUrl}/readyz`).catch(() => undefined);
      await response?.body?.cancel();
      return response?.ok === true || undefined;
    });
    const kv = processes.own(await openKv({ endpoints: [plan.grpcAddress], timeoutMs: 60_000 }));
    const causes = new WriteCauses(plan.directory);
    const sampleDuring = async (work: Promise<unknown>): Promise<unknown> =>
      await keepCalling(1, work, async () => {
        causes.sample();
        await sleep(sampleMs);
      });
    await sampleDuring(load(async (key, document) => await kv.set(['documents', key], document)));
    await sampleDuring(sleep(checkpointMs));
    await settle([pid], { ms: 3000, coreShareMax: 0.03, waitMsMax: 600_000 });
    return {
      tableBytes: bytesIn(plan.directory, /\.(?:ldb|values)$/),
      directoryBytes: bytesIn(plan.directory),
      causes: causes.totals(),
    };
  };
}

export function postgresServer(port: number, connections: number): Measure {
  return async (processes, load) => {
    const { pool, directory } = await startLonePostgres(processes, { port, connections });
    await pool.query('CREATE TABLE documents (key text PRIMARY KEY, body jsonb NOT NULL)');
    const text =
      'INSERT INTO documents VALUES ($1, $2) ON CONFLICT (key) DO UPDATE SET body = excluded.body';
    await load(async (key, body) => await pool.query({ name: 'put', text, values: [key, body] }));
    await pool.query('CHECKPOINT');
    const { rows } = await pool.query<{ bytes: string }>(
      "SELECT pg_total_relation_size('documents') AS bytes",
    );
    return {
      tableBytes: Number(rows[0]?.bytes),
      directoryBytes: bytesIn(directory),
      causes: new Map(),
    };
  };
}
