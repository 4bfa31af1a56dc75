/** Clients whose only endpoint is in the first group, while their database moves between two others. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { kvMethods } from '../../../api/methods.ts';
import { openKv, type Kv } from '../../../client/index.ts';
import { Channel } from '../../../client/transport/channel.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { loadReleasedClients } from '../../support/cluster/released-build.ts';

/** Records a client's change feed and watch. */
function follow(kv: Kv) {
  const seen = { hasBegun: false, events: [] as string[], watched: null as string | null };
  const feed = async (): Promise<void> => {
    for await (const event of kv.changes({ prefix: ['k'] })) {
      seen.hasBegun = true;
      if (event.kind !== 'progress')
        seen.events.push(event.kind === 'commit' ? event.versionstamp : event.kind);
    }
  };
  const watch = async (): Promise<void> => {
    for await (const [entry] of kv.watch([['k', 1]])) seen.watched = entry.versionstamp;
  };
  Promise.all([feed(), watch()]).catch((error: unknown) => seen.events.push(String(error)));
  return seen;
}

test('calls go to the owner, and feeds, watches and consumers continue', async () => {
  const releases = [...(await loadReleasedClients()).values()];
  const cluster = await GroupCluster.start(3);
  onTestFinished(() => cluster.close());
  const { token } = await cluster.createDatabase('shop', 'g2');
  const options = { endpoints: [cluster.node('g1').endpoint], token };
  using kv = await openKv(options);
  const clients = [kv, ...(await Promise.all(releases.map((client) => client.openKv(options))))];
  onTestFinished(() => clients.slice(1).forEach((client) => client.close()));
  using unary = vi.spyOn(Channel.prototype, 'unary');
  const calledNodes = async () => {
    unary.mockClear();
    await kv.set(['other'], 1);
    await kv.get(['other']);
    await kv.get(['other'], { consistency: 'eventual' });
    const channels = unary.mock.contexts.filter(
      (_, at) => unary.mock.calls[at]?.[0] !== kvMethods.Probe.path,
    );
    return [...new Set(channels.map((channel) => (channel as Channel).endpoint))];
  };
  const followers = clients.map(follow);
  await expect.poll(() => followers.every(({ hasBegun }) => hasBegun)).toBe(true);
  const handled: unknown[] = [];
  void kv.listenQueue((message) => void handled.push(message));
  // The next owner's log is shorter, so it needs an offset.
  for (let count = 0; count < 100; count++) await kv.set(['other'], count);

  const events: string[] = [];
  let last = '';
  for (const [round, group] of ['g2', 'g3', 'g2'].entries()) {
    if (round > 0) {
      await cluster.move('shop', group);
      events.push('resync');
    }
    for (const seen of followers) await expect.poll(() => seen.events).toEqual(events);
    await expect.poll(calledNodes).toEqual([cluster.node(group).endpoint]);
    const { versionstamp } = await kv.set(['k', 1], round);
    expect(versionstamp > last).toBe(true);
    events.push((last = versionstamp));
    for (const seen of followers)
      await expect.poll(() => seen).toMatchObject({ events, watched: last });
    const bound = { consistency: 'eventual', atLeastVersionstamp: last } as const;
    for (const client of clients) expect((await client.get(['k', 1], bound)).value).toBe(round);
    await kv.enqueue(round);
    await expect.poll(() => handled).toContain(round);
  }
}, 600_000);

test('a download and an upload of a blob continue after a move', async () => {
  await using cluster = await GroupCluster.start(2);
  const { token } = await cluster.createDatabase('files', 'g2');
  using kv = await openKv({ endpoints: [cluster.node('g1').endpoint], token });
  const bytes = Buffer.alloc(24_000_000, 'a period of 21 bytes ');
  const half = bytes.length / 2;
  async function* upload(): AsyncGenerator<Uint8Array> {
    yield bytes.subarray(0, half);
    await cluster.move('files', 'g1');
    yield bytes.subarray(half);
  }
  await kv.setBlob(['video'], ReadableStream.from(upload()));

  const chunks: Uint8Array[] = [];
  for await (const chunk of (await kv.getBlobStream(['video'])).value ?? [])
    if (chunks.push(chunk) === 1) await cluster.move('files', 'g2');
  expect(Buffer.concat(chunks).equals(bytes)).toBe(true);
});
