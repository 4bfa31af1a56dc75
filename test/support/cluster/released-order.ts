/** The order of calls that are not awaited, at one stage of an upgrade. */
import { expect } from 'vitest';
import { openKv, type Kv } from '../../../client/index.ts';
import { openKv as openWebKv } from '../../../client/web.ts';
import type { TestNode } from './cluster-process.ts';
import type { ReleasedBuild } from './released-build.ts';
import { adminToken } from './released-data.ts';

/** Expects each client that promises an order to apply commits on one key in that order, each with its own result. */
export async function verifyOrder(
  release: ReleasedBuild,
  node: TestNode,
  clusterVersion: number,
): Promise<void> {
  const options = { endpoints: [node.endpoint], token: adminToken, timeoutMs: 30_000 };
  const openers = [() => openKv(options)];
  // The web client stays with its node, so a follower forwards its writes.
  if (clusterVersion >= 3) openers.push(() => openWebKv({ ...options, endpoints: [node.httpUrl] }));
  if (release.version >= '0.5.0') openers.push(() => release.client.openKv(options));
  for (const open of openers) {
    await using kv = await open();
    await verifyChat(kv);
  }
}

/** Sends commits on one key at once, and deletes what they wrote. */
export async function verifyChat(kv: Kv): Promise<void> {
  const last = ['chat', 'last'];
  const send = (at) => kv.atomic().set(['chat', at], at).set(last, at);
  const results = await Promise.all([
    ...[0, 1, 2].map((at) => send(at).commit()),
    send(3).check({ key: last, versionstamp: null }).commit(),
    ...[4, 5].map((at) => send(at).commit()),
  ]);
  expect(results.map(({ ok }) => ok)).toEqual([true, true, true, false, true, true]);
  const stamps = results.flatMap((result) => (result.ok ? [result.versionstamp] : []));
  expect([...new Set(stamps)].toSorted()).toEqual(stamps);
  expect(await kv.getMany([['chat', 3], last])).toMatchObject([
    { value: null },
    { value: 5, versionstamp: stamps.at(-1) },
  ]);
  await Promise.all([0, 1, 2, 4, 5, 'last'].map((part) => kv.delete(['chat', part])));
}
