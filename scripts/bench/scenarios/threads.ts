/** Measures the leader's CPU time for a call with TLS, with and without client threads. Each connection has one call in flight. */
import { writeFileSync } from 'node:fs';
import { createSecureContext } from 'node:tls';

import { Command } from 'commander';

import { KvorumClient } from '../../../client/transport/client.ts';
import { callOnce, runLoad, startFill, startWorkload } from '../../../cmd/bench/index.ts';
import { createCa, issueCertificate } from '../../../cmd/init/certificates.ts';
import { LoadClient } from '../../../net/index.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { median, print, progress, reportTargets, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { clock, random } from '../load/grpc-load.ts';
import { drive } from '../load/http1-load.ts';
import { valueBytes } from '../load/workloads.ts';
import { cpuUs, Processes, threadCpuUs } from '../processes.ts';

type Options = Readonly<
  Record<'threads' | 'connections' | 'rounds' | 'duration' | 'warmup' | 'basePort', number>
> & { readonly cases: string };
type Leader = {
  readonly cluster: BenchCluster;
  readonly pid: number;
  readonly grpc: string;
  readonly http: string;
  readonly ca: string;
};
type Cost = Readonly<Record<'main' | 'all', number>>;
/** `onCall` returns false once the run is over. */
type Load = (leader: Leader, connections: number, onCall: () => boolean) => Promise<unknown>;

const shape = { keys: 10_000, valueBytes };
const token = 'the-token-of-the-benchmark';
const poolSize = 100;
const untilStopped = { warmupMs: 0, durationMs: 3_600_000 };

async function connect({ grpc, ca }: Leader, count: number): Promise<LoadClient> {
  const fields = [['authorization', `Bearer ${token}`]] as const;
  const options = { endpoints: [grpc], connectionsPerEndpoint: count, fields, tls: { ca } };
  return await LoadClient.open(options, { clock });
}

function grpcLoad(name: 'get' | 'put'): Load {
  return async (leader, concurrency, onCall) => {
    const next = startWorkload(name, shape, { dialect: leader.cluster.dialect, random });
    // All handshakes at once would outlast their timeout. A connection stays open only after a call with the token.
    const pools: LoadClient[] = [];
    using _ = {
      [Symbol.dispose]: () => {
        for (const pool of pools) pool.close();
      },
    };
    for (let left = concurrency; left > 0; left -= poolSize) {
      const length = Math.min(left, poolSize);
      const pool = await connect(leader, length);
      pools.push(pool);
      const get = (): Promise<unknown> => callOnce(pool, leader.cluster.dialect.get(0, 'strong'));
      await Promise.all(Array.from({ length }, get));
    }
    let sent = 0;
    const client: Pick<LoadClient, 'call'> = {
      call: (...args) => pools[sent++ % pools.length]?.call(...args),
    };
    const options = { ...untilStopped, concurrency };
    const run = await runLoad(() => (onCall() ? next() : undefined), options, { client, clock });
    if (Object.keys(run.errors).length > 0) throw new Error(JSON.stringify(run.errors));
  };
}

function jsonLoad(verb: 'GET' | 'PUT', callsPerConnection = Infinity): Load {
  const body = verb === 'PUT' ? JSON.stringify('x'.repeat(valueBytes)) : '';
  const headers = `Host: a\r\nAuthorization: Bearer ${token}\r\nContent-Type: application/json\r\nContent-Length: ${body.length}`;
  const requestOf = (key: number): string =>
    `${verb} /v2/json/keys/users/u${key % shape.keys} HTTP/1.1\r\n${headers}\r\n\r\n${body}`;
  let sent = 0;
  return async ({ http, ca }, length, onCall) => {
    const context = createSecureContext({ ca });
    const keepConnecting = async (): Promise<void> => {
      for (let calls = callsPerConnection; calls === callsPerConnection;) {
        calls = 0;
        const next = (): string | undefined => {
          if (calls === callsPerConnection || !onCall()) return undefined;
          calls += 1;
          return requestOf(sent++);
        };
        await drive(http, next, context);
      }
    };
    await Promise.all(Array.from({ length }, keepConnecting));
  };
}

const loads: Readonly<Record<string, Load>> = {
  get: grpcLoad('get'),
  put: grpcLoad('put'),
  'json-put': jsonLoad('PUT'),
  'json-get': jsonLoad('GET'),
  connect: (leader, _, onCall) => jsonLoad('GET', 1)(leader, 64, onCall),
};

