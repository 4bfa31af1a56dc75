/** Starts the threads of the setting `client-threads`. */
import { Worker } from 'node:worker_threads';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { ConnectionGate } from '../../net/index.ts';
import type { OpenResources } from '../../node/index.ts';
import { ClientThreads, type RequestMeter } from '../../rpc/index.ts';
import type { NodeConfig } from '../config/config.ts';

type Deps = {
  readonly gate: ConnectionGate;
  readonly requests: RequestMeter;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly opened: OpenResources;
  readonly onFatal: (error: unknown) => void;
};

/** By default, each thread's young generation would grow as large as the main thread's. */
const resourceLimits = { maxYoungGenerationSizeMb: 16 };

export function startClientThreads(
  { clientThreads: count }: NodeConfig,
  { gate: { connectionsMax }, opened, ...deps }: Deps,
): ClientThreads | undefined {
  if (count === 0) return undefined;
  const program = new URL('../../bundle/client-thread-main.mjs', import.meta.url);
  const startWorker = (workerData: object): Worker =>
    new Worker(program, { execArgv: [], resourceLimits, workerData });
  const threads = new ClientThreads({ count, connectionsMax }, { ...deps, startWorker });
  opened.add(() => threads.close());
  return threads;
}
