/** The action of `kvorum setup`. Every step can be repeated, so the same command continues after a failure. */
import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { Readable } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import { toObject } from '../../base/realms.ts';
import { typedWord } from '../../base/typed-word.ts';
import { fileTokenLabels, idOfSharedToken } from '../../storage/index.ts';
import { poll } from '../../tools/launcher/index.ts';
import { generateToken, hashToken, readTokenFile, type RandomBytes } from '../access-token.ts';
import type { CommandIo } from '../common/command-io.ts';
import { UsageError } from '../common/errors.ts';
import { defaultPorts, hostDirectory } from '../config/settings.ts';
import { exitCodes } from '../exit-codes.ts';
import { memberFile, receivedBackup, restoringFile, serverFile } from '../init/host-program.ts';
import { SetupDirectory } from '../init/setup-directory.ts';
import { releaseName, serverConfig, serverNode, systemdUnit } from '../init/templates.ts';
import { readTextFile } from '../input/text.ts';
import { nodeVariablesOf, updateEnvironment, type EnvironmentOptions } from './environment.ts';
import { LocalHost, messageOf, setupError } from './local-host.ts';

export type ServerDeps = { readonly io: CommandIo; readonly randomBytes: RandomBytes };

export type ServerOptions = EnvironmentOptions & {
  readonly backup?: string | false;
  readonly encryptTo?: readonly string[];
  readonly restore?: string | true;
  readonly at?: string;
  readonly cluster?: string;
  readonly identity?: readonly string[];
};

type Backup = { readonly target: string; readonly restorable: object | null } | null;
/** A part of `kvorum status --output json`. */
type Status = { readonly clusterVersion: number | null; readonly backup: Backup };

/** A node may first replay a long log. */
const startWait = { timeoutMs: 600_000, intervalMs: 500 };
/** A large first backup goes on after this. */
const backupWait = { timeoutMs: 60_000, intervalMs: 500 };

const isS3 = (target: unknown): boolean => typeof target === 'string' && /^s3:/i.test(target);
const locate = (target: string): string => (isS3(target) ? target : resolve(target));

export async function setUpServer(options: ServerOptions, deps: ServerDeps): Promise<void> {
  const { io } = deps;
  const target = typeof options.backup === 'string' ? locate(options.backup) : options.backup;
  const source = findSource(options, target);
  const host = new LocalHost(io);
  const isNew = !existsSync(`${hostDirectory}/kvorum.yaml`);
  await requireFittingHost({ isNew, target, source }, io);

  const config = new SetupDirectory(hostDirectory, io);
  const before = config.has('environment') ? await config.read('environment') : '';
  const usesS3 = isS3(target) || isS3(source);
  const environment = await updateEnvironment(before, { ...options, usesS3 }, io);
  const variables = nodeVariablesOf(environment);
  const identities = await Promise.all((options.identity ?? []).map((at) => readTextFile(at, io)));
  // These also try the credentials, before anything changes.
  if (source !== undefined && !(await holdsBackup(host, source, variables, options.identity)))
    throw new UsageError(`${source} holds no backup; nothing was changed`);
  if (isNew && source === undefined && target && (await holdsBackup(host, target, variables)))
    throw new UsageError(
      `${target} already holds backups; nothing was changed. Add --restore to get their data back, or choose another prefix for a new, empty database`,
    );
  if (!isNew && !isDeepStrictEqual(variables, nodeVariablesOf(before))) {
    const next = target ?? (await readStatus(host))?.backup?.target;
    if (next) await holdsBackup(host, next, variables);
  }

  const say = async (line: string): Promise<void> => await io.writeOut(`${line}\n`);
  const folder = await host.unpack();
  if (isNew) {
    await say(`Installing ${releaseName()} as the service kvorum.`);
    const files = filesOf(environment, source !== undefined, deps.randomBytes);
    await host.installFiles(files, source === undefined ? 'install' : 'restore');
  } else if (environment !== before) config.replace({ environment });
  if (target && !isS3(target)) await host.step('make-directory', [target]);

  if (source !== undefined) await restore(host, { folder, source, identities, options }, say);
  else if (!isNew) await restartIfChanged(host, { folder, variables }, say);
  await host.step('start', [folder]);
  const { backup } = await awaitNode(host);
  if (source !== undefined) {
    await revokeOldAdminTokens(host, io);
    await host.step('after-restore');
  }
  const backupLine = await setBackup(host, { target, backup, keys: options.encryptTo ?? [] });

  await say(`The node runs ${releaseName()} on 127.0.0.1:${defaultPorts.http}. ${backupLine}`);
  if (!/^KVORUM_(?:ALERT|PING)_URL=/m.test(environment))
    await say('Nobody is told of problems. To change that, add --alert URL or --ping URL.');
  if (isNew || source !== undefined)
    await say('Next, connect a project:\n\n  sudo kvorum connect DIRECTORY --db NAME');
}

