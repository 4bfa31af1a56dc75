/** Finds the KVORUM_* variables that nothing reads. Only a misspelling is refused, because other programs may set such variables. */
import { isNear, suggest } from '../../base/suggest.ts';
import type { CommandIo } from '../common/command-io.ts';
import { UsageError } from '../common/errors.ts';
import { nodeSettings } from './settings.ts';

const prefix = 'KVORUM_';

/** What a user may set for a node, a command or a client. */
const settable = [
  ...nodeSettings.map(({ name }) => name.toUpperCase().replaceAll('-', '_')),
  'ALERT_URL',
  'BACKUP_IDENTITY_FILE',
  'CONFIG',
  'CONSOLE_SECRET',
  'CRON_ONCE',
  'CRON_PREFIX',
  'ENDPOINT',
  'MONOTONIC',
  'PING_URL',
  'QUEUE_LEASE_MS',
  'SOURCE_TOKEN',
  'TLS_CA',
];

const known: ReadonlySet<string> = new Set([
  ...settable,
  // `queue listen` sets these for its command.
  'ATTEMPT',
  'MESSAGE_ID',
  'ORDERING_KEY',
  'TICK',
  // These belong to `up`, `chaos` and the Compose file.
  'UP_ROUTES',
  'CHAOS_SETUP',
  'IMAGE',
  // Tests move the result of the nightly restore with this.
  'VERIFY_DIRECTORY',
]);

/** What Kubernetes adds for a service named `kvorum` or `kvorum-*`, and Docker for such a link. */
const platformName =
  /(?:^|_)(?:SERVICE_(?:HOST$|PORT(?:$|_))|PORT_\d+_(?:TCP|UDP|SCTP))|^PORT$|^ENV_/;
const platformPort = /^(?:tcp|udp|sctp):\/\//;

/** A shorter name is within two edits of many words. */
const distinctLengthMin = 6;

/** No variable chooses the database, but these names look as if they did. */
const databaseName = /^(?:DB|DATABASE)(?:_?NAME)?$/;

type UnknownVariable = {
  readonly variable: string;
  /** Never has the value, which may be a secret. */
  readonly warning: string;
  readonly resembles: 'a name closely' | 'a name' | 'a database' | 'nothing';
};

/**
 * Throws `UsageError` if the command would silently use a default in place of a variable's value. `needsDatabase` is true
 * for a command that takes `--db` and was given none.
 */
export function refuseMisspeltVariables(
  environment: CommandIo['environment'],
  needsDatabase: boolean,
): void {
  const problems = findUnknownVariables(environment)
    .filter(
      ({ resembles }) =>
        resembles === 'a name closely' || (resembles === 'a database' && needsDatabase),
    )
    .map(({ variable, warning }) => `${warning}\nCorrect or unset ${variable}.`);
  if (problems.length > 0) throw new UsageError(problems.join('\n'));
}

/** For a command. A variable that resembles none of Kvorum's may belong to the caller's script, so only a node logs it. */
export function warnOfSimilarVariables(io: Pick<CommandIo, 'environment' | 'writeError'>): void {
  for (const { warning, resembles } of findUnknownVariables(io.environment))
    if (resembles === 'a name') io.writeError(`warning: ${warning}\n`);
}

export function findUnknownVariables(
  environment: CommandIo['environment'],
): readonly UnknownVariable[] {
  return Object.entries(environment).flatMap(([variable, value = '']): UnknownVariable[] => {
    const upper = variable.toUpperCase();
    if (!/^K[A-Z]+_/.test(upper) || value.trim() === '') return [];
    const unknown = (resembles: UnknownVariable['resembles'], hint: string): UnknownVariable[] => [
      { variable, resembles, warning: `${variable} is unknown, and has no effect${hint}` },
    ];
    // The prefix may be the misspelt part.
    const [start = '', name = ''] = upper.split(/(?<=^[^_]*)_/);
    if (!isNear(start, 'KVORUM')) return [];
    const hasPrefix = upper.startsWith(prefix);
    // Windows finds a variable in any letter case.
    if (hasPrefix && known.has(name) && environment[upper] !== undefined) return [];
    if (platformName.test(name) || (name.endsWith('_PORT') && platformPort.test(value))) return [];
    if (databaseName.test(name) || isNear(name, 'DATABASE'))
      return unknown('a database', '; choose a database with --db');
    const candidates = settable.filter(
      (each) => each.length >= distinctLengthMin || each[0] === name[0],
    );
    const near = candidates.filter((each) => isNear(upper, prefix + each, editsMaxOf(name, each)));
    if (near.length > 0) return unknown('a name closely', hintFor(name, near));
    if (!hasPrefix) return [];
    const hint = hintFor(name, candidates);
    return unknown(hint === '' ? 'nothing' : 'a name', hint);
  });
}

/** Two edits turn NODE into NAME, so of a short name they count only as swapped letters. */
function editsMaxOf(typed: string, name: string): number {
  return name.length >= distinctLengthMin || lettersOf(typed) === lettersOf(name) ? 2 : 1;
}

function lettersOf(word: string): string {
  return word.split('').toSorted().join('');
}

function hintFor(name: string, candidates: readonly string[]): string {
  return suggest(name, candidates).replace('mean ', `mean ${prefix}`);
}
