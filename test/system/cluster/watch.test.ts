/** Tests watches on real processes: through any node, across the loss of nodes, and with slow readers. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFailed, test } from 'vitest';
import { stringKey } from '../../support/cluster/cluster-client.ts';
import { TestCluster, TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';
import { shareCluster } from '../../support/cluster/shared-cluster.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

async function startCluster(): Promise<TestCluster> {
  const cluster = await TestCluster.start();
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  return cluster;
}

/** Watches `names` through `endpoints` until disposed, pausing after each state. */
class Watcher implements AsyncDisposable {
  /** The states received: each one's versionstamp in hex, and the texts of the keys. */
  readonly states: { readonly at: string; readonly texts: readonly (string | undefined)[] }[] = [];
  readonly #end = new AbortController();
  readonly #client: KvorumClient;
  readonly #over: Promise<void>;

  constructor(
    endpoints: readonly string[],
    names: readonly string[],
    { database, pauseMs = 0 }: { readonly database?: string; readonly pauseMs?: number } = {},
  ) {
    this.#client = new KvorumClient(
      { endpoints, database, timeoutMs: 20_000 },
      { clock: systemClock },
    );
    this.#over = this.#read(names, pauseMs);
    // A failure is reported when the watcher is closed.
    this.#over.catch(() => undefined);
  }

  get last(): readonly (string | undefined)[] | undefined {
    return this.states.at(-1)?.texts;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#end.abort();
    try {
      await this.#over;
    } finally {
      this.#client.close();
    }
  }

  async #read(names: readonly string[], pauseMs: number): Promise<void> {
    const keys = names.map((name) => stringKey(name));
    const { signal } = this.#end;
    for await (const { entries, versionstamp } of this.#client.watch(keys, { signal })) {
      this.states.push({
        at: Buffer.from(versionstamp ?? []).toString('hex'),
        texts: entries.map(({ value }) => value && Buffer.from(value.bytes).toString()),
      });
      if (pauseMs > 0) await sleep(pauseMs);
    }
  }
}

function expectRising(watcher: Watcher): void {
  const stamps = watcher.states.map(({ at }) => at);
  expect(stamps).toEqual([...new Set(stamps)].toSorted());
}

describe('without faults', () => {
  const newDatabase = shareCluster();

  test('a watch on one node delivers writes made through another, for its keys only', async () => {
    const { cluster, database, connect } = await newDatabase();
    const [first, second] = [connect(cluster.node('n1')), cluster.node('n2')];
    await using watcher = new Watcher([second.endpoint], ['a', 'b'], { database });
    await waitFor('the first state', () => watcher.last);
    expect(watcher.last).toEqual([undefined, undefined]);
    await first.set('a', '1');
    await waitFor('the change', () => watcher.last?.[0]);
    await first.set('c', '1');
    await first.set('b', '2');
    await waitFor('the next change', () => watcher.last?.[1]);
    expect(watcher.states.map(({ texts }) => texts)).toEqual([
      [undefined, undefined],
      ['1', undefined],
      ['1', '2'],
    ]);
  });

  test('a slow reader gets few of a thousand fast writes, but gets the last', async () => {
    const { cluster, database, connect } = await newDatabase();
    const node = cluster.node('n1');
    const client = connect(node);
    const pauseMs = 100;
    const beganAt = performance.now();
    await using watcher = new Watcher([node.endpoint], ['k'], { database, pauseMs });
    await waitFor('the first state', () => watcher.last);
    await Promise.all(
      Array.from({ length: 10 }, async (_, caller) => {
        for (let count = 0; count < 100; count++) await client.set('k', `${caller} ${count}`);
      }),
    );
    await client.set('k', 'last');
    await waitFor('the last state', () => (watcher.last?.[0] === 'last' ? true : undefined));
    // However long the writes take, the reader gets one state per pause, because only the newest is queued.
    expect(watcher.states.length).toBeLessThan((performance.now() - beganAt) / pauseMs + 2);
    expectRising(watcher);
  });

  test('kvorum kv watch prints changes, and Ctrl-C ends it', async () => {
    const { cluster, database, connect } = await newDatabase();
    const node = cluster.node('n1');
    const client = connect(node);
    const target = ['--endpoint', node.endpoint, '--db', database];
    const watch = new TestProcess(['kv', 'watch', 'k', '--output', 'ndjson', ...target]);
    await waitFor('the first line', () => (watch.output.includes('\n') ? true : undefined));
    await client.set('k', 'v');
    await waitFor('the second line', () =>
      watch.output.split('\n').length > 2 ? true : undefined,
    );
    watch.signal('SIGINT');
    expect(await watch.exited).toEqual({ code: 130, signal: null });
    const lines = watch.output.trimEnd().split('\n');
    expect(lines.map((line) => (JSON.parse(line) as { entries: unknown }).entries)).toMatchObject([
      [{ key: ['k'], versionstamp: null, changed: true }],
      [{ key: ['k'], value: { $bytes: '76' }, changed: true }],
    ]);
  });
});

test('a watch starts with all acknowledged writes on any node, and with the local state without a leader', async () => {
  await using cluster = await startCluster();
  const leader = await cluster.waitForLeader();
  const others = cluster.nodes.filter((node) => node !== leader);
  for (let round = 0; round < 50; round++) {
    await leader.client.set('a', `${round}`);
    for (const { endpoint } of others) {
      await using watcher = new Watcher([endpoint], ['a']);
      expect(await waitFor('the first state', () => watcher.states[0])).toMatchObject({
        texts: [`${round}`],
      });
    }
  }
  const [left, lost] = others;
  await Promise.all([leader.kill(), lost?.kill()]);
  await using watcher = new Watcher([left?.endpoint ?? ''], ['a']);
  await waitFor('the first state', () => watcher.last);
  expect(watcher.last).toEqual(['49']);
});

test('watches resume after their node stops gracefully, without duplicates', async () => {
  await using cluster = await startCluster();
  const [first, second, third] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')];
  await first.client.set('k', 'before');
  await cluster.waitForCatchUp(second);
  await cluster.waitForCatchUp(third);
  await using watcher = new Watcher([second.endpoint, third.endpoint], ['k']);
  await using single = new Watcher([second.endpoint], ['k']);
  await waitFor('both to begin', () => (watcher.last && single.last ? true : undefined));
  second.process.signal('SIGTERM');
  expect(await second.process.exited).toMatchObject({ code: 0 });
  await first.client.set('k', 'meanwhile', 20_000);
  await waitFor('the change', () => (watcher.last?.[0] === 'meanwhile' ? true : undefined));
  second.start();
  await waitFor('the change', () => (single.last?.[0] === 'meanwhile' ? true : undefined));
  for (const { states } of [watcher, single]) {
    expect(states.map(({ texts }) => texts[0])).toEqual(['before', 'meanwhile']);
  }
});
