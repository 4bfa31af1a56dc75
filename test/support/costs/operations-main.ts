/** The process of `countOperations`. One client calls the leader of three nodes, and each of the four has its own copy of the code. */
import type { HeapProfiler } from 'node:inspector';
import { Session } from 'node:inspector/promises';
import type { Kv } from '../../../client/index.ts';
import type { ClientConnection } from '../../../net/index.ts';
import type { DialPeer } from '../../../rpc/index.ts';
import { seededRandom } from '../seeded-random.ts';
import type { Accept, Member, startMember } from './counted-node.ts';
import { operationNames, repeats, sideNames } from './operations.ts';
import type { Count, Counts, OperationName, SideName } from './operations.ts';
import { codeOf, load, sandbox, useManualTime } from './sandbox.ts';

type Operation = (at: number) => Promise<unknown>;

const names = ['n1', 'n2', 'n3'];
/** The first calls open a session, compile code and fill caches. */
const warmUps = 50;
const { clock } = sandbox;
const profiler = new Session();
const listeners = new Map<string, Accept>();
/** The messages that each copy has sent. */
const sent = new Map<string, number>();
const countSent = (copy: string): void => void sent.set(copy, (sent.get(copy) ?? 0) + 1);

function dialerOf(from: string): DialPeer {
  return (address, method) => (handlers) => {
    const [to = ''] = address.split(':');
    const end = (): void => clock.soon(() => handlers.onEnd({ kind: 'lost', reason: 'closed' }));
    const write = (bytes: Uint8Array): void => {
      countSent(to);
      clock.soon(() => handlers.onMessage(bytes));
    };
    const server = listeners.get(to)?.(method, { write, end });
    if (server === undefined) end();
    return {
      write: (bytes, onWritten) => {
        countSent(from);
        clock.soon(() => server?.onMessage(bytes));
        clock.soon(onWritten);
      },
      close: () => clock.soon(() => server?.onEnd()),
    };
  };
}

function counting(connection: ClientConnection, node: string): ClientConnection {
  const stream: ClientConnection['stream'] = (path, handler, options) => {
    const onMessage = (message: Uint8Array): void => {
      countSent(node);
      handler.onMessage(message);
    };
    const call = connection.stream(
      path,
      { onMessage, onEnd: (end) => handler.onEnd(end) },
      options,
    );
    return {
      write: (message, onWritten) => {
        countSent('client');
        call.write(message, onWritten);
      },
      end: (last) => {
        if (last) countSent('client');
        call.end(last);
      },
      cancel: (reason) => call.cancel(reason),
      hold: (isHeld) => call.hold(isHeld),
    };
  };
  return Object.create(connection, { stream: { value: stream } });
}

/** Passes at least one step of time. */
async function finish<T>(work: Promise<T>, stepMs = 1): Promise<T> {
  const state = { isOver: false };
  const end = (): void => void (state.isOver = true);
  work.then(end, end);
  for (let left = 1000; !state.isOver; left -= 1) {
    if (left === 0) throw new Error('the work has not finished');
    await clock.advance(stepMs);
  }
  return await work;
}

const user = (at: number): object => ({ name: 'Ada Lovelace', credits: at, tags: ['a', 'b'] });
const keyOf = (at: number) => ['users', at % 50];

async function operationsOf(kv: Kv): Promise<Record<OperationName, Operation>> {
  for (let at = 0; at < 50; at += 1) await finish(kv.set(keyOf(at), user(at)));
  let onDelivered: (() => void) | undefined;
  void kv.listenQueue(() => onDelivered?.());
  return {
    get: (at) => kv.get(keyOf(at)),
    set: (at) => kv.set(keyOf(at), user(at)),
    transaction: (at) =>
      kv.transaction(async (tx) => {
        await tx.get(keyOf(at));
        tx.set(keyOf(at), user(at));
      }),
    list: () => Array.fromAsync(kv.list({ prefix: ['users'] }, { limit: 20 })),
    delivery: (at) =>
      Promise.all([new Promise<void>((resolve) => (onDelivered = resolve)), kv.enqueue(user(at))]),
  };
}

