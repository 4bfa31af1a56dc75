/** The leader's background cleanup: sessions, expired keys, queue timers, dropped databases, deleted ranges and blobs. */
import type { KvStateMachine } from './state-machine.ts';
import { clearingSweep, expirySweep, queueSweep, sessionSweep, Sweeper } from './sweeper.ts';
import type { SweeperDeps } from './sweeper.ts';

export function startSweepers(
  stateMachine: KvStateMachine,
  deps: Omit<SweeperDeps, 'findWork'>,
): readonly Sweeper[] {
  return [
    Sweeper.start(sessionSweep, {
      ...deps,
      findWork: (wall, term) => stateMachine.findSessionSweep(wall, term),
      progress: () => stateMachine.sessionCount,
    }),
    Sweeper.start(expirySweep, {
      ...deps,
      findWork: async (wall, term) => await stateMachine.findExpiry(wall, term),
    }),
    Sweeper.start(queueSweep, {
      ...deps,
      findWork: async (wall, term) => await stateMachine.findQueueTimers(wall, term),
    }),
    Sweeper.start(clearingSweep, {
      ...deps,
      findWork: async (wall, term) =>
        stateMachine.findAbandonedLoad(wall, term) ?? (await stateMachine.findClearing(term)),
    }),
    Sweeper.start(clearingSweep, {
      ...deps,
      findWork: async (_, term) => await stateMachine.findReclaim(term),
    }),
    Sweeper.start(clearingSweep, {
      ...deps,
      findWork: async (wall, term) => await stateMachine.findBlobRemoval(wall, term),
    }),
  ];
}
