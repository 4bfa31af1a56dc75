/** The bounds of `increment`, and the rate limiters of two builds, at one stage of an upgrade. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { featureVersions } from '../../../api/model/index.ts';
import { RateLimiter } from '../../../client/adapters/rate-limit.ts';
import { openKv } from '../../../client/index.ts';
import { openKv as openWebKv } from '../../../client/web.ts';
import type { TestNode } from './cluster-process.ts';
import type { ReleasedBuild } from './released-build.ts';
import { adminToken } from './released-data.ts';

const limit = { algorithm: 'sliding', limit: 10, windowMs: 3_600_000 } as const;

/** After an attempt that timed out, the outcome is unknown, and the refusal of the next attempt is its cause. */
const exceed = (client) =>
  client
    .increment(['bounded'], 1, { max: 0 })
    .catch((error) => (error.code === 'OUTCOME_UNKNOWN' ? error.cause : error).code ?? error);

/** Expects a bound to be enforced or refused, and all limiters to share one count. */
export async function verifyBounds(
  release: ReleasedBuild,
  node: TestNode,
  clusterVersion: number,
): Promise<void> {
  const options = { endpoints: [node.endpoint], token: adminToken, timeoutMs: 30_000 };
  const expected = clusterVersion < featureVersions.boundedIncrement ? 'UPGRADE_REQUIRED' : null;
  await using kv = await openKv(options);
  expect(await exceed(kv)).toBe(expected);
  if (clusterVersion < featureVersions.increment) return;
  // The web client stays with its node, so a follower forwards its writes.
  await using web = await openWebKv({ ...options, endpoints: [node.httpUrl] });
  expect(await exceed(web)).toBe(expected);

  await using old = await release.client.openKv(options);
  const limiters = [kv, web].map((each) => new RateLimiter({ kv: each, ...limit }));
  const path = join(release.program, '../../web/rate-limit.js');
  // The limiter came with 0.4.0, as did live lists.
  if ('watchList' in old) {
    for (const Limiter of [(await import(path)).RateLimiter, RateLimiter])
      limiters.push(new Limiter({ kv: old, ...limit }));
  }
  await limiters[0].reset('ada');
  for (const [at, limiter] of limiters.entries())
    expect(await limiter.limit('ada')).toMatchObject({ remaining: limit.limit - at - 1 });
  const results = await Promise.all(
    limiters.flatMap((limiter) => Array.from({ length: limit.limit }, () => limiter.limit('ada'))),
  );
  expect(results.filter(({ allowed }) => allowed)).toHaveLength(limit.limit - limiters.length);
}
