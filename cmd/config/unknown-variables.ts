/** Finds the KVORUM_* variables that nothing reads. They cause only a warning, because other programs may set them. */
import { suggest } from '../../base/suggest.ts';
import type { CommandIo } from '../common/command-io.ts';
import { nodeSettings } from './settings.ts';

const prefix = 'KVORUM_';

/** What a user may set for a node, a command or a client. */
const settable = [
  ...nodeSettings.map(({ name }) => name.toUpperCase().replaceAll('-', '_')),
  'CONFIG',
  'CONSOLE_SECRET',
  'CRON_ONCE',
  'CRON_PREFIX',
  'ENDPOINT',
  'MONOTONIC',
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
]);

/** What Kubernetes adds for a service named `kvorum` or `kvorum-*`, and Docker for such a link. */
const platformName =
  /(?:^|_)(?:SERVICE_(?:HOST$|PORT(?:$|_))|PORT_\d+_(?:TCP|UDP|SCTP))|^PORT$|^ENV_/;
const platformPort = /^(?:tcp|udp|sctp):\/\//;

/** A shorter name is within two edits of many words. */
const distinctLengthMin = 6;

type UnknownVariable = { readonly warning: string; readonly hasLikelyName: boolean };

/** For a command. A variable that resembles none of Kvorum's may belong to the caller's script, so only a node logs it. */
export function warnOfMisspeltVariables(io: Pick<CommandIo, 'environment' | 'writeError'>): void {
  for (const { warning, hasLikelyName } of findUnknownVariables(io.environment))
    if (hasLikelyName) io.writeError(`warning: ${warning}\n`);
}

/** A warning never has the value, which may be a secret. */
export function findUnknownVariables(
  environment: Readonly<Record<string, string | undefined>>,
): readonly UnknownVariable[] {
  return Object.entries(environment).flatMap(([variable, value = '']) => {
    const upper = variable.toUpperCase();
    if (!upper.startsWith(prefix) || value.trim() === '') return [];
    const name = upper.slice(prefix.length);
    // Windows finds a variable in any letter case.
    if (known.has(name) && environment[upper] !== undefined) return [];
    if (platformName.test(name) || (name.endsWith('_PORT') && platformPort.test(value))) return [];
    const candidates = settable.filter(
      (each) => each.length >= distinctLengthMin || each[0] === name[0],
    );
    // Otherwise a command would change the default database without a word.
    const hint = ['DB', 'DATABASE'].includes(name)
      ? '; choose a database with --db'
      : suggest(name, candidates).replace('mean ', `mean ${prefix}`);
    return {
      warning: `${variable} is unknown, and has no effect${hint}`,
      hasLikelyName: hint !== '',
    };
  });
}