/** esbuild precedes the code of each source file with its path. */
function filesOf(code: string): (offset: number) => string {
  const starts = [...code.matchAll(/^\/\/ (\S+\.ts)$/gm)];
  return (offset) => starts.findLast(({ index }) => index <= offset)?.[1] ?? 'the bundle';
}

const fileAt = { client: filesOf(codeOf('clients')), node: filesOf(codeOf('node')) };
const copyOf = (url: string): string | undefined => /\/(\w+)\.cjs$/.exec(url)?.[1];

/** An allocation inside a built-in function belongs to its caller. */
function addBytes(
  node: HeapProfiler.SamplingHeapProfileNode,
  caller: string | undefined,
  bytes: Map<string | undefined, number>,
): void {
  const { url } = node.callFrame;
  const copy = url === '' || url.startsWith('node:') ? caller : copyOf(url);
  bytes.set(copy, (bytes.get(copy) ?? 0) + node.selfSize);
  for (const child of node.children) addBytes(child, copy, bytes);
}

async function count(operation: Operation): Promise<(copy: string) => Count> {
  const repeat = async (times: number): Promise<void> => {
    for (let at = 0; at < times; at += 1) await finish(operation(at));
  };
  await repeat(warmUps);
  await profiler.post('Profiler.takePreciseCoverage');
  sent.clear();
  await profiler.post('HeapProfiler.startSampling', {
    samplingInterval: 61,
    includeObjectsCollectedByMajorGC: true,
    includeObjectsCollectedByMinorGC: true,
  });
  await repeat(repeats);
  const { profile } = await profiler.post('HeapProfiler.stopSampling');
  const { result } = await profiler.post('Profiler.takePreciseCoverage');
  const bytes = new Map<string | undefined, number>();
  addBytes(profile.head, undefined, bytes);
  return (copy) => {
    const functions: Record<string, number> = {};
    const script = result.find(({ url }) => copyOf(url) === copy);
    for (const {
      functionName,
      ranges: [range],
    } of script?.functions ?? []) {
      const file = fileAt[copy === 'client' ? copy : 'node'](range?.startOffset ?? 0);
      // esbuild adds a number, or an underscore, to a name that two files declare.
      const name = `${file} ${functionName.replace(/^_|\d+$/g, '') || '(anonymous)'}`;
      if (range?.count && !/^(?:test|verify)\//.test(file))
        functions[name] = (functions[name] ?? 0) + range.count;
    }
    return { functions, bytes: bytes.get(copy) ?? 0, messages: sent.get(copy) ?? 0 };
  };
}

async function main(): Promise<void> {
  useManualTime();
  const clientRandom = seededRandom(0);
  Math.random = () => clientRandom.next();
  profiler.connect();
  await profiler.post('Profiler.enable');
  await profiler.post('Profiler.startPreciseCoverage', { callCount: true });
  const starting = names.map(async (name, at): Promise<Member> => {
    const start: typeof startMember = load('node', `${name}.cjs`).startMember;
    const listen = (accept: Accept): void => void listeners.set(name, accept);
    const random = seededRandom(at + 1);
    return await start(name, names, { clock, random, dialPeer: dialerOf(name), listen });
  });
  const members = await finish(Promise.all(starting), 50);
  // The leader is elected, and raises the cluster version.
  await clock.advance(5000);
  const leader = members.find(({ isLeader }) => isLeader());
  if (leader === undefined) throw new Error('there is no leader');
  const leaderName = names[members.indexOf(leader)] ?? '';
  const copies: Record<SideName, string> = {
    client: 'client',
    leader: leaderName,
    follower: names.find((name) => name !== leaderName) ?? '',
  };
  const connect = () => counting(leader.connect(), leaderName);
  sandbox.embedded = { connect, close: () => Promise.resolve() };
  const kv: Kv = await finish(load('clients', 'client.cjs').main.openKv(':memory:'));
  const operations = await operationsOf(kv);
  const counts: Partial<Counts> = {};
  for (const name of operationNames) {
    const countOf = await count(operations[name]);
    const bySide = sideNames.map((side) => [side, countOf(copies[side])]);
    counts[name] = Object.fromEntries(bySide);
  }
  process.stdout.write(JSON.stringify(counts), () => process.exit());
}

void main();
