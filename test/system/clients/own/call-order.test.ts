/** Commits on one key through real nodes: they keep their order, and do not wait for each other's responses. */
import { expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { openKv as openWebKv } from '../../../../client/web.ts';
import { chance, seededRandom } from '../../../../verify/sim/seeded-random.ts';
import { times } from '../../../client/order/fake-store.ts';
import { shareCluster } from '../../../support/cluster/shared-cluster.ts';

const newDatabase = shareCluster();

async function open(client, fetch?) {
  const { cluster, token } = await newDatabase();
  const { endpoint, httpUrl } = await cluster.waitForFollower();
  const options = { token, timeoutMs: 60_000 };
  const kv = await (client === 'web'
    ? openWebKv({ ...options, endpoints: httpUrl, fetch })
    : openKv({ ...options, endpoints: [client === 'main' ? endpoint : `${httpUrl}/`] }));
  onTestFinished(() => kv.close());
  return kv;
}

const post = (kv, id) =>
  kv.atomic().set(['log', kv.commitVersionstamp()], id).set(['last'], id).commit();

/** Returns the posts that the log lacks at their positions, and a last value that is wrong. */
async function findMisplaced(kv, results) {
  const log = [];
  for await (const entry of kv.list({ prefix: ['log'] })) log.push(entry);
  const misplaced = results.flatMap(({ versionstamp }, id) =>
    log[id]?.value === id && log[id].versionstamp === versionstamp ? [] : id,
  );
  const { value: last } = await kv.get(['last']);
  return last === log.length - 1 ? misplaced : [...misplaced, { last }];
}

test.each(['main', 'main over a URL', 'web'])(
  'a burst of the %s client keeps its order',
  async (client) => {
    const kv = await open(client);
    expect(await findMisplaced(kv, await Promise.all(times(1200, (id) => post(kv, id))))).toEqual(
      [],
    );
  },
);

test('the web client sends a burst in one request', async () => {
  const paths = [];
  const kv = await open(
    'web',
    (url, init) => (paths.push(url.split('/').at(-1)), fetch(url, init)),
  );
  const results = await Promise.all(times(300, (id) => post(kv, id)));
  expect(paths).toEqual(['Multiplex']);
  expect(await findMisplaced(kv, results)).toEqual([]);
});

test.each([1, 2, 3])(
  'requests and responses that are lost change no order, with seed %d',
  async (seed) => {
    const random = seededRandom(seed);
    const lose = () => {
      if (chance(random, 0.2)) throw new TypeError('fetch failed');
    };
    const kv = await open('web', async (url, init) => {
      lose();
      const response = await fetch(url, init);
      lose();
      return response;
    });
    const posts = [];
    for (let id = 0; id < 200; id += 1) {
      posts.push(post(kv, id));
      if (chance(random, 0.1)) await kv.get(['other']);
    }
    expect(await findMisplaced(kv, await Promise.all(posts))).toEqual([]);
  },
);

test('behind a proxy that refuses shared requests, the commits wait for each other', async () => {
  const kv = await open('web', (url, init) =>
    url.endsWith('/Multiplex')
      ? Promise.resolve(new Response('no', { status: 404 }))
      : fetch(url, init),
  );
  expect(await findMisplaced(kv, await Promise.all(times(20, (id) => post(kv, id))))).toEqual([]);
});
