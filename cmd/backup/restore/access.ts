/** Keeps a new cluster from admitting those who lost their access after the restored point. */
import { formatTime, longCountOf } from '../../../base/format.ts';
import { findHistories, isContinuousFull, type Repository } from '../../../storage/backup/index.ts';
import { objectsAfter, readLater } from '../../../storage/backup/restore/index.ts';
import type {
  AccessReport,
  RestoredState,
  SourceOptions,
} from '../../../storage/backup/restore/index.ts';
import { LaterAccess, type AccessChanges } from '../../../storage/index.ts';
import { UsageError } from '../../common/errors.ts';
import type { BackupContext } from '../context.ts';
import type { RestoreJournal } from './journal.ts';
import { chooseCluster, chooseHistory, type Choice } from './source.ts';
import { reopenState } from './state.ts';

type Job = {
  /** Undefined for a single file. */
  readonly repository: Repository | undefined;
  readonly choice: Choice;
  readonly reading: SourceOptions;
  /** Where the state is stored. */
  readonly path: string;
  readonly journal: RestoreJournal | undefined;
  readonly force: boolean;
};

const noChanges: AccessChanges = { revokedTokens: 0, removedSigningKeys: 0, changedIssuers: 0 };
const savedReason = 'a saved backup knows nothing later';

/** Takes ownership of `state`, and returns the changed one. */
export async function withdrawLaterAccess(
  state: RestoredState,
  { repository, choice, reading, path, journal, force }: Job,
  { clock }: Pick<BackupContext, 'clock'>,
): Promise<{ readonly state: RestoredState; readonly access: AccessReport }> {
  const { lastApplied: index, lastAppliedTerm: term, now } = state.machine;
  const { objects = [] } = repository
    ? chooseHistory(
        findHistories(chooseCluster(repository, choice, reading), repository.starts),
        choice,
      )
    : {};
  const unknownReason = objects.some(isContinuousFull) ? undefined : savedReason;
  let access: AccessReport = { ...noChanges, knownUntil: now, unknownReason };
  if (repository === undefined || objectsAfter(objects, index).length === 0)
    return { state, access };
  await state.machine.close();
  const machine = await reopenState(path, clock, async (engine) => {
    const later = await LaterAccess.open(engine);
    const read = await readLater(objects, { index, time: now }, later, {
      ...reading,
      store: repository.store,
    });
    if (read.lacksKey === true && !force)
      throw new UsageError(
        `the restore must read the later backups too, or revoked tokens would work again: ${read.unknownReason ?? ''}. If that key is lost, pass --force`,
      );
    const edit = await later.conclude({ index, term, now });
    access = {
      ...edit.changes,
      knownUntil: read.knownUntil,
      unknownReason: read.unknownReason ?? unknownReason,
    };
    if (edit.write === undefined) return;
    await journal?.update({ replay: undefined });
    await edit.write();
  });
  return { state: { ...state, machine }, access };
}

/** Returns the line for the result, and a warning if the backup cannot tell what was withdrawn. */
export function describeAccess(access: AccessReport): {
  readonly line: string | undefined;
  readonly warning: string | undefined;
} {
  const { revokedTokens, removedSigningKeys, changedIssuers, knownUntil, unknownReason } = access;
  const parts = [
    ...(revokedTokens > 0 ? [`revoked ${longCountOf(revokedTokens, 'token')}`] : []),
    ...(removedSigningKeys > 0
      ? [`removed ${longCountOf(removedSigningKeys, 'signing key')}`]
      : []),
    ...(changedIssuers > 0 ? [`changed or removed ${longCountOf(changedIssuers, 'issuer')}`] : []),
  ];
  return {
    line: parts.length > 0 ? `${parts.join(', ')}, as the cluster did after that point` : undefined,
    warning:
      unknownReason &&
      `tokens, signing keys and issuers are known only up to ${formatTime(knownUntil)}: ${unknownReason}. Repeat any later revocation, removal or change of an issuer`,
  };
}

export function accessToJson({ knownUntil, unknownReason, ...changes }: AccessReport): object {
  return { ...changes, knownUntil: formatTime(knownUntil), unknownReason: unknownReason ?? null };
}
