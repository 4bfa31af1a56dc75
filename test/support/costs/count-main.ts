/** The process of `countCosts`. Each run has a new node in memory and a new client, on one manual clock. */
import { Session } from 'node:inspector/promises';
import { pause } from '../../../base/clock.ts';
import type { Kv } from '../../../client/index.ts';
import type { EmbeddedNode } from '../../../node/embedded/embedded-services.ts';
import { idioms } from '../../client/costs/idioms.ts';
import type { Idiom } from '../../client/costs/idioms.ts';
import { ManualClock } from '../manual-clock.ts';
import { seededRandom } from '../seeded-random.ts';
import type { ClientName, Cost, Costs, CostsByIdiom } from './count.ts';
import { fetchThrough, LockstepLink, roundTripMs } from './lockstep-link.ts';
import { load, sandbox, useManualTime } from './sandbox.ts';

const profiler = new Session();

/** Returns the client's work since the last call. V8 counts nested ranges, and omits those that have their parent's count. */
async function takeWork(): Promise<number> {
  const { result } = await profiler.post('Profiler.takePreciseCoverage');
  const ranges = result
    .filter(({ url }) => url.endsWith('clients.cjs'))
    .flatMap(({ functions }) => functions.flatMap((each) => each.ranges))
    .toSorted((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset);
  const parents: typeof ranges = [];
  let work = 0;
  for (const range of ranges) {
    while ((parents.at(-1)?.endOffset ?? Infinity) <= range.startOffset) parents.pop();
    work += (range.count - (parents.at(-1)?.count ?? 0)) * (range.endOffset - range.startOffset);
    parents.push(range);
  }
  return work;
}

/** A versionstamp begins with the index of its log entry. */
async function appendEntry(kv: Kv): Promise<number> {
  const { versionstamp } = await kv.set(['mark'], true);
  return Number.parseInt(versionstamp.slice(0, 16), 16);
}

async function main(): Promise<void> {
  useManualTime();
  const { openMemoryNode } = load('node');
  profiler.connect();
  await profiler.post('Profiler.enable');
  await profiler.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  const clients = load('clients');

  const count = async (client: ClientName, idiom: Idiom, size: number): Promise<Cost> => {
    const clock = (sandbox.clock = new ManualClock());
    const random = seededRandom(1);
    Math.random = () => random.next();
    const link = new LockstepLink(clock);
    const node: EmbeddedNode = await link.finish(openMemoryNode({ clock, random }));
    const connect = () => link.hold(node.connect());
    sandbox.embedded = { connect, close: () => Promise.resolve() };
    if (client === 'web') globalThis.fetch = fetchThrough(connect());
    const kv: Kv = await link.finish(
      client === 'main'
        ? clients.main.openKv(':memory:')
        : clients.web.openKv('http://127.0.0.1', { token: 'any' }),
    );
    if (idiom.prepare) await link.finish(idiom.prepare(kv, size));
    const firstEntry = await link.finish(appendEntry(kv));
    const before = link.roundTrips;
    await takeWork();
    await link.finish(idiom.run(kv, size, (share) => pause(clock, share * roundTripMs)));
    const [roundTrips, work] = [link.roundTrips - before, await takeWork()];
    const entries = (await link.finish(appendEntry(kv))) - firstEntry - 1;
    await link.finish(kv[Symbol.asyncDispose]());
    await link.finish(node.close());
    return { roundTrips, entries, work };
  };

  const countSizes = async (client: ClientName, idiom: Idiom): Promise<Costs | string> => {
    try {
      const full = await count(client, idiom, idiom.size);
      return { full, tenth: await count(client, idiom, idiom.size / 10) };
    } catch (error) {
      return String(error);
    }
  };

  const costs: CostsByIdiom = {};
  for (const [name, idiom] of Object.entries(idioms))
    costs[name] = { main: await countSizes('main', idiom), web: await countSizes('web', idiom) };
  process.stdout.write(JSON.stringify(costs));
}

void main();
