import type { ClientCommand, Mutation } from './command.ts';

const mutationVersions = {
  set: 1,
  setVersionstampedKey: 1,
  delete: 1,
  sum: 1,
  min: 1,
  max: 1,
  deleteRange: 2,
  setExpiry: 2,
  setBlob: 2,
} as const satisfies Record<Mutation['kind'], number>;

/** Returns the lowest cluster version at which `command` may be proposed. An older member would stop on it (N-7). */
export function clusterVersionOf(command: ClientCommand): number {
  const { kind } = command;
  if (kind === 'replaceDatabase') return 3;
  if (kind === 'beginBlob' || kind === 'writeBlob' || kind === 'abortBlob') return 2;
  if (kind !== 'atomic') return kind === 'setBackup' || kind === 'loadDatabase' ? 2 : 1;
  let version = 1;
  for (const mutation of command.mutations)
    version = Math.max(version, mutationVersions[mutation.kind]);
  return version;
}
