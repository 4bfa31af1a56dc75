/**
 * Measures what signed tokens cost one node: the rate of gets against a stored token with the same prefixes, and the
 * memory while many users make one call each.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

import { Command } from 'commander';

import { kvMethods } from '../../../api/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { openKv } from '../../../client/index.ts';
import { signToken } from '../../../client/token.ts';
import { runLoad } from '../../../cmd/bench/index.ts';
import { LoadClient } from '../../../net/index.ts';
import { kvorumProgram, nodeCommand, planNodes } from '../../../tools/launcher/index.ts';
import type { NodePlan } from '../../../tools/launcher/index.ts';
import { median, print, reportTargets, type Target } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { clock, connectionsPerNode } from '../load/grpc-load.ts';
import { drive } from '../load/http1-load.ts';
import { commitAll, elapsed, keepCalling, timeOf } from '../load/kv-load.ts';
import { cpuUs, Processes, residentMiB } from '../processes.ts';

type Options = { users: number; rounds: number; duration: number; basePort: number };
type Node = NodePlan & { readonly pid: number };
/** Returns the gets per second. */
type Load = (node: Node, token: string, ms: number) => Promise<number>;

const keyCount = 101;
const keyOf = (count: number): string[] => ['products', `p${count % keyCount}`];
const value = 'x'.repeat(100);
const callers = 64;
const usersPerSample = 1000;
const ratioMin = 0.9;
/** Of the peak in the second half of the users, against that in the first. */
const growthMax = 1.15;

/** The keys vary, because a node remembers the last few heads of a connection with their grants. */
const requestWith = (token: string, count: number): string =>
  `GET /v2/json/keys/${keyOf(count).join('/')} HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer ${token}\r\n\r\n`;

/** Returns the milliseconds until `next` has no more requests. */
async function sendAll({ httpUrl }: Node, next: () => string | undefined): Promise<number> {
  return await timeOf(() =>
    Promise.all(Array.from({ length: callers }, () => drive(httpUrl, next))),
  );
}

const loads: Readonly<Record<string, Load>> = {
  client: async ({ grpcAddress }, token, ms) => {
    await using kv = await openKv({ endpoints: [grpcAddress], token });
    return await keepCalling(callers, elapsed(ms), (count) => kv.get(keyOf(count)));
  },
  gRPC: async ({ grpcAddress }, token, durationMs) => {
    using client = await LoadClient.open(
      {
        endpoints: [grpcAddress],
        connectionsPerEndpoint: connectionsPerNode,
        fields: [['authorization', `Bearer ${token}`]],
      },
      { clock },
    );
    const { path, request } = kvMethods.Get;
    const message = request.encode({ keys: [encodeKey(keyOf(0))] }).finish();
    const get = { path, message, responseBytesMin: value.length, accepts: () => true };
    const load = { concurrency: callers, warmupMs: 0, durationMs };
    const { perSecond, errors } = await runLoad(() => get, load, { client, clock });
    if (Object.keys(errors).length > 0) throw new Error(`gets failed: ${JSON.stringify(errors)}`);
    return perSecond;
  },
  JSON: async (node, token, ms) => {
    const isOver = elapsed(ms);
    let count = 0;
    const tookMs = await sendAll(node, () => (isOver() ? undefined : requestWith(token, count++)));
    return (1000 * count) / tookMs;
  },
};

