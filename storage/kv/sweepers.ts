/** The leader's background cleanup: sessions, expired keys, queue timers, dropped databases, deleted ranges and blobs. */
import type { KvStateMachine } from './state-machine.ts';
import { clearingSweep, expirySweep, queueSweep, sessionSweep, Sweeper } from './sweeper.ts';
import type { SweeperDeps } from './sweeper.ts';

export function startSweepers(
  stateMachine: KvStateMachine,
  deps: Omit<SweeperDeps, 'findWork'>,
): readonly Sweeper[] {
  const { sweeps } = stateMachine;
  return [
    Sweeper.start(sessionSweep, {
      ...deps,
      findWork: (wall, term) => sweeps.findSessionSweep(wall, term),
      progress: () => stateMachine.sessionCount,
    }),
    Sweeper.start(expirySweep, {
      ...deps,
      findWork: async (wall, term) => await sweeps.findExpiry(wall, term),
    }),
    Sweeper.start(queueSweep, {
      ...deps,
      findWork: async (wall, term) => await sweeps.findQueueTimers(wall, term),
    }),
    Sweeper.start(clearingSweep, {
      ...deps,
      findWork: async (wall, term) =>
        sweeps.findAbandonedLoad(wall, term) ?? (await sweeps.findClearing(term)),
    }),
    Sweeper.start(clearingSweep, {
      ...deps,
      findWork: async (_, term) => await sweeps.findReclaim(term),
    }),
    Sweeper.start(clearingSweep, {
      ...deps,
      findWork: async (wall, term) => await sweeps.findBlobRemoval(wall, term),
    }),
  ];
}
