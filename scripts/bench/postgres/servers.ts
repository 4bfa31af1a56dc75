/** PostgreSQL on loopback: one server, or a primary with two standbys. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, chmodSync, chownSync, mkdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { Pool } from 'pg';

import { waitFor } from '../../../tools/launcher/index.ts';
import type { Processes } from '../processes.ts';

const standbys = ['s1', 's2'];
const host = '127.0.0.1';
const user = 'bench';
/** PostgreSQL refuses to run as root. */
const isRoot = process.getuid?.() === 0;
const nobody = 65_534;
const asOwner = isRoot
  ? ['setpriv', `--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups']
  : [];

const localSettings = `
listen_addresses = '${host}'
unix_socket_directories = ''
log_min_messages = panic
`;

/** The data fits the buffers, and no checkpoint is forced during a run. */
const replicatedSettings = `
shared_buffers = 512MB
max_wal_size = 4GB
wal_keep_size = 1GB
synchronous_commit = on
synchronous_standby_names = 'ANY 1 (${standbys.join(', ')})'
`;

function run(...command: readonly string[]): string {
  const [file = '', ...args] = [...asOwner, ...command];
  return execFileSync(file, args, { encoding: 'utf8', cwd: '/' });
}

export function postgresVersion(): string {
  try {
    return /\d[\d.]*/.exec(run('postgres', '--version'))?.[0] ?? '';
  } catch (error) {
    throw new Error("PostgreSQL was not found; put its programs on PATH, such as conda-forge's", {
      cause: error,
    });
  }
}

type Options = { readonly port: number; readonly connections: number };

/** Returns the server's directory, and a pool of connections to the server, which `processes` closes. */
export async function startLonePostgres(
  processes: Processes,
  { port, connections }: Options,
  settings = '',
): Promise<{ readonly pool: Pool; readonly directory: string }> {
  const root = processes.folder('postgres');
  mkdirSync(root);
  if (isRoot) {
    chmodSync(dirname(root), 0o711);
    chownSync(root, nobody, nobody);
  }
  const directory = join(root, 'primary');
  run('initdb', '-D', directory, '-U', user, '--auth=trust', '--locale=C', '--encoding=UTF8');
  appendFileSync(join(directory, 'postgresql.conf'), localSettings + settings);
  start(processes, directory, port);
  const size = { max: connections, idleTimeoutMillis: 0 };
  const pool = new Pool({ host, port, user, database: 'postgres', ...size });
  processes.own({ close: async () => await pool.end() });
  await waitFor('PostgreSQL', () => pool.query('SELECT 1').catch(() => undefined));
  return { pool, directory };
}

/** Uses three ports from `port`. A commit returns once the primary and one of two standbys have synced it. */
export async function startPostgres(processes: Processes, options: Options): Promise<Pool> {
  const { pool, directory } = await startLonePostgres(processes, options, replicatedSettings);
  for (const [position, name] of standbys.entries()) {
    const source = ['-h', host, '-p', String(options.port), '-U', user];
    const standby = join(dirname(directory), name);
    run('pg_basebackup', ...source, '-D', standby, '-R', '--checkpoint=fast');
    start(processes, standby, options.port + 1 + position);
  }
  await waitFor('the standbys', async () => {
    const found = await pool.query("SELECT FROM pg_stat_replication WHERE sync_state = 'quorum'");
    return found.rowCount === standbys.length || undefined;
  });
  return pool;
}

function start(processes: Processes, directory: string, port: number): void {
  const flags = ['-D', directory, '-p', String(port), `--cluster_name=${basename(directory)}`];
  processes.start([...asOwner, 'postgres', ...flags]);
}