function findSource(
  options: ServerOptions,
  target: string | false | undefined,
): string | undefined {
  const { restore: given, at, cluster, identity, encryptTo } = options;
  if (encryptTo !== undefined && !target) throw new UsageError('--encrypt-to requires --backup');
  if (given === undefined && (at ?? cluster ?? identity) !== undefined)
    throw new UsageError('--at, --cluster and --identity require --restore');
  if (given !== true) return given && locate(given);
  if (target) return target;
  throw new UsageError('name the backup: --restore SOURCE, or --backup TARGET --restore');
}

async function requireFittingHost(
  plan: { isNew: boolean; target: string | false | undefined; source: string | undefined },
  io: CommandIo,
): Promise<void> {
  const { isNew, target, source } = plan;
  if (!isNew && !existsSync(`${hostDirectory}/${serverFile}`))
    throw new UsageError(
      `setup has not installed the node in ${hostDirectory}, or that node has since got other hosts; nothing was changed. To upgrade a cluster, use install.sh --upgrade`,
    );
  if (target === undefined && (isNew || source !== undefined))
    throw new UsageError(
      'give --backup s3://BUCKET/PREFIX, or --no-backup to accept that the loss of this host loses the data',
    );
  // The node's unit has its own temporary directories, which end with the node, and cannot write to the others.
  const unfit = /^\/(?:tmp|var\/tmp|run|dev|home|root|usr|boot|etc)(?=\/|$)/.exec(target || '');
  if (unfit !== null)
    throw new UsageError(
      `the node cannot keep backups under ${unfit[0]}; use S3, or another disk, such as /mnt/backups`,
    );
  if (source === undefined && existsSync(restoringFile))
    throw new UsageError('a restore has not finished on this host; repeat it, with --restore');
  for (const port of isNew ? Object.values(defaultPorts) : [])
    if (await io.canConnect({ host: '127.0.0.1', port }))
      throw new UsageError(
        `another program, such as denokv or kvorum up, listens on port ${port}; stop it first`,
      );
}

/** Throws if the store cannot be read. */
async function holdsBackup(
  host: LocalHost,
  location: string,
  variables: Readonly<Record<string, string | undefined>>,
  identities: readonly string[] = [],
): Promise<boolean> {
  if (!isS3(location) && !existsSync(location)) return false;
  const keys = identities.map((path) => `--identity=${path}`);
  const { code, out, errors } = await host.kvorum(
    ['backup', 'list', location, '--output=json', ...keys],
    variables,
  );
  // A single backup has no list of clusters.
  if (code === exitCodes.done)
    return !isDeepStrictEqual(Reflect.get(toObject(JSON.parse(out)), 'clusters'), []);
  if (code === exitCodes.notFound) return false;
  throw setupError(`cannot read ${location}, so nothing was changed: ${messageOf(errors)}`);
}

const isFile = (location: string): boolean =>
  statSync(location, { throwIfNoEntry: false })?.isFile() === true;

function filesOf(
  environment: string,
  isRestore: boolean,
  randomBytes: RandomBytes,
): Record<string, string> {
  const secret = (): string => `${generateToken(randomBytes)}\n`;
  const own = {
    'kvorum.yaml': serverConfig,
    // Without it, any user of this host could join as a peer, and read the data.
    'cluster-secret': secret(),
    'admin-token': secret(),
    'metrics-token': secret(),
    [serverFile]: 'While this file exists, `kvorum setup` manages the node.\n',
    ...(isRestore && { [memberFile]: '' }),
  };
  const inFolder = Object.entries(own).map(
    ([name, text]) => [`nodes/${serverNode}/${name}`, text] as const,
  );
  return { 'kvorum.service': systemdUnit, environment, ...Object.fromEntries(inFolder) };
}

