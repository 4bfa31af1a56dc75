/** `kvorum connect`: gives a program's directory a database, two variables and `kvorum.js`. */
import { resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { tokenLabelCharactersMax } from '../../api/index.ts';
import { codeOf } from '../../base/errors.ts';
import { typedWord } from '../../base/typed-word.ts';
import { askIsReadOnly } from '../../client/core/index.ts';
import type { KvorumClientOptions } from '../../client/core/index.ts';
import { findAddresses, oneFileName, readOneFile } from '../../tools/console/index.ts';
import { findTokenProblem, generateToken, hashToken } from '../access-token.ts';
import { uuidFrom } from '../catalog/databases.ts';
import type { Context, OpenClient } from '../common/context.ts';
import { withOldValues, withVariables } from '../common/env-file.ts';
import { UsageError } from '../common/errors.ts';
import { findGitWarning } from '../common/git-ignore.ts';
import { readTlsTrust } from '../config/tls-files.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { expandHome } from '../input/path.ts';
import { Project } from './project.ts';
import type { Access, ProjectFile } from './project.ts';

const envName = '.env';
const urlVariable = 'DENO_KV_DEFAULT_PATH';
const tokenVariable = 'DENO_KV_ACCESS_TOKEN';
/** These would lead the program elsewhere than the new URL does. */
const overriding = ['KVORUM_ENDPOINT', 'KVORUM_TLS_CA', 'DENO_KV_PATH_PREFIX'];
const refusals = new Set<unknown>(['UNAUTHENTICATED', 'PERMISSION_DENIED', 'DATABASE_NOT_FOUND']);

type Variables = Readonly<Record<string, string | undefined>>;

export async function connect(
  context: Context,
  directory: string,
  openClient: OpenClient,
): Promise<ExitCode> {
  const { options, output, io, randomBytes } = context;
  const { endpoints, timeoutMs, database } = options;
  if (database === undefined)
    throw new UsageError('name the database, as in: kvorum connect . --db shop');
  using project = new Project(expandHome(directory));
  const envPath = project.pathOf(envName);
  const old = readEnvFile(project);
  requireOwnFile(project);
  const oneFile = await readOneFile();

  const tls = await readTlsTrust(options.caFile, io);
  const { url, fragment } = await findUrl(context, database, tls.ca);
  const isNewDatabase = await createIfMissing(context, database);
  const oldToken = variablesIn(old?.text ?? '')[tokenVariable];
  const target = { endpoints, timeoutMs, database, tls };
  const isNewToken = !(await mayKeep({ ...target, token: oldToken }, openClient));
  const token = isNewToken ? generateToken(randomBytes) : undefined;
  const text = editEnvFile(old?.text ?? '', url + fragment, token);

  // Before the token exists, so that a directory that cannot be written leaves none behind.
  project.write(oneFileName, {
    text: oneFile.toString('latin1'),
    access: project.accessWith(0o644),
  });
  project.ignoreInGit(envName);
  if (token !== undefined) await createToken(context, { database, token, directory });
  const access = privateAccess(project, old);
  project.write(envName, { text, access });

  const lines = [
    `${isNewDatabase ? 'created' : 'found'} the database ${database} at ${url}`,
    `wrote ${envPath} with ${isNewToken ? 'a new token' : 'its token as before'}`,
    `wrote ${project.pathOf(oneFileName)}`,
  ];
  const files = [envPath, project.pathOf(oneFileName)];
  await output.printResult(lines.join('\n'), { database, url, isNewDatabase, isNewToken, files });
  output.note(
    `Make this the program's first line:  import './${oneFileName}';\nStart it with deno, node or bun and ${typedWord(`--env-file=${envPath}`)}`,
  );
  if (access.uid === 0 && (access.mode & 0o040) === 0 && io.environment['SUDO_USER'] !== undefined)
    output.note(`Only root can read ${envPath}: use systemd's EnvironmentFile=, or chown it.`);
  io.writeError(findGitWarning(envPath) ?? '');
  for (const warning of findOverrides(variablesIn(text), io.environment, envPath))
    io.writeError(`warning: ${warning}\n`);
  return exitCodes.done;
}

function readEnvFile(project: Project): ProjectFile | undefined {
  const file = project.read(envName);
  // Windows PowerShell writes UTF-16.
  if (file?.text.includes('\0') === true)
    throw new UsageError(`${project.pathOf(envName)} is not text in UTF-8; save it as UTF-8`);
  return file;
}

function requireOwnFile(project: Project): void {
  const text = project.read(oneFileName)?.text ?? '';
  if (text === '' || text.includes('kvorum connect writes this file')) return;
  throw new UsageError(`${project.pathOf(oneFileName)} is not Kvorum's file; rename it first`);
}

function variablesIn(text: string): Variables {
  return parseEnv(withoutMark(text));
}

/** Most readers take a byte order mark for a part of the first name. */
function withoutMark(text: string): string {
  return text.replace(/^\u00EF\u00BB\u00BF/, '');
}

/** With a new token, the old values stay as comments: they may be the only way back to another database. */
function editEnvFile(old: string, url: string, token: string | undefined): string {
  const variables = { [urlVariable]: url, ...(token !== undefined && { [tokenVariable]: token }) };
  const replaced = token === undefined ? [] : Object.keys(variables);
  const text = withVariables(withOldValues(withoutMark(old), replaced), variables);
  const read = variablesIn(text);
  if (Object.entries(variables).every(([name, value]) => read[name] === value)) return text;
  throw new UsageError(`${envName} has a line that hides the next ones; close its quotes`);
}

/** A file that is private already keeps its owner and group, by which the program may read it. */
function privateAccess(project: Project, old: ProjectFile | undefined): Access {
  return old !== undefined && (old.access.mode & 0o007) === 0
    ? old.access
    : project.accessWith(0o600);
}

async function findUrl(
  { client, options, io }: Context,
  database: string,
  ca: string | Uint8Array | undefined,
): Promise<{ readonly url: string; readonly fragment: string }> {
  // The first call reports an unreachable cluster or a wrong token as every command does.
  await client.catalog.databases({ limit: 1 });
  const { origins, fragment, isCaMissing } = await findAddresses({
    endpoints: options.endpoints,
    status: async (endpoint) => await client.status(endpoint),
    httpPort: async (endpoint, timeoutMs) => await client.httpPort(endpoint, timeoutMs),
    caFile: options.caFile,
    ca,
  });
  if (isCaMissing)
    io.writeError(
      `warning: ${options.caFile} does not fit into a URL; if the nodes' CA is private, give --tls-ca a file with only that CA\n`,
    );
  // Clients remove "." and ".." from a path. The root URL opens the token's database.
  return { url: `${origins[0]}${/^\.\.?$/.test(database) ? '' : `/${database}`}`, fragment };
}

async function createIfMissing(context: Context, name: string): Promise<boolean> {
  const { client, randomBytes, onSending } = context;
  if ((await client.catalog.databasesFrom(name))[0]?.name === name) return false;
  onSending('catalog');
  await client.catalog.createDatabase({ name, id: uuidFrom(randomBytes(16)) });
  return true;
}

/** An outage must not replace a token. An admin token is replaced, because it would give the program every database. */
async function mayKeep(options: KvorumClientOptions, openClient: OpenClient): Promise<boolean> {
  if (findTokenProblem(typeof options.token === 'string' ? options.token : '') !== undefined)
    return false;
  const client = openClient(options);
  try {
    if (!(await isAccepted(askIsReadOnly(client)))) return false;
    return !(await isAccepted(client.catalog.databases({ limit: 1 })));
  } finally {
    client.close();
  }
}

async function isAccepted(call: Promise<unknown>): Promise<boolean> {
  try {
    await call;
    return true;
  } catch (error) {
    if (refusals.has(codeOf(error))) return false;
    throw error;
  }
}

async function createToken(
  { client, randomBytes, onSending }: Context,
  { database, token, directory }: Readonly<Record<'database' | 'token' | 'directory', string>>,
): Promise<void> {
  const path = resolve(expandHome(directory)).replaceAll(/[^ -~]/g, '?');
  onSending('catalog');
  await client.catalog.createToken({
    id: Buffer.from(randomBytes(8)).toString('hex'),
    hash: hashToken(token),
    tokenKind: 'full',
    database,
    label: path.slice(-tokenLabelCharactersMax),
  });
}

function findOverrides(file: Variables, shell: Variables, envPath: string): readonly string[] {
  const inFile = overriding.filter((name) => file[name]);
  const inShell = [urlVariable, tokenVariable].filter(
    (name) => shell[name] !== undefined && shell[name] !== file[name],
  );
  // This command may have used the variable too. It harms only if the program would then know fewer nodes.
  const nodes = /#nodes=([^&]*)/.exec(file[urlVariable] ?? '')?.[1]?.split(',') ?? [];
  const endpoints = shell['KVORUM_ENDPOINT']?.split(',') ?? nodes;
  if (endpoints.length < nodes.length) inShell.push('KVORUM_ENDPOINT');
  return [
    ...inFile.map((name) => `${name} in ${envPath} wins over the new URL; remove that line`),
    ...inShell.map((name) => `${name} in this shell wins over ${envPath}; unset it first`),
  ];
}
