/** `npm run soak -- <name> [options]`: the checks that run for longer than a test may. */
import { delegateTo, runScenario } from './lib/runner.ts';

const networkChaos = delegateTo(() => import('../cmd/kvorum.ts'), ['chaos', '--faults', 'network']);

await runScenario('soak', {
  storage: ['the state machine on LevelDB against a model', () => import('./soak/storage.ts')],
  'crash-loop': [
    'linearizability while nodes crash and pause',
    () => import('./soak/crash-loop.ts'),
  ],
  'queue-loop': ['queues while leaders and consumers crash', () => import('./soak/queue-loop.ts')],
  'lost-replies': [
    'exactly-once commits while responses are lost',
    () => import('./soak/lost-replies.ts'),
  ],
  changes: ['change feeds resumed while leaders crash', () => import('./soak/changes.ts')],
  'rolling-restart': [
    'client errors and latency in a rolling restart',
    () => import('./soak/rolling-restart.ts'),
  ],
  endurance: [
    'an hour of churn on small disks, then a restore',
    () => import('./soak/endurance.ts'),
  ],
  partition: ['kvorum chaos with network faults only', () => Promise.resolve(networkChaos)],
  'core-walk': ['random walks over the Raft core', () => import('./soak/core-walk.ts')],
  'http2-fuzz': ['random frames against the HTTP/2 server', () => import('./soak/http2-fuzz.ts')],
  differential: [
    'random operations on two Deno KV databases',
    () => import('./soak/differential.ts'),
  ],
  'differential-cluster': [
    "a local cluster against Deno's own database",
    () => import('./soak/differential-cluster.ts'),
  ],
  compatibility: [
    'the compatibility cases against any URL',
    () => import('./soak/compatibility.ts'),
  ],
  'idle-clients': [
    'watches of real clients after a long silence',
    () => import('./soak/idle-clients.ts'),
  ],
  'check-history': ['linearizability of a saved history', () => import('./soak/check-history.ts')],
});
