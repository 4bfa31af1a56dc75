/** An embedded node whose log and state are in memory. It is the same node as any other, so it has the whole API. */
import { latestClusterVersion } from '../../api/model/index.ts';
import { pause } from '../../base/clock.ts';
import { silentLogger } from '../../base/logger.ts';
import { MemoryDisk, MemoryEngine } from '../../storage/index.ts';
import { DataDirectory } from '../data-directory.ts';
import { systemStats } from '../disk/disk-usage.ts';
import type { EmbeddedDeps } from './embedded.ts';
import { loggerOf, self, startServices } from './embedded-services.ts';
import type { EmbeddedLog, EmbeddedNode } from './embedded-services.ts';
import { MemoryTime } from './memory-time.ts';
import { OpenResources } from '../open-resources.ts';
import type { NodeSettings } from '../ports.ts';

/** No peer and no restart needs the log, so it is kept short. */
const settings: Partial<NodeSettings> = {
  compactAfterEntries: 10_000,
  changeLogBytesMax: 32 * 1024 * 1024,
  limits: {
    wal: { segmentBytes: 256 * 1024 },
    compaction: { compactAfterBytes: 8 * 1024 * 1024, trailingEntries: 0 },
  },
};

/** This node's clock is meant to jump, so that deserves no warning. */
function withoutJumps(log: EmbeddedLog): EmbeddedLog {
  return (level, message, fields) => {
    if (!('jumpMs' in fields)) log(level, message, fields);
  };
}

/** Opens a new, empty node that nothing else can reach. */
export async function openMemoryNode(deps: Omit<EmbeddedDeps, 'disk'>): Promise<EmbeddedNode> {
  const { random, log } = deps;
  const time = new MemoryTime(deps.clock);
  const logger = log === undefined ? silentLogger : loggerOf(withoutJumps(log));
  const opened = new OpenResources();
  const shared = { clock: time.clock, random, logger, opened, disk: new MemoryDisk() };
  let closed: Promise<void> | undefined;
  const stop = async (last: Promise<void> | undefined): Promise<void> => {
    await last;
    await opened.close().catch((error: unknown) => logger.error({ err: error }, 'stopping failed'));
  };
  const close = (last?: Promise<void>): Promise<void> => (closed ??= stop(last));
  try {
    const dataDir = await DataDirectory.load(
      { directory: '/memory', name: self.name },
      { openEngine: () => Promise.resolve(new MemoryEngine()), isSalvaged: false },
      shared,
    );
    const stats = { ...systemStats, directoryBytes: () => Promise.resolve(0) };
    const end = (): void => void close();
    const whenReady = (): Promise<void> | undefined => time.follow();
    const ports = { ...shared, dataDir, stats, end, whenReady };
    const { server, parts, onFatal, requireRunning } = await startServices(settings, ports);
    // The node's own first entries must not set log time.
    while (parts.clusterVersion() < latestClusterVersion) {
      await pause(deps.clock, 0);
      requireRunning();
    }
    opened.add(() => time.stop());
    time.start(parts, onFatal);
    return { connect: (token) => server.connect(token), close, time };
  } catch (error) {
    await close();
    throw error;
  }
}
