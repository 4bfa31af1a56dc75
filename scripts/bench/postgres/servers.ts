/** A PostgreSQL primary with two standbys on loopback. A commit returns once the primary and one standby have synced it. */
import { execFileSync } from 'node:child_process';
import { appendFileSync, chmodSync, chownSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { Pool } from 'pg';

import { waitFor } from '../../../tools/launcher/index.ts';
import type { Processes } from '../processes.ts';

const standbys = ['s1', 's2'];
const user = 'bench';
/** PostgreSQL refuses to run as root. */
const isRoot = process.getuid?.() === 0;
const nobody = 65_534;
const asOwner = isRoot
  ? ['setpriv', `--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups']
  : [];

/** The data fits the buffers, and no checkpoint is forced during a run. */
const settings = `
listen_addresses = '127.0.0.1'
unix_socket_directories = ''
shared_buffers = 512MB
max_wal_size = 4GB
wal_keep_size = 1GB
synchronous_commit = on
synchronous_standby_names = 'ANY 1 (${standbys.join(', ')})'
log_min_messages = panic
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

/** Uses three ports from `port`. Returns a pool of connections to the primary, which `processes` closes. */
export async function startPostgres(
  processes: Processes,
  { port, connections }: { readonly port: number; readonly connections: number },
): Promise<Pool> {
  const root = processes.folder('postgres');
  mkdirSync(root);
  if (isRoot) {
    chmodSync(dirname(root), 0o711);
    chownSync(root, nobody, nobody);
  }
  const start = (name: string, ownPort: number): void => {
    const flags = ['-D', join(root, name), '-p', String(ownPort), `--cluster_name=${name}`];
    processes.start([...asOwner, 'postgres', ...flags]);
  };
  const primary = join(root, 'primary');
  run('initdb', '-D', primary, '-U', user, '--auth=trust', '--locale=C', '--encoding=UTF8');
  appendFileSync(join(primary, 'postgresql.conf'), settings);
  start('primary', port);
  const host = '127.0.0.1';
  const size = { max: connections, idleTimeoutMillis: 0 };
  const pool = new Pool({ host, port, user, database: 'postgres', ...size });
  processes.own({ close: async () => await pool.end() });
  await waitFor('PostgreSQL', () => pool.query('SELECT 1').catch(() => undefined));
  for (const [position, name] of standbys.entries()) {
    const source = ['-h', host, '-p', String(port), '-U', user];
    run('pg_basebackup', ...source, '-D', join(root, name), '-R', '--checkpoint=fast');
    start(name, port + 1 + position);
  }
  await waitFor('the standbys', async () => {
    const found = await pool.query("SELECT FROM pg_stat_replication WHERE sync_state = 'quorum'");
    return found.rowCount === standbys.length || undefined;
  });
  return pool;
}
