/** Measures how long writes pause when a region is killed, and checks that none that was acknowledged is lost. */
import { setTimeout as sleep } from 'node:timers/promises';

import { callOnce, kvorumDialect } from '../../../cmd/bench/index.ts';
import { pace } from '../../../cmd/bench/pace.ts';
import type { LoadClient } from '../../../net/grpc/load-client.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { clock, connectTo, random } from '../load/grpc-load.ts';
import { valueBytes } from '../load/workloads.ts';
import type { KvorumWorld } from './kvorum-world.ts';
import { longestGap } from './report.ts';
import type { Outage } from './report.ts';

/** It survives both faults. */
const writerRegion = 'eu';
const writeIntervalMs = 10;
/** The pause before a kill is one to two times this, so that kills hit every phase of the heartbeat. */
const calmMs = 1000;
/** The writes go on this long after they resume, in case they pause again. */
const aftermathMs = 2000;
const outageMsMax = 60_000;
/** More than a trial writes. */
export const keysPerTrial = 100_000;

const dialect = kvorumDialect(valueBytes);
const valueOf = (key: number): Buffer => Buffer.alloc(valueBytes, `${key} `);

/** Kills `region` under a steady stream of writes to new keys, from `firstKey` on. Then it starts the region again. */
export async function measureOutage(
  world: KvorumWorld,
  { region, firstKey }: { readonly region: string; readonly firstKey: number },
): Promise<Outage> {
  await world.settle();
  const client = await connectTo(world.nodeIn(writerRegion).grpcAddress, 1);
  const acknowledged: { readonly key: number; readonly sentAt: number; readonly at: number }[] = [];
  let nextKey = firstKey;
  const write = async (): Promise<void> => {
    const [key, sentAt] = [nextKey++, clock.monotonic()];
    const failure = await callOnce(client, dialect.put(key, valueOf(key)));
    if (failure === undefined) acknowledged.push({ key, sentAt, at: clock.monotonic() });
  };
  const stopping = new AbortController();
  const { signal } = stopping;
  const writing = pace(write, { intervalMs: writeIntervalMs, durationMs: Infinity, signal }, clock);
  try {
    await waitFor('a first write', () => acknowledged[0]);
    await sleep(calmMs * (1 + random.next()));
    const lastBefore = acknowledged.length - 1;
    await world.killRegion(region);
    const deadAt = clock.monotonic();
    const findResumed = (): unknown => acknowledged.find(({ sentAt }) => sentAt > deadAt);
    await waitFor(`writes without ${region}`, findResumed, { timeoutMs: outageMsMax });
    await sleep(aftermathMs);
    stopping.abort();
    const pauseMs = longestGap(acknowledged.slice(lastBefore).map(({ at }) => at));
    await writing;
    const found = await Promise.all(acknowledged.map(async ({ key }) => await has(client, key)));
    world.startRegion(region);
    return { pauseMs, acknowledged: found.length, lost: found.filter((isKept) => !isKept).length };
  } finally {
    stopping.abort();
    client.close();
  }
}

/** Repeats a strong read until it succeeds. */
async function has(client: LoadClient, key: number): Promise<boolean> {
  return await waitFor(`a read of key ${key}`, async () => {
    const { path, message } = dialect.get(key, 'strong');
    const result = await client.unary(path, message);
    return result.kind === 'ok' ? Buffer.from(result.message).includes(valueOf(key)) : undefined;
  });
}
