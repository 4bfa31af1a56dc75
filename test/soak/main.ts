/** `npm run soak -- <name> [options]`: the checks that run for longer than a test may. */
import { delegateTo, runScenario } from '../../scripts/lib/runner.ts';
import type { presets } from './presets.ts';

const networkChaos = delegateTo(
  () => import('../../cmd/main.ts'),
  ['chaos', '--faults', 'network'],
);
const preset = (name: keyof typeof presets) => async () => ({
  command: (await import('./presets.ts')).presets[name],
});

await runScenario('soak', {
  storage: ['the state machine on LevelDB against a model', () => import('./storage.ts')],
  'crash-loop': ['linearizability while nodes crash and pause', preset('crashLoop')],
  'queue-loop': ['queues while leaders and consumers crash', preset('queueLoop')],
  'lost-replies': [
    'exactly-once commits while responses are lost',
    () => import('./lost-replies.ts'),
  ],
  changes: ['change feeds resumed while leaders crash', preset('changes')],
  'rolling-restart': ['client errors and latency in a rolling restart', preset('rollingRestart')],
  groups: ['databases move between groups under kills and partitions', () => import('./groups.ts')],
  endurance: ['an hour of churn on small disks, then a restore', () => import('./endurance.ts')],
  partition: ['kvorum chaos with network faults only', () => Promise.resolve(networkChaos)],
  'core-walk': ['random walks over the Raft core', () => import('./core-walk.ts')],
  'http2-fuzz': ['random frames against the HTTP/2 server', () => import('./http2-fuzz.ts')],
  differential: ['random operations on two Deno KV databases', () => import('./differential.ts')],
  'differential-cluster': [
    "a local cluster against Deno's own database",
    () => import('./differential-cluster.ts'),
  ],
  compatibility: ['the compatibility cases against any URL', () => import('./compatibility.ts')],
  'idle-clients': [
    'watches of real clients after a long silence',
    () => import('./idle-clients.ts'),
  ],
  'check-history': ['linearizability of a saved history', () => import('./check-history.ts')],
});
