/** Why a restore or a listing failed, in the console's words. The command's own words name its flags. */
import { formatTime } from '../../../../base/format.ts';
import type { CommandFailure } from '../command.ts';
import type { RestoreRequest } from './types.ts';

const secondMs = 1000;

/** Times are in ISO 8601, and the page shows them in the browser's zone. */
export function explainRestore(failure: CommandFailure, request: RestoreRequest): string {
  const { database, name } = request;
  const { time = '' } = failure;
  switch (failure.reason ?? failure.code ?? '') {
    case 'ALREADY_EXISTS':
      return `the database "${name}" already exists, and a restore overwrites nothing; choose another name`;
    case 'BEFORE_PERIOD':
      return `the backup does not cover that moment; the next moment that it covers is ${formatTime(secondMs * Math.ceil(Date.parse(time) / secondMs))}`;
    case 'AFTER_END':
      return `the backup does not cover that moment; it ends at ${time}`;
    case 'LOG_BROKEN':
      return `a later part of the backup is missing or damaged; choose a moment up to ${time}`;
    case 'MOVED_AWAY':
      return `"${database}" moved to another group after ${time}; choose a moment up to then, or restore from that group`;
    case 'OTHER_GROUP':
      return `"${database}" was not in this group at that moment; restore from the group that had it`;
    case 'TWO_HISTORIES':
      return `"${database}" began again empty after ${time}; choose a moment up to then for its earlier data, or a later one for what was written since`;
    default:
      return explainFailure(failure);
  }
}

export function explainFailure({ code, reason, message }: CommandFailure): string {
  if (reason === 'NO_IDENTITY')
    return 'the backup is encrypted, and the console has no key for it; "kvorum help console" shows how to start the console with the key';
  // A failure without a reason keeps its cause, and loses its advice for the command line.
  const clauses = message
    .split(/(?<=[;.]) |\n/)
    .filter((clause) => !/(?:^|\s)--[a-z]/.test(clause));
  return clauses.join(' ').replace(/;$/, '') || `the backup was refused with ${code ?? 'an error'}`;
}

/**
 * The form takes whole seconds, and a backup knows of a quiet minute only later. Returns the covered time that the user
 * means by `at`, if there is one. It is never in a later second, which could bring back the mistake.
 */
export function nearestTime({ reason, time }: CommandFailure, at: string): string | undefined {
  const isSameSecond = Date.parse(time ?? '') - Date.parse(at) < secondMs;
  return reason === 'AFTER_END' || (reason === 'BEFORE_PERIOD' && isSameSecond) ? time : undefined;
}
