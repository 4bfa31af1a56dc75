/** What `kvorum cluster recover` prints. */
import { asLogIndex } from '../../base/brand.ts';
import { formatTime } from '../../base/format.ts';
import { typedWord } from '../../base/typed-word.ts';
import type { Source, Survivor } from '../../node/index.ts';
import type { Member } from '../../raft/index.ts';
import { formatVersionstamp, versionstampAt } from '../../api/model/index.ts';
import { formatTable } from '../common/output.ts';

export type Plan = {
  readonly source: Source<Survivor>;
  readonly survivors: readonly Survivor[];
  /** Other members that seem to run. */
  readonly running: readonly Member[];
  /** Why the recovery needs `--force`. */
  readonly objection: string | undefined;
};

export function describeSurvivors(
  survivors: readonly Survivor[],
  source: Source<Survivor> | undefined,
  options: { readonly color: boolean },
): string {
  const rows = survivors.map((survivor) => {
    const { name, role, committedIndex, lastTerm, lastIndex, lastMs, problems, directory } =
      survivorToJson(survivor);
    const state =
      [...(survivor === source?.chosen ? ['chosen'] : []), ...problems].join(', ') || 'ok';
    const numbers = [committedIndex, lastTerm, lastIndex].map((number) => String(number ?? '–'));
    return [name, role, ...numbers, lastMs === null ? '–' : formatTime(lastMs), state, directory];
  });
  const header = [
    'NAME',
    'ROLE',
    'COMMITTED',
    'LAST TERM',
    'LAST INDEX',
    'LAST ENTRY',
    'STATE',
    'DIRECTORY',
  ];
  return [
    `cluster ${survivors[0]?.clusterId ?? ''}`,
    formatTable(header, rows, options),
    ...survivors.flatMap(({ name, problems }) =>
      problems.map(({ detail }) => `${name}: ${detail}`),
    ),
  ].join('\n');
}

export function describePlan({ source, survivors, running }: Plan): string {
  const { chosen, stateOf, last, committedIndex } = source;
  const time = last.at === undefined ? '' : `, written at ${formatTime(last.at)}`;
  const lines = [
    `Kept: everything up to versionstamp ${stampOf(source)}${time}.`,
    'May be lost: every later write, token change and queue acknowledgement, even if it was acknowledged.',
  ];
  const undecided = last.index - committedIndex;
  if (undecided > 0) {
    const entries =
      undecided === 1 ? 'the last log entry is' : `the last ${undecided} log entries are`;
    lines.push(
      `May appear: writes that were never acknowledged, as ${entries} not known to be committed.`,
    );
  }
  if (stateOf !== chosen) {
    lines.push(
      `The log of ${chosen.name} is applied to ${stateOf === undefined ? 'an empty state' : `the state of ${stateOf.name}`}.`,
    );
  }
  for (const { name, log } of survivors) {
    if (log === undefined)
      lines.push(`The damaged log of ${name} may hold later entries, which are not kept.`);
    else if (log.last.index > last.index && log.last.term >= last.term) {
      lines.push(
        `The log of ${name} goes further, but is not kept: it fits no usable state, or lacks a committed entry.`,
      );
    }
  }
  for (const { name, peerAddress } of running) {
    lines.push(
      `${name} (${peerAddress}) seems to run, and may have more: stop it and compare it first.`,
    );
  }
  const unseen = [...(chosen.log?.membership?.members ?? [])].filter(([id]) =>
    survivors.every(({ nodeId }) => nodeId !== id),
  );
  if (unseen.length > 0) {
    lines.push(
      `Not compared: ${unseen
        .map(([, { name }]) => name)
        .toSorted()
        .join(', ')}. If one survives elsewhere, run --dry-run there, and recover only the`,
      'survivor with the highest LAST TERM, then LAST INDEX, among those whose LAST INDEX reaches every COMMITTED.',
    );
  }
  return lines.join('\n');
}

export function planToJson({ source, survivors, running, objection }: Plan): object {
  const { chosen, last, committedIndex } = source;
  return {
    clusterId: chosen.clusterId,
    survivors: survivors.map((survivor) => ({
      ...survivorToJson(survivor),
      isChosen: survivor === chosen,
    })),
    versionstamp: stampOf(source),
    lastMs: last.at ?? null,
    undecidedEntries: last.index - committedIndex,
    running: running.map(({ name }) => name),
    objection: objection ?? null,
  };
}

export function describeNextSteps(recovered: {
  readonly directory: string;
  readonly keptIn: string;
  readonly name: string | undefined;
  readonly peerAddress: string | undefined;
  readonly others: readonly Survivor[];
  readonly group: string | undefined;
  readonly isRehearsal: boolean;
}): string {
  const { directory, keptIn, name = 'NAME', peerAddress = 'HOST:4514', others, group } = recovered;
  if (recovered.isRehearsal)
    return `Recovered ${directory} as a rehearsal. The old files are in ${keptIn}.\nStart a node on the directory, at addresses that the old cluster does not use.`;
  const move = process.platform === 'win32' ? 'move' : 'mv';
  const moves = others.map(
    (other) => `     ${move} ${typedWord(other.directory)} ${typedWord(`${other.directory}.old`)}`,
  );
  return [
    `Recovered ${directory}. The old files are in ${keptIn}.`,
    '',
    `1. Start ${name} with its old settings. It founds the new cluster alone:`,
    '     kvorum start --config FILE     (or: systemctl start kvorum)',
    '2. Add nodes until there are three voters. Move the data directory of an old member aside first:',
    ...(moves.length === 0 ? [`     ${move} DIR DIR.old`] : moves),
    '   Remove initial-cluster from its settings, then start it:',
    `     kvorum start --config FILE --join ${peerAddress}`,
    group === undefined
      ? '3. Restart all clients: the cluster has a new id. Revoke again any token that was revoked shortly before the loss.'
      : `3. Group ${group} starts detached from the other groups. Join them again, on g1:\n     kvorum group reconnect`,
    `4. Make sure that the lost machines stay off. ${name} stops old members that it can reach, but no others.`,
  ].join('\n');
}

function survivorToJson({ name, nodeId, directory, log, state, problems, isSuperseded }: Survivor) {
  const last = log === undefined || (state?.index ?? 0) > log.last.index ? state : log.last;
  const { voters = [], votersOld = [], members } = log?.membership ?? {};
  const isVoter = [...voters, ...votersOld].includes(nodeId);
  return {
    name,
    nodeId,
    directory,
    role: isVoter ? 'voter' : members?.has(nodeId) === true ? 'learner' : 'unknown',
    committedIndex: Math.max(log?.commitIndex ?? 0, state?.index ?? 0),
    lastTerm: last?.term ?? null,
    lastIndex: last?.index ?? null,
    lastMs: last?.at ?? null,
    problems: [...problems.map(({ kind }) => kind), ...(isSuperseded ? ['superseded'] : [])],
  };
}

/** Too low if the log has an election after the state's last entry. */
function stampOf({ last, stateOf }: Plan['source']): string {
  const { index: applied = 0, stamp = applied } = stateOf?.state ?? {};
  const index = last.index + stamp - applied;
  return formatVersionstamp(versionstampAt(asLogIndex(index)));
}
