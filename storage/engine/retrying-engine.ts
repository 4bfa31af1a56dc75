/**
 * An engine whose writes wait for disk space (D-6). LevelDB cannot go on after a failed write or compaction, so the
 * engine is reopened, which recovers it as after a crash. The batch is then written again; it may have survived, but
 * writing it twice changes nothing.
 */
import type { Clock } from '../../base/clock.ts';
import type { DiskRoom } from '../space/disk-room.ts';
import { IoError } from '../errors.ts';
import type { Engine, EngineWrite } from './engine.ts';

/** Reopening ends all views, so a disk that fills up again each time is given a rest. */
const reopenIntervalMs = 3000;

type Deps = {
  readonly room: Pick<DiskRoom, 'retry' | 'requireRoomForCheckpoint'>;
  readonly clock: Clock;
  /** Must close every snapshot of the engine. */
  readonly endViews: () => void;
};

export function retryingEngine(engine: Engine, { room, clock, endViews }: Deps): Engine {
  let reopenedAt = -Infinity;
  const write = async (writes: Iterable<EngineWrite>): Promise<void> => {
    let failure: IoError | undefined;
    const attempt = async (): Promise<void> => {
      await room.requireRoomForCheckpoint();
      if (failure !== undefined) {
        if (clock.monotonic() < reopenedAt + reopenIntervalMs) throw failure;
        reopenedAt = clock.monotonic();
        await engine.reopen?.(endViews);
      }
      await engine.write(writes).catch((error: unknown) => {
        if (error instanceof IoError) failure = error;
        throw error;
      });
    };
    await room.retry(attempt, { isUrgent: false });
  };
  return {
    write: engine.reopen === undefined ? (writes) => engine.write(writes) : write,
    ...(engine.findHead && { findHead: engine.findHead.bind(engine) }),
    ...(engine.fetchHead && { fetchHead: engine.fetchHead.bind(engine) }),
    get: (key) => engine.get(key),
    fetch: (key) => engine.fetch(key),
    mayBlock: () => engine.mayBlock(),
    snapshot: () => engine.snapshot(),
    tables: () => engine.tables?.() ?? [],
    close: () => engine.close(),
  };
}
