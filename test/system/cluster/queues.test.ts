/** Tests queues on real processes: through any node, and across the loss of leaders and consumers. */
import { describe, expect, onTestFailed, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { stringKey } from '../../support/cluster/cluster-client.ts';
import { TestCluster, TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../support/cluster/cluster-process.ts';
import { shareCluster } from '../../support/cluster/shared-cluster.ts';
import { QueueClient } from '../../support/cluster/queue-client.ts';
import type { Listening, QueueMessage } from '../../support/cluster/queue-client.ts';
import { runQueueLoop } from '../../support/cluster/chaos-presets.ts';

async function startCluster(): Promise<TestCluster> {
  const cluster = await TestCluster.start();
  onTestFailed(() => {
    process.stderr.write(`${cluster.logs()}\n`);
  });
  return cluster;
}

const textOf = ({ payload }: QueueMessage): string => payload.toString();

function acknowledge({ delivery }: QueueMessage, { stream }: Listening): void {
  stream.write({ settle: { acknowledge: [delivery] } });
}

/** Returns the current leader, then the two followers. */
async function leaderAndFollowers(
  cluster: TestCluster,
): Promise<readonly [TestNode, TestNode, TestNode]> {
  const leader = await cluster.waitForLeader();
  const [first, second] = cluster.nodes.filter((node) => node !== leader);
  if (first === undefined || second === undefined) throw new Error('expected three nodes');
  return [leader, first, second];
}

describe('without faults', () => {
  const newDatabase = shareCluster();

  test('consumers on all nodes share 300 messages, and each message is delivered once', async () => {
    const { cluster, database } = await newDatabase();
    const nodes = await leaderAndFollowers(cluster);
    const clients = nodes.map(({ endpoint }) => new QueueClient(endpoint, database));
    const all = clients.map((client) => client.listen({ max_in_flight: 5 }, acknowledge));
    for (let sent = 0; sent < 300; sent += 10) {
      const enqueues = Array.from({ length: 10 }, (_, at) => ({
        payload: Buffer.from(`${sent + at}`),
      }));
      await clients[(sent / 10) % 3]?.atomic({ enqueues });
    }
    const count = (): number => all.reduce((sum, { messages }) => sum + messages.length, 0);
    await waitFor('all messages', () => (count() >= 300 ? true : undefined));
    const texts = all.flatMap(({ messages }) => messages.map(textOf));
    expect(texts.map(Number).toSorted((a, b) => a - b)).toEqual(texts.map((_, at) => at));
    for (const { messages } of all)
      expect(messages.every(({ attempt }) => attempt === 1)).toBe(true);
    await waitFor('all to be settled', () =>
      all.every((one) => one.settled.length === one.messages.length) ? true : undefined,
    );
    expect(await clients[1]?.ask('Stats', {})).toMatchObject({ queues: [] });
    for (const client of clients) client.close();
  });

  test('a rejected message is redelivered, becomes a dead letter, and can be retried', async () => {
    const { cluster, database, connect } = await newDatabase();
    const [, other, third] = await leaderAndFollowers(cluster);
    const client = new QueueClient(other.endpoint, database);
    const reader = connect(third);
    const listening = client.listen({ topic: 'mail' }, ({ delivery }, { stream }) => {
      stream.write({ settle: { reject: [delivery] } });
    });
    await client.atomic({
      enqueues: [
        {
          payload: Buffer.from('x'),
          topic: 'mail',
          backoff_schedule: { intervals_ms: [50, 100] },
          keys_if_undelivered: [stringKey('lost')],
        },
      ],
    });
    await waitFor('the third attempt', () => listening.messages[2]);
    expect(
      await waitFor(
        'the undelivered payload to be stored',
        async () => await reader.getText('lost'),
      ),
    ).toBe('x');
    expect(listening.messages.map(({ attempt }) => attempt)).toEqual([1, 2, 3]);
    const ids = new Set(listening.messages.map(({ id }) => id.toString('hex')));
    expect(ids.size).toBe(1);
    const topic = 'mail';
    expect(await client.ask('ListDeadLetters', { topic })).toMatchObject({
      dead_letters: [{ number: 1, attempts: 3, payload: Buffer.from('x') }],
    });
    listening.stream.cancel();
    expect(await client.ask('RetryDeadLetters', { topic, numbers: [1] })).toEqual({ count: 1 });
    expect(await client.ask('Peek', { topic })).toMatchObject({ messages: [{ attempt: 1 }] });
    client.close();
  });

  test('the command line cancels a message, and purges only after confirmation', async () => {
    const { cluster, database } = await newDatabase();
    const { endpoint } = await cluster.waitForLeader();
    await using kv = await openKv({ endpoints: [endpoint], database });
    const { id } = await kv.enqueue('a');
    await kv.enqueue('b');
    const target = ['--endpoint', endpoint, '--db', database];
    const run = async (...args: readonly string[]): Promise<unknown> => {
      const { code } = await new TestProcess(['queue', ...args, ...target]).exited;
      return [code, await kv.queue().length()];
    };
    expect(await run('cancel', ` ${id.toUpperCase()}\r`)).toEqual([0, 1]);
    expect(await run('cancel', id)).toEqual([3, 1]);
    expect(await run('purge')).toEqual([2, 1]);
    expect(await run('purge', '--yes')).toEqual([0, 0]);
    expect(cluster.logs()).toMatch(/queue\.cancel.*queue\.purge/s);
  });
});

test('the queue commands send, handle and show messages', async () => {
  await using cluster = await startCluster();
  const endpoint = cluster.nodes.map((node) => node.endpoint).join(',');
  const queue = (...args: readonly string[]): TestProcess =>
    new TestProcess(['queue', ...args, '--endpoint', endpoint, '--topic', 'mail']);
  const exec = 'test "$KVORUM_ATTEMPT" = 2 && cat';
  const listening = queue('listen', '--exec', exec, '--quiet');
  const sending = [queue('send', '"one"'), queue('send', '{"two":2}', '--delay', '500ms')];
  for (const { exited } of sending) expect((await exited).code).toBe(0);
  await waitFor('both to be handled at the second attempt', () =>
    listening.output.includes('one') && listening.output.includes('{"two":2}') ? true : undefined,
  );
  const leader = await cluster.waitForLeader();
  await leader.kill();
  expect((await queue('send', '3').exited).code).toBe(0);
  await waitFor('a message after the loss of the leader', () =>
    /^3$/m.test(listening.output) ? true : undefined,
  );
  const left = cluster.nodes.find((node) => node.isRunning);
  const client = new QueueClient(left?.endpoint ?? '');
  await waitFor('it to be acknowledged', async () => {
    const { queues } = (await client.ask('Stats', {})) as { readonly queues: readonly unknown[] };
    return queues.length === 0 ? true : undefined;
  });
  client.close();
  listening.signal('SIGINT');
  expect((await listening.exited).code).toBe(130);
  expect((await queue('send', '4').exited).code).toBe(0);
  const peek = queue('peek', '--output', 'json');
  await peek.exited;
  expect(JSON.parse(peek.output)).toMatchObject([{ attempt: 1, value: 4 }]);
});

test('every message takes effect exactly once while leaders and consumers are killed', async () => {
  await using cluster = await startCluster();
  const result = await runQueueLoop(cluster, { messages: 2000, batch: 20, kills: 3 });
  expect(result.passed ? undefined : result.text).toBeUndefined();
  expect(result.heldByKilled).toBeGreaterThanOrEqual(3);
  // Not all of them: some were acknowledged just before the kill.
  expect(result.doneLater).toBeGreaterThan(0);
});

test('a failover ends the leases of a stateless consumer, and the first to settle wins', async () => {
  await using cluster = await startCluster();
  const [leader, other, third] = await leaderAndFollowers(cluster);
  await using first = await openKv({ endpoints: [other.endpoint] });
  await using second = await openKv({ endpoints: [third.endpoint] });
  const { id } = await first.enqueue('job');
  const options = { leaseMs: 3_600_000, waitMs: 20_000 };
  const [held] = await first.queue().receiveMany(options);
  await leader.kill();
  expect(await held?.extend()).toBe(false);
  const [again] = await second.queue().receiveMany(options);
  expect(again).toMatchObject({ id, attempt: 1 });
  expect([await held?.accept(), await again?.accept()]).toEqual([true, false]);
});