/** Starts to count after 3 ms for each connection, so that the first handshakes are left out. */
async function measure(load: Load, leader: Leader, connections: number, ms: number): Promise<Cost> {
  const read = (): Cost => ({ main: threadCpuUs(leader.pid), all: cpuUs([leader.pid]) });
  let settledAt: number | undefined;
  let calls = 0;
  let before: Cost | undefined;
  let after: Cost | undefined;
  await load(leader, connections, () => {
    const now = performance.now();
    settledAt ??= now + 3 * connections;
    if (now >= settledAt) before ??= read();
    if (now >= settledAt + ms && calls > 0) after ??= read();
    if (before !== undefined && after === undefined) calls += 1;
    return after === undefined;
  });
  if (before === undefined || after === undefined) throw new Error('the load ended early');
  return { main: (after.main - before.main) / calls, all: (after.all - before.all) / calls };
}

async function start(processes: Processes, threads: number, basePort: number): Promise<Leader> {
  const nowMs = Date.now();
  const authority = await createCa(nowMs);
  const request = { nodeName: 'bench', hosts: ['127.0.0.1'], nowMs, days: 1 };
  const { cert, key } = await issueCertificate(authority, request);
  const files = Object.entries({ 'tls-cert': cert, 'tls-key': key, 'token-file': token });
  const flags = files.map(([name, text]) => {
    const path = processes.folder(`${name}-${basePort}`);
    writeFileSync(path, text, { mode: 0o600 });
    return `--${name}=${path}`;
  });
  flags.push(`--client-threads=${threads}`);
  const cluster = new BenchCluster('kvorum', { processes, basePort, flags });
  const endpoints = cluster.endpoints.map((endpoint) => `https://${endpoint}`);
  const ca = authority.cert;
  const admin = processes.own(
    new KvorumClient({ endpoints, token, tls: { ca }, timeoutMs: 2000 }, { clock }),
  );
  const at = await waitFor('a leader', async () => {
    const statuses = endpoints.map((endpoint) => admin.status(endpoint).catch(() => undefined));
    const found = (await Promise.all(statuses)).findIndex((status) => status?.role === 'leader');
    return found === -1 ? undefined : found;
  });
  const [pid = 0, grpc = '', http = ''] = [cluster.pids[at], endpoints[at], cluster.httpUrls[at]];
  const leader = { cluster, pid, grpc, http, ca };
  using client = await connect(leader, 1);
  const { dialect } = cluster;
  const put = dialect.put(0, new Uint8Array(valueBytes));
  await waitFor('a write', async () => (await callOnce(client, put)) === undefined || undefined);
  const fill = startFill(shape, { dialect, random });
  await runLoad(fill, { ...untilStopped, concurrency: 8 }, { client, clock });
  return leader;
}

async function main(options: Options): Promise<void> {
  const { threads, connections, basePort } = options;
  await using processes = new Processes();
  const plain = await start(processes, 0, basePort);
  const threaded = await start(processes, threads, basePort + 100);
  const rows = [];
  const targets = [];
  for (const name of options.cases.split(',')) {
    const load = loads[name];
    if (load === undefined)
      throw new Error(`"${name}" is not one of ${Object.keys(loads).join(', ')}`);
    for (const leader of [plain, threaded])
      await measure(load, leader, connections, options.warmup);
    const rounds: Cost[][] = [];
    while (rounds.length < options.rounds) {
      const costs = [];
      for (const leader of [plain, threaded])
        costs.push(await measure(load, leader, connections, options.duration));
      progress(`${name}: ${costs.map(({ main: us }) => us.toFixed(0)).join(' and ')} µs`);
      rounds.push(costs);
    }
    const summarize = (part: keyof Cost): { readonly cells: string[]; readonly ratio: number } => {
      const [without = 0, withThreads = 0] = [0, 1].map((at) =>
        median(rounds.flatMap((costs) => costs[at]?.[part] ?? [])),
      );
      const ratio = withThreads / without;
      return { cells: [without.toFixed(0), withThreads.toFixed(0), ratio.toFixed(2)], ratio };
    };
    const [own, all] = [summarize('main'), summarize('all')];
    rows.push([name, ...own.cells, ...all.cells]);
    targets.push({
      text: `${name}: at most 0.4 on the main thread, and 1.3 in all`,
      isMet: own.ratio <= 0.4 && all.ratio <= 1.3,
    });
  }
  const columns = ['with threads', 'ratio'];
  print(table(['µs for a call', 'Main thread', ...columns, 'Process', ...columns], rows));
  reportTargets(targets);
}

export const command = new Command()
  .option(
    '--cases <names>',
    'json-get and connect need json-put first',
    Object.keys(loads).join(','),
  )
  .option('--threads <n>', 'client threads of each node', integer(), 1)
  .option('--connections <n>', 'to the leader', integer(), 1000)
  .option('--rounds <n>', 'runs of each workload on each cluster', integer(), 3)
  .option('--duration <time>', 'of a run', duration, 2000)
  .option('--warmup <time>', 'load before the first run of each workload', duration, 5000)
  .option('--base-port <port>', 'start of the range of about 850 ports to use', integer(), 25_790)
  .action(main);
