/** Works out the node's file of variables: the credentials of the backup's store, and the URLs of the alarms. */
import { parseEnv } from 'node:util';
import { parseWebhook } from '../alarms/webhook.ts';
import type { CommandIo } from '../common/command-io.ts';
import { withVariables } from '../common/env-file.ts';
import { UsageError } from '../common/errors.ts';
import { readTextFile } from '../input/text.ts';

export type EnvironmentOptions = {
  readonly credentials?: string;
  readonly alert?: string | false;
  readonly ping?: string | false;
};

type Variables = Record<string, string | undefined>;
type Io = Pick<CommandIo, 'ask' | 'readFile' | 'stdinIsTerminal'>;

const alarmVariables = { alert: 'KVORUM_ALERT_URL', ping: 'KVORUM_PING_URL' } as const;
/** New credentials replace all of these, or an old session token would be sent with a new key. */
const keyVariables = ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'];

/** Returns the new text of the file. Asks for credentials if `usesS3`, and `before` has no variable for S3. */
export async function updateEnvironment(
  before: string,
  options: EnvironmentOptions & { readonly usesS3: boolean },
  io: Io,
): Promise<string> {
  const changes: Variables = {};
  for (const option of ['alert', 'ping'] as const) {
    const url = options[option];
    if (url === undefined) continue;
    if (url !== false) parseWebhook(`--${option}`, url);
    changes[alarmVariables[option]] = url || undefined;
  }
  const hasStore = Object.keys(parseEnv(before)).some((name) => name.startsWith('AWS_'));
  if (options.credentials !== undefined) {
    const given = await readCredentials(options.credentials, io);
    if ('AWS_ACCESS_KEY_ID' in given) for (const name of keyVariables) changes[name] = undefined;
    Object.assign(changes, given);
  } else if (options.usesS3 && !hasStore) Object.assign(changes, await askForCredentials(io));
  return withVariables(before, changes);
}

/** Returns the variables that the node reads, and for which it must restart. */
export function nodeVariablesOf(text: string): Variables {
  const alarms: readonly string[] = Object.values(alarmVariables);
  return Object.fromEntries(
    Object.entries(parseEnv(text)).filter(([name]) => !alarms.includes(name)),
  );
}

/** Also reads AWS's own file of credentials, if it has one profile. */
async function readCredentials(path: string, io: Io): Promise<Variables> {
  const text = await readTextFile(path, io);
  const [, ...others] = text.match(/^\s*\[.*\]\s*$/gm) ?? [];
  if (others.length > 0) throw new UsageError(`${path} has several profiles; keep only one`);
  const variables = Object.entries(parseEnv(text.replace(/^\s*\[.*\]\s*$/m, ''))).map(
    ([name, value]) => [name.replace(/^(?:aws_\w+)$/, (all) => all.toUpperCase()), value] as const,
  );
  if (!variables.some(([name]) => name.startsWith('AWS_')))
    throw new UsageError(
      `${path} has no AWS_* variable; write lines such as AWS_ACCESS_KEY_ID=… and AWS_SECRET_ACCESS_KEY=…`,
    );
  // The name may be a part of a secret, so the message does not quote it.
  if (!variables.every(([name]) => /^[A-Z][A-Z\d_]*$/.test(name)))
    throw new UsageError(
      `${path} has a line that is not NAME=VALUE with a name in capitals, such as AWS_REGION=…`,
    );
  return Object.fromEntries(variables);
}

async function askForCredentials(io: Io): Promise<Variables> {
  if (!io.stdinIsTerminal)
    throw new UsageError(
      "give the store's AWS_* variables in a file, with --credentials, or run setup in a terminal",
    );
  const ask = async (question: string, isSecret = false): Promise<string | undefined> =>
    (await io.ask(`${question}: `, { isSecret })).trim() || undefined;
  const store = {
    AWS_ENDPOINT_URL: await ask("The store's URL (empty for AWS)"),
    AWS_REGION: (await ask('Region (empty for us-east-1)')) ?? 'us-east-1',
    AWS_ACCESS_KEY_ID: await ask("Access key ID (empty for the machine's role)"),
  };
  if (store.AWS_ACCESS_KEY_ID === undefined) return store;
  return { ...store, AWS_SECRET_ACCESS_KEY: await ask('Secret access key (not shown)', true) };
}
