/** Runs the comparisons with Deno's local database through `kvorum/deno-kv`, in every runtime. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import { clusterToken, slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import type { CaseResult } from './case-runner.ts';
import { runDeno, runThroughModule, runtimes } from './client-process.ts';
import type { Runtime } from './client-process.ts';
import { withoutAdvice } from './differential/tolerated.ts';
import type { Refusal } from './refusals/mistakes.ts';

/** An import changes no global, so a Worker has to import the module itself. */
const workers = ['a Worker', 'a Worker from a file'];

type Outcomes = Record<string, string>;

/** Expects these calls to fail with a `TypeError` in other words than Deno's. `when` is empty for an observation. */
function reworded(when: '' | 'sync ' | 'async ', names: readonly string[]): object {
  const error: unknown = expect.stringMatching(`^${when}TypeError`);
  return Object.fromEntries(names.map((name) => [name, error]));
}

const everywhere = {
  // In a local database that write races with the close.
  'a write just before close': 'true',
  // The engine's own message, which names the first property that is read.
  ...reworded('sync ', ['no mutation']),
};

const outsideDeno = {
  // Only Deno can store the first two. It refuses the stream too.
  ...reworded('', ['a CryptoKey beside a Buffer', 'a DOMException', 'a stream in a value']),
  // These runtimes quote and indent differently.
  inspection: expect.stringMatching(/Kv {}.*KvListIterator {}.*\(empty\).*check\(.*enqueue\(/),
};

/** What differs from Deno's local database, by the name of the observation or the invalid call. */
const differences = (local: Outcomes): Record<Runtime, object> => ({
  Deno: {
    // The module returns a Buffer as a Buffer, as `@deno/kv` does.
    'a CryptoKey beside a Buffer': local['a CryptoKey beside a Buffer']?.replace(
      'Uint8Array(4) [ 115, 97, 108, 116 ]',
      '<Buffer 73 61 6c 74>',
    ),
  },
  'Node.js': outsideDeno,
  // Bun's engine is not V8, whose words Deno passes on. Our serializer for Bun cannot recognize a proxy.
  Bun: {
    ...outsideDeno,
    ...reworded('', ['a function in a value']),
    ...reworded('sync ', ['no check', 'a set of a function in a commit']),
    ...reworded('async ', [
      ...[
        'a function',
        'a symbol',
        'a promise',
        'a WeakMap',
        'shared memory',
        'detached memory',
      ].map((what) => `${what} as value`),
      'a function within a value',
      'shared bytes within a value',
      'a message that is a function',
    ]),
    'a proxy as value': expect.stringContaining('"ok":true'),
  },
});

/** Case 193 expects a node to refuse `enqueue`. Case 5 needs a NaN with a sign, which Bun's engine lacks. */
const failingCases: Record<Runtime, number[]> = { Deno: [193], 'Node.js': [193], Bun: [5, 193] };

/** Runs a program in `runtime`, or else with Deno's own API, and returns what it prints. */
async function run([name, ...args]: readonly string[], runtime?: Runtime): Promise<string> {
  const program = `test/system/clients/${name}`;
  const { exitCode, stdout, stderr } = await (runtime === undefined
    ? runDeno(program, args)
    : runThroughModule(runtime, program, args, clusterToken));
  if (exitCode !== 0) throw new Error(`${name} exited with ${exitCode}: ${stderr}`);
  return stdout;
}

async function outcomesIn(path: string, runtime?: Runtime): Promise<Outcomes> {
  const seen = JSON.parse(
    await run(['preload/deno-main.ts', 'strict', path, ...workers], runtime),
  ) as Outcomes;
  const refusals = JSON.parse(await run(['refusals/deno-main.ts', path], runtime)) as Refusal[];
  for (const { mistake, when, what } of refusals) seen[mistake] = `${when} ${withoutAdvice(what)}`;
  return seen;
}

async function stepsIn(path: string, runtime?: Runtime): Promise<string[]> {
  const results = JSON.parse(
    await run(['differential/deno-main.ts', '5', '1000', path], runtime),
  ) as string[];
  return results.map((result) =>
    result
      // Each runtime prints a buffer's properties and a lone surrogate in its own way.
      .replaceAll(/\[(buffer|byteLength|byteOffset)]/g, '$1')
      .replaceAll(String.raw`\ud800`, '\ufffd')
      // The invalid calls compare these words.
      .replace(/^error: .* could not be cloned.*/, 'error: not cloned'),
  );
}

let local: Outcomes;
let localSteps: string[];
beforeAll(async () => {
  local = await outcomesIn(':memory:');
  localSteps = await stepsIn(':memory:');
});

describe.concurrent.each(runtimes)('in %s', (runtime) => {
  // Each runtime has its own node, because most of the catalog's time is spent waiting.
  let cluster: TestCluster | undefined;
  let url = '';
  beforeAll(async () => {
    cluster = await startKvCluster({ ...slowElections, count: 1 });
    url = cluster.node('n1').httpUrl;
  });
  afterAll(async () => {
    await cluster?.close();
  });
  const inTurn = { concurrent: false };

  async function runCases(...args: readonly string[]): Promise<CaseResult[]> {
    const lines = (await run(['deno-main.ts', ...args], runtime)).trim().split('\n');
    return lines.map((line) => JSON.parse(line) as CaseResult);
  }

  // This comes first, because it needs an empty queue.
  test.each(['a node', 'memory'])('%s has the same classes and errors', inTurn, async (where) => {
    const seen = await outcomesIn(where === 'memory' ? ':memory:' : url, runtime);
    expect(seen).toEqual({ ...local, ...everywhere, ...differences(local)[runtime] });
  });

  test('random steps have the same results', inTurn, async () => {
    expect(await stepsIn(url, runtime)).toEqual(localSteps);
  });

  test("the catalog's cases for Deno pass", inTurn, async () => {
    // The catalog runs Deno's cases of queues only on a local database, which here is a directory.
    const [onNode, ofQueues] = await Promise.all([
      runCases('--target', url),
      runCases('--only', '169,171,175'),
    ]);
    expect(onNode.length).toBeGreaterThan(100);
    expect(ofQueues).toHaveLength(3);
    const failed = [...onNode, ...ofQueues].filter(({ outcome }) => outcome === 'failed');
    expect(failed).toMatchObject(failingCases[runtime].map((number) => ({ number })));
  });
});