async function compareGets(
  node: Node,
  tokens: { readonly signed: string; readonly stored: string },
  { rounds, duration: ms }: Options,
): Promise<void> {
  const kinds = ['signed', 'stored'] as const;
  for (const [name, load] of Object.entries(loads)) {
    const ratios = [];
    const costRatios = [];
    for (const kind of kinds) await load(node, tokens[kind], 6 * ms);
    for (let round = 0; round < rounds; round += 1) {
      const rates = { signed: 0, stored: 0 };
      const costs = { ...rates };
      for (const kind of round % 2 === 0 ? kinds : kinds.toReversed()) {
        const before = cpuUs([node.pid]);
        rates[kind] = await load(node, tokens[kind], ms);
        costs[kind] = (cpuUs([node.pid]) - before) / rates[kind];
      }
      ratios.push(rates.signed / rates.stored);
      costRatios.push(costs.signed / costs.stored);
    }
    const ratio = median(ratios) ?? Number.NaN;
    const text = `${name}: ${ratio.toFixed(2)} of the rate with a stored token, at least ${ratioMin}; ${median(costRatios)?.toFixed(2)} times the node's CPU`;
    reportTargets([{ text, isMet: ratio >= ratioMin }]);
  }
}

async function visit(
  node: Node,
  users: number,
  sign: (user: number) => Promise<string>,
): Promise<Target> {
  const samples = [residentMiB(node.pid, 'RssAnon')];
  const before = cpuUs([node.pid]);
  let ms = 0;
  for (let from = 0; from < users; from += usersPerSample) {
    const length = Math.min(usersPerSample, users - from);
    const tokens = await Promise.all(Array.from({ length }, (_, at) => sign(from + at)));
    const requests = tokens.map(requestWith);
    ms += await sendAll(node, () => requests.pop());
    samples.push(residentMiB(node.pid, 'RssAnon'));
  }
  const us = (cpuUs([node.pid]) - before) / users;
  print(
    `${users} users: ${Math.round((1000 * users) / ms)} first calls/s, ${Math.round(us)} µs CPU each`,
  );
  const peakUntil = (part: number): number =>
    Math.round(Math.max(...samples.slice(0, 1 + part * samples.length)));
  print(
    `peak MiB at first, and after each tenth: ${Array.from({ length: 11 }, (_, at) => peakUntil(at / 10)).join(' ')}`,
  );
  const growth = peakUntil(1) / peakUntil(0.5);
  return {
    text: `all users take ${growth.toFixed(2)} times the memory of half of them, at most ${growthMax}`,
    isMet: growth <= growthMax,
  };
}

async function main(options: Options): Promise<void> {
  await using processes = new Processes();
  const [plan] = planNodes({ nodes: 1, basePort: options.basePort }, processes.folder('node'), [
    '--log-level=error',
  ]);
  const pid = plan && processes.start(nodeCommand(plan.args)).pid;
  if (plan === undefined || pid === undefined) throw new Error('the node did not start');
  const kvorum = async (line: string): Promise<string> => {
    const args = [
      kvorumProgram,
      ...line.split(' '),
      '--output=raw',
      `--endpoint=${plan.grpcAddress}`,
    ];
    return (await promisify(execFile)(process.execPath, args)).stdout.trim();
  };
  await using kv = await openKv({ endpoints: [plan.grpcAddress], timeoutMs: 60_000 });
  await commitAll(kv, { to: keyCount }, (commit, count) => commit.set(keyOf(count), value));
  const signingKey = await kvorum('signing-key create');
  const sign = async (user: number): Promise<string> => {
    const subject = `u${user}`;
    const own = ['users', subject];
    return await signToken(signingKey, {
      database: 'default',
      subject,
      expireIn: 3_600_000,
      read: [own, ['products']],
      write: [own],
    });
  };
  const stored = await kvorum('token create --prefix users/u0 --prefix products --expire-in 1h');
  const listed = await kvorum('token list');
  const node = { ...plan, pid };
  await compareGets(node, { signed: await sign(0), stored }, options);
  reportTargets([
    await visit(node, options.users, sign),
    { text: 'no token was stored', isMet: (await kvorum('token list')) === listed },
  ]);
}

export const command = new Command()
  .option('--users <n>', 'users who make one call each', integer(), 200_000)
  .option('--rounds <n>', 'runs of each protocol with each token', integer(), 15)
  .option('--duration <time>', 'measured time of a run', duration, 500)
  .option('--base-port <port>', "the first of the node's ports", integer(), 26_512)
  .action(main);