async function restore(
  host: LocalHost,
  plan: { folder: string; source: string; identities: readonly string[]; options: ServerOptions },
  say: (line: string) => Promise<void>,
): Promise<void> {
  const { folder, source, identities, options } = plan;
  const flags = (['at', 'cluster'] as const).flatMap((name) =>
    options[name] === undefined ? [] : `--${name}=${options[name]}`,
  );
  const id = createHash('sha256')
    .update([source, ...flags].join('\n'))
    .digest('hex');
  const [content, data] = (await host.step('before-restore', [folder, id])).split(' ');
  if (content === 'used')
    throw new UsageError(
      `nothing was restored, because the node runs or has files in ${data}. To set one database back, use kvorum backup restore --replace. Otherwise stop the node, and move its files elsewhere`,
    );
  if (content === 'restored')
    return await say('Keeping the data that an earlier run has restored.');
  await say(`Restoring ${source}.`);
  // The node's user may be unable to read the file.
  if (isFile(source)) await host.step('receive', [], createReadStream(source));
  const from = isFile(source) ? receivedBackup : source;
  await say(
    await host.step(
      'restore',
      [folder, '--quiet', ...flags, from],
      Readable.from(identities.join('\n')),
    ),
  );
}

/** The lost host's disk may be in other hands. */
async function revokeOldAdminTokens(host: LocalHost, io: CommandIo): Promise<void> {
  const failure =
    'The data is restored, but the old admin token is not revoked. Run the same command again';
  type Token = { readonly id: string; readonly label: string };
  // oxlint-disable-next-line typescript/no-unsafe-assignment -- the output of this same release
  const tokens: readonly Token[] = JSON.parse(
    await host.require(['token', 'list', '--json'], failure),
  );
  const own = idOfSharedToken(hashToken(await readTokenFile(`${hostDirectory}/admin-token`, io)));
  for (const { id, label } of tokens)
    if (label === fileTokenLabels.admin && id !== own)
      await host.require(['token', 'revoke', id], failure);
}

async function restartIfChanged(
  host: LocalHost,
  { folder, variables }: { folder: string; variables: Record<string, string | undefined> },
  say: (line: string) => Promise<void>,
): Promise<void> {
  const state = await host.step('state', [folder]);
  const pid = await host.step('pid');
  // The process itself is asked, because an earlier run may have ended between the file and the restart.
  const running = pid === '0' ? [] : readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
  const hasVariables = Object.entries(variables).every((pair) => running.includes(pair.join('=')));
  if (state === 'current' && hasVariables) return;
  const difference = await host.step('compare-unit', [folder]);
  if (difference !== '') await say(difference);
  const version = String((await readStatus(host))?.clusterVersion ?? 'unknown');
  await say(`Restarting the node with ${folder}.`);
  const result = await host.step('restart', [folder, version]);
  if (result === 'unsupported')
    throw setupError(`the node was not restarted: ${releaseName()} is too old for its data`);
  if (result === 'bad-settings')
    throw setupError(
      `the node was not restarted: ${releaseName()} refuses the settings in ${hostDirectory}; correct the error above`,
    );
}

async function readStatus(host: LocalHost): Promise<Status | undefined> {
  const { code, out } = await host.kvorum(['status', '--output=json', '--timeout=2s']);
  // oxlint-disable-next-line typescript/no-unsafe-return -- the output of this same release
  return code === exitCodes.done ? JSON.parse(out) : undefined;
}

async function awaitNode(host: LocalHost): Promise<Status> {
  const status = await poll(async () => {
    const latest = await readStatus(host);
    if (latest !== undefined && latest.clusterVersion !== null) return latest;
    return (await host.step('pid')) === '0' ? 'stopped' : undefined;
  }, startWait);
  if (typeof status === 'object') return status;
  throw setupError(
    `the node ${status === 'stopped' ? 'has stopped' : 'does not respond'}; correct the cause, and run the same command again. Its log ends with:\n${await host.step('log')}`,
  );
}

/** Returns a sentence on the backup's state. */
async function setBackup(
  host: LocalHost,
  plan: { target: string | false | undefined; backup: Backup; keys: readonly string[] },
): Promise<string> {
  const { target, backup, keys } = plan;
  if (target === false && backup !== null)
    await host.require(['backup', 'stop'], 'The node runs, but its backup was not stopped');
  const current = target ?? backup?.target;
  if (!current) return 'It takes no backups, so doctor warns, and no ping is sent.';
  // An old restorable point does not show that the backup still works.
  const isUnchanged = current === backup?.target && keys.length === 0;
  const flags = isUnchanged ? ['--dry-run'] : keys.map((key) => `--encrypt-to=${key}`);
  await host.require(
    ['backup', 'start', current, ...flags],
    `The node runs, but cannot back up. Correct the cause, and run sudo kvorum setup --backup ${typedWord(current)}`,
  );
  const point = await poll(
    async () => (await readStatus(host))?.backup?.restorable ?? undefined,
    backupWait,
  );
  return point === undefined
    ? `Its first backup to ${current} has not finished yet; see sudo kvorum status.`
    : `It backs up to ${current}.`;
}
