/** The entry point of a client thread. */
import { parentPort, workerData } from 'node:worker_threads';
import { SystemClock } from '../../base/system.ts';
import { serveClients } from '../../rpc/index.ts';
import { pinGlobals } from './v8-tuning.ts';

pinGlobals(globalThis);
// oxlint-disable-next-line typescript/no-unsafe-argument -- set by `startClientThreads`
if (parentPort !== null) serveClients(parentPort, workerData, new SystemClock());
