import { expect, it } from 'vitest';
import { silentLogger } from '../../../base/logger.ts';
import { OpenResources } from '../../../node/open-resources.ts';
import type { NodePorts } from '../../../node/ports.ts';
import { recallPromise } from '../../../node/start/timing.ts';
import { MemoryDisk } from '../../../storage/disk/memory-disk.ts';
import { replaceFile } from '../../../storage/disk/replace-file.ts';
import { ManualClock } from '../../support/manual-clock.ts';

async function make() {
  const disk = new MemoryDisk();
  await disk.makeDirectory('/node');
  /** Runs a node for `ms`, and returns the promise that it started with. */
  const run = async (timeoutMs: number, ms = 0) => {
    const [clock, opened] = [new ManualClock(), new OpenResources()];
    const ports = {
      dataDir: { directory: '/node', disk },
      clock,
      opened,
      logger: silentLogger,
      listen: () => undefined,
    };
    const promisedMs = await recallPromise(timeoutMs, ports as unknown as NodePorts);
    await clock.advance(ms);
    await opened.close();
    return promisedMs;
  };
  return { disk, run };
}

it('remembers a longer timeout until one run has outlasted it (E-12)', async () => {
  const { run } = await make();
  expect([
    await run(500),
    await run(20_000),
    await run(500, 19_000),
    await run(500, 20_000),
    await run(500),
  ]).toEqual([0, 500, 20_000, 20_000, 500]);
});

it('assumes the longest timeout if the file is damaged, and then replaces it', async () => {
  const { disk, run } = await make();
  await replaceFile(disk, { directory: '/node', name: 'timeout' }, Uint8Array.of(1));
  expect([await run(500, 60_000), await run(500)]).toEqual([60_000, 500]);
});
