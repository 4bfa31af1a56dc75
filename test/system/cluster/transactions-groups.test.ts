/** Behind a relay, a database moves or is restored between each client's list and its commit. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { openKv, type Kv } from '../../../client/index.ts';
import { openKv as openWebKv } from '../../../client/web.ts';
import { program, waitFor } from '../../support/cluster/cluster-process.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';

/** Counts a range and, if it `writes`, stores the count. Returns the count of each attempt. */
type Count = (prefix: string[], writes: boolean, pause: () => Promise<void>) => Promise<number[]>;

const timeoutMs = 120_000;

function countWith(kv: Kv): Count {
  return async (prefix, writes, pause) => {
    const counts: number[] = [];
    await kv.transaction(async (tx) => {
      const entries = [];
      for await (const entry of tx.list({ prefix })) entries.push(entry);
      counts.push(entries.length);
      await pause();
      // A single read would need no validation.
      await tx.get(['other']);
      if (writes) tx.set(['count'], entries.length);
    });
    return counts;
  };
}

function countWithJson(url: string, token: string): Count {
  const call = async (path: string, body?: object) => {
    const key = path === 'atomic' && { 'idempotency-key': randomUUID() };
    const headers = { authorization: `Bearer ${token}`, ...key };
    const request = { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) };
    return await waitFor(path, async () => {
      const response = await fetch(`${url}/v2/json/${path}`, request);
      const result = JSON.parse(await response.text());
      return response.status < 500 ? result : undefined;
    });
  };
  return async (prefix, writes, pause) => {
    for (const counts: number[] = []; ;) {
      const { entries } = await call(`list?prefix=${JSON.stringify(prefix)}`);
      counts.push(entries.length);
      await pause();
      const rangeChecks = [{ prefix, entries }];
      const mutations = [{ type: 'set', key: ['count'], value: entries.length }];
      const { error, failedChecks = [] } = writes
        ? await call('atomic', { rangeChecks, mutations })
        : await call('validate', { rangeChecks });
      expect([undefined, 'CHECK_FAILED']).toContain(error?.code);
      if (!error && failedChecks.length === 0) return counts;
    }
  };
}

test('a range conflicts after a move only if it changed, and once after a restore', async () => {
  await using cluster = await GroupCluster.start(2, { token: 'the-token-of-the-token-file' });
  const { token } = await cluster.createDatabase('shop', 'g1');
  const { endpoint, httpUrl } = cluster.node('g1');
  await using kv = await openKv({ endpoints: [endpoint], token, timeoutMs });
  await using web = await openWebKv({ endpoints: [httpUrl], token, timeoutMs });
  const clients = { main: countWith(kv), web: countWith(web), JSON: countWithJson(httpUrl, token) };
  const cases = Object.entries(clients).flatMap(([client, count]) =>
    ['seats', 'by_show'].flatMap((root) =>
      ['quiet', 'busy'].flatMap((show) =>
        [true, false].map((writes) => ({ client, count, root, show, writes })),
      ),
    ),
  );
  const expectAcross = async (event: () => Promise<void>, expected: Record<string, number[]>) => {
    let listedCount = 0;
    const done = waitFor('every list', () => listedCount >= cases.length || undefined).then(event);
    const pause = async () => {
      listedCount += 1;
      await done;
    };
    const results = cases.map(async (it) => [
      it,
      await it.count([it.root, it.show], it.writes, pause),
    ]);
    expect(await Promise.all(results)).toEqual(cases.map((it) => [it, expected[it.show]]));
  };
  const book = async (show: string, seat: number) => await kv.set(['seats', show, seat], { show });
  const file = join(cluster.group('g1').directory, 'shop.kvbackup');
  const backup = async (...args: string[]) =>
    await promisify(execFile)(process.execPath, [program, 'backup', ...args], {
      env: { KVORUM_ENDPOINT: endpoint },
    });
  await kv.createIndex('by_show', { on: ['seats'], fields: ['show'] });
  await Promise.all([book('quiet', 1), book('busy', 1)]);
  await backup('save', file, '--db', 'shop');

  const move = async () => {
    await cluster.move('shop', 'g2');
    await book('busy', 2);
  };
  await expectAcross(move, { quiet: [1], busy: [1, 2] });
  const restore = async () => void (await backup('restore', file, '--replace', 'shop'));
  // Restored entries get new versionstamps.
  await expectAcross(restore, { quiet: [1, 1], busy: [2, 1] });
});
