import { latestClusterVersion } from '../api/model/index.ts';
import type { NodeSettings } from './ports.ts';

/** The defaults of `kvorum start`, for a node that reads no configuration. A test compares the two. */
export const defaultSettings = {
  autoHeal: false,
  exitsIfRemoved: false,
  replaceDeadAfterMs: 5 * 60_000,
  replicaTimeoutMs: 60_000,
  electionTimeoutMs: 500,
  heartbeatMs: 50,
  clockSkewMsMax: 10_000,
  compactAfterEntries: 100_000,
  changeLogBytesMax: 256 * 1024 * 1024,
  changeLogAgeMsMax: 24 * 60 * 60 * 1000,
  maxClusterVersion: latestClusterVersion,
} satisfies Partial<NodeSettings>;
