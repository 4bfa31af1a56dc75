/**
 * Moves equal databases between two groups, without and with a delay between the groups. Each group has one node, so the
 * move without delay is as fast as the machine allows.
 */
import { randomBytes } from 'node:crypto';
import { Command } from 'commander';
import { openKv, type Kv } from '../../../client/index.ts';
import {
  launchWithRoutes,
  Link,
  LinkState,
  noLinkFaults,
  waitFor,
} from '../../../tools/launcher/index.ts';
import { createDatabase } from '../../lib/databases.ts';
import { print, progress, reportTargets, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchGroups } from '../groups/cluster.ts';
import { commitAll } from '../load/kv-load.ts';
import { Processes } from '../processes.ts';

type Options = Readonly<Record<'entries' | 'valueBytes' | 'roundTrip', number>>;

/** 4 MB a second, which is more than one batch for each round trip of 100 ms. */
const steady = { everyMs: 10, bytes: 40_000 };

const valueOf = (bytes: number): Uint8Array => new Uint8Array(randomBytes(bytes));

/** Writes without waiting for responses, until `moved` settles. Rejects if a write fails. */
async function writeDuring(kv: Kv, moved: Promise<unknown>): Promise<void> {
  const startedAt = performance.now();
  const writes: Promise<string>[] = [];
  const timer = setInterval(() => {
    while (writes.length * steady.everyMs < performance.now() - startedAt)
      writes.push(kv.set(['steady', writes.length], valueOf(steady.bytes)).then(() => '', String));
  }, steady.everyMs);
  await moved.finally(() => clearInterval(timer));
  const failure = (await Promise.all(writes)).find(Boolean);
  if (failure !== undefined) throw new Error(`a write failed: ${failure}`);
}

async function main({ entries, valueBytes, roundTrip }: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchGroups(processes, 1);
  const link = new LinkState();
  const routes: Record<number, number> = {};
  for (const target of cluster.peerPorts.slice(0, 2))
    routes[target] = processes.own(await Link.open({ target, forward: link, back: link })).port;
  const launch = launchWithRoutes(routes);
  const [source, target] = [await cluster.add(launch), await cluster.add(launch)];
  const { groups } = cluster.admin;
  await groups.setBalancer(false);

  const measure = async (name: string, roundTripMs: number, hasWrites = false): Promise<number> => {
    progress(name);
    const database = await createDatabase(cluster.admin, name, source.name);
    await using kv = await openKv({ endpoints: source.endpoints, token: database.token });
    const perCommit = Math.min(1000, Math.floor(500_000 / valueBytes));
    await commitAll(
      kv,
      { to: name === 'warm-up' ? entries / 5 : entries, perCommit },
      (commit, key) => commit.set(['entries', key], valueOf(valueBytes)),
    );
    const hasNoCopy = async (): Promise<true | undefined> =>
      (await groups.list()).groups[0]?.copies === 0 || undefined;
    await waitFor('the release of the last copy', hasNoCopy, { timeoutMs: 60_000 });
    link.faults = { ...noLinkFaults, delayMs: roundTripMs / 2 };
    const startedAt = performance.now();
    await groups.move(database.id, target.name);
    const moved = groups.awaitMove(database, target.name);
    if (hasWrites) await writeDuring(kv, moved);
    if ((await moved) !== target.name) throw new Error('the move was cancelled');
    return (performance.now() - startedAt) / 1000;
  };
  await measure('warm-up', 0);
  const seconds = {
    near: await measure('near', 0),
    far: await measure('far', roundTrip),
    'far, under writes': await measure('written', roundTrip, true),
  };
  const rows = Object.entries(seconds).map(([name, took]) => [
    name,
    took.toFixed(1),
    (seconds.near / took).toFixed(2),
  ]);
  print(table(['target', 'seconds', 'share of the near rate'], rows));
  reportTargets([
    {
      text: 'the far move has half the rate of the near move',
      isMet: seconds.far <= 2 * seconds.near,
    },
  ]);
}

export const command = new Command()
  .option('--entries <n>', 'in each database', integer(), 100_000)
  .option('--value-bytes <n>', 'of each entry', integer(), 1000)
  .option('--round-trip <time>', 'between the groups', duration, 100)
  .action(main);
