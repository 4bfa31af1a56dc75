/** Shows that the history checker can fail, with mutants between real nodes and the recording clients. */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { SpaceHistory } from '../../../../verify/chaos/workload/space-history.ts';
import type { Caller } from '../../../../verify/chaos/workload/space-history.ts';
import type { Store } from '../../../../verify/chaos/workload/store.ts';
import { findViolation, RecordedLoad } from '../../../support/cluster/cluster-load.ts';
import { program, TestCluster, waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../../support/cluster/cluster-process.ts';
import { unaryStore } from '../../../support/cluster/stores.ts';

const script = join(dirname(program), '..', 'test', 'soak', 'main.js');

/** Returns the violation found in `history`, and the output of `check-history` on the saved file. */
function checkTwice(history: SpaceHistory, first = 'linearizable') {
  const path = /check-history (?<path>.*)\n$/.exec(first)?.groups?.['path'] ?? '';
  const { status, stdout } = spawnSync(process.execPath, [script, 'check-history', path], {
    encoding: 'utf8',
  });
  expect(status).toBe(10);
  expect(readFileSync(path, 'utf8').split('\n')).toHaveLength(history.operations.length + 1);
  rmSync(dirname(path), { recursive: true });
  return { first, again: stdout };
}

function set(key: string, value: string) {
  return { checks: [], mutations: [{ kind: 'set', key, value }] } as const;
}

/** Mutant: serves strong gets from the node's local state. */
function withStaleGets({ client }: TestNode): Caller {
  return { client: 1, store: unaryStore(client, { eventual: true }) };
}

/** Mutant: acknowledges writes without sending them. */
function withLostWrites({ client }: TestNode, versionstamp: Buffer): Caller {
  const atomic: Store['atomic'] = async () =>
    await Promise.resolve({ kind: 'committed', versionstamp: versionstamp.toString('hex') });
  return { client: 1, store: { ...unaryStore(client), atomic } };
}

/** Mutant: sends every write twice, like a retry without a session. */
function withDoubledWrites({ client }: TestNode): Caller {
  const store = unaryStore(client);
  const atomic: Store['atomic'] = async (write) => {
    await store.atomic(write);
    return await store.atomic(write);
  };
  return { client: 1, store: { ...store, atomic } };
}

test('a stale get that is recorded as strong is caught', async () => {
  await using cluster = await TestCluster.start();
  const history = new SpaceHistory(() => performance.now());
  const behind = await cluster.waitForFollower();
  const leader = await cluster.waitForLeader();
  const caller = { client: 0, store: unaryStore(leader.client) };
  await history.atomic(caller, set('k', 'before'));
  // The strong get proves that the follower has applied the write. A graceful stop then saves it in the state, not just
  // the log.
  await history.get({ client: 0, store: unaryStore(behind.client) }, ['k']);
  behind.process.signal('SIGTERM');
  await behind.process.exited;
  await history.atomic(caller, set('k', 'after'));
  await history.get(caller, ['k']);
  expect(findViolation(history.operations)).toBeUndefined();
  await Promise.all(cluster.nodes.map(async (node) => await node.kill()));
  behind.start();
  const stale = withStaleGets(behind);
  await waitFor('the node to respond', async () => await history.get(stale, ['k']));
  const { first, again } = checkTwice(history, findViolation(history.operations));
  expect(first).toMatch(
    /^not linearizable: client 1's get k saw k="before"@\d+, but client 0's set k="after" at /,
  );
  expect(again).toMatch(/^5 operations: not linearizable: client 1's get k saw /);
});

test('one lost write under load is caught', async () => {
  await using cluster = await TestCluster.start();
  const { load, newest } = await runLoad(cluster);
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error('there is no node');
  // Take the next position within the newest commit, which no other commit has.
  const versionstamp = Buffer.from(newest, 'hex');
  versionstamp.writeUInt16BE(versionstamp.readUInt16BE(8) + 1, 8);
  await load.history.atomic(withLostWrites(node, versionstamp), set('load/r0', 'lost'));
  const { first, again } = checkTwice(load.history, await load.check());
  expect(first).toMatch(/^not linearizable: .*"lost"/);
  expect(again).toContain('not linearizable: ');
});

test('one doubled sum under load is caught', async () => {
  await using cluster = await TestCluster.start();
  const { load } = await runLoad(cluster);
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error('there is no node');
  const sum = { kind: 'sum', key: 'load/c0', operand: 1 } as const;
  await load.history.atomic(withDoubledWrites(node), { checks: [], mutations: [sum] });
  const { first } = checkTwice(load.history, await load.check());
  expect(first).toMatch(/^not linearizable: .*load\/c0/);
});

/** Runs a load to its end and checks its history. Returns the load and the versionstamp of its last commit. */
async function runLoad(cluster: TestCluster) {
  const load = new RecordedLoad({ nodes: cluster.nodes, clients: 4, space: 'load', seed: 1 });
  await load.advance(100);
  expect(await load.check()).toBeUndefined();
  const stamps = load.history.operations.flatMap(({ outcome }) =>
    outcome.kind === 'committed' ? (outcome.versionstamp ?? []) : [],
  );
  return { load, newest: stamps.toSorted().at(-1) ?? '' };
}
