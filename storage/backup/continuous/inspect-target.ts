/** What `backup start` should know of a target before the cluster uses it. */
import type { BackupRepository, RepositoryPlace } from './port.ts';
import { holdsEncrypted } from '../holds-encrypted.ts';
import { findDirectoryRisks, findStoreRisks } from '../stores/risks.ts';
import type { Store } from '../stores/store.ts';

export async function inspectTarget(
  repository: Pick<BackupRepository, 'list'>,
  store: Store,
  { target, clusterId }: RepositoryPlace,
  signal: AbortSignal,
): ReturnType<Required<BackupRepository>['inspect']> {
  const warnings = [
    ...(await findStoreRisks(store, `${clusterId}/probe/`, signal)),
    ...(await findDirectoryRisks(target)),
  ];
  const fulls = await repository.list({ kind: 'full', from: 0, countMax: Infinity }, signal);
  // Retention leaves only one full backup that is older than its period.
  const [second, newest] = [fulls[1], fulls.at(-1)];
  const keptMs = second && newest ? Math.max(0, newest.last.timeMs - second.last.timeMs) : 0;
  return { warnings, keptMs, isEncrypted: await holdsEncrypted(store, signal) };
}
