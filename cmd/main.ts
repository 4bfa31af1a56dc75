#!/usr/bin/env node
/** Entry point of the `kvorum` command: runs the CLI with its real dependencies and exits with its exit code. */
import { randomBytes } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import type { OpenClient } from './common/context.ts';
import type { NodeConfig } from './config/config.ts';
import { findUnknownVariables } from './config/unknown-variables.ts';
import { interrupt, ProcessIo } from './process-io.ts';
import { runProgram } from './program.ts';
import { memoryBudgetBytesMin } from '../base/memory-budget.ts';
import { interruptMessage } from '../base/pinned-messages.ts';
import { readThreads } from '../base/read-threads.ts';
import { activeMs, SystemClock, SystemRandom } from '../base/system.ts';
import { ClusterClient, KvorumClient } from '../client/core/index.ts';
import { ProcessSpawner } from './up/node-spawner.ts';
import { onTerminalKey } from './up/terminal-keys.ts';
import { countProcessThreads, findPoolSize } from './thread-pool.ts';
import { readVersion } from './version.ts';
import { completeYarnFileHandles } from './yarn-file-handles.ts';

const io = new ProcessIo();
const clock = new SystemClock();
const nodeOptions = [...process.execArgv, io.environment['NODE_OPTIONS']].join(' ');
const openClient: OpenClient = (options) => new ClusterClient(options, { clock });

process.on('message', (message) => {
  if (message === interruptMessage) interrupt();
});

if ('pnp' in process.versions) await completeYarnFileHandles();

const exitCode = await runProgram(process.argv.slice(2), {
  io,
  clock,
  version: readVersion(),
  openClient,
  randomBytes,
  limitMemory: async () => {
    const { sizeHeap } = await import('./serve/heap-sizing.ts');
    sizeHeap(memoryBudgetBytesMin / 2, nodeOptions);
    await sizeReadThreads();
  },
  serve: serveUntilStopped,
  up: async (options) => {
    const { up } = await import('./up/up.ts');
    const { readHostMemory } = await import('./serve/choose-budget.ts');
    return await up(options, {
      memory: readHostMemory(),
      clock,
      io,
      openClient,
      openLoadClient: (how) => new KvorumClient(how, { clock }),
      version: readVersion(),
      randomBytes: randomBytes,
      // A node needs the bundle's launcher.
      spawner: new ProcessSpawner({
        entryPath: fileURLToPath(import.meta.url).replace(/main\.mjs$/, 'kvorum.js'),
      }),
      onKey: onTerminalKey,
    });
  },
  bench: async (options, global) => {
    const { runBench } = await import('./bench/bench.ts');
    return await runBench(options, { io, global, clock, random: new SystemRandom() });
  },
  sim: async (options) => {
    const { runSim } = await import('./verify/sim.ts');
    return await runSim(options, { io });
  },
  chaos: async (options) => {
    const { runChaosCommand } = await import('./verify/chaos.ts');
    const random = new SystemRandom();
    return await runChaosCommand(options, { io, clock, random, version: readVersion() });
  },
});
// An empty value is valid, so this is no error.
if (exitCode === 0 && io.wasStdinEmpty)
  io.writeError(
    'warning: standard input was empty; kubectl exec and docker pass it only with -i\n',
  );
process.exit(exitCode);

async function sizeReadThreads(): Promise<void> {
  const setting = io.environment['UV_THREADPOOL_SIZE'];
  const size = findPoolSize({ setting, nodeOptions, processThreads: await countProcessThreads() });
  if (size !== undefined) readThreads.setPoolSize(size);
}

async function serveUntilStopped(config: NodeConfig): Promise<number> {
  const stopping = new AbortController();
  io.ignoreReloads();
  io.onInterrupt(() => stopping.abort());
  // A supervisor starts this process with an IPC channel, which closes when the supervisor exits.
  process.once('disconnect', () => stopping.abort());
  // The supervisor may have exited while this program was loading.
  if (process.send !== undefined && !process.connected) stopping.abort();
  // Imported lazily, because client commands need neither the server nor the storage engine. The handlers above already
  // catch a stop request that arrives meanwhile.
  const { serve } = await import('./serve/serve.ts');
  const { createLogger } = await import('./serve/logging.ts');
  const { optimizeUnderLoad, pinGlobals, tuneV8 } = await import('./serve/v8-tuning.ts');
  const { startWatchdog } = await import('./serve/watchdog.ts');
  const { chooseBudget, readHostMemory } = await import('./serve/choose-budget.ts');
  const { sizeHeap } = await import('./serve/heap-sizing.ts');
  pinGlobals(globalThis);
  await sizeReadThreads();
  const logger = createLogger({ level: config.logLevel, isJournal: io.stderrIsJournal });
  for (const { warning } of findUnknownVariables(io.environment))
    logger.warn({ node: config.name }, warning);
  const budget = chooseBudget(config, readHostMemory(), logger.child({ node: config.name }));
  const { memoryBudgetBytes } = budget;
  tuneV8(process.versions.v8, memoryBudgetBytes);
  optimizeUnderLoad(process.versions.v8, {
    clock: new SystemClock({ isBackground: true }),
    activeMs,
  });
  if (memoryBudgetBytes !== undefined) sizeHeap(memoryBudgetBytes, nodeOptions);
  const sized = Object.freeze({ ...config, ...budget });
  const liveness = { isLive: (): boolean => true };
  startWatchdog(config, { clock, logger, isLive: () => liveness.isLive() });
  return await serve(sized, {
    environment: io.environment,
    clock,
    random: new SystemRandom(),
    logger,
    exit: (code) => process.exit(code),
    // By default, Node.js also reports unhandled rejections here.
    onUncaught: (listener) => process.on('uncaughtException', listener),
    signal: stopping.signal,
    liveness,
  });
}
