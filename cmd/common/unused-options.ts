/** Reports a global option that a command would ignore. */
import type { Command } from 'commander';
import type { CommandIo } from './command-io.ts';
import { UsageError } from './errors.ts';
import type { GlobalOptions, RawGlobalOptions } from './global-options.ts';
import { pathOf } from './hints.ts';

/** The commands that use `--db`, or refuse it. */
const takesDatabase =
  /^(?:kv|index|queue|signing-key|issuer|import|export|undo|bench|top|connect|console|backup (?!keygen)|token (?:create|list))/;

/** Whether a command that takes `--db` was given none. */
export function lacksDatabase(command: Command): boolean {
  const { db } = command.optsWithGlobals<RawGlobalOptions>();
  return db === undefined && takesDatabase.test(pathOf(command));
}

/** Only a warning, because a script may pass the same options to every command. */
export function warnOfUnusedDatabase(command: Command, io: Pick<CommandIo, 'writeError'>): void {
  const { db, quiet } = command.optsWithGlobals<RawGlobalOptions>();
  const path = pathOf(command);
  if (db === undefined || quiet === true || takesDatabase.test(path)) return;
  io.writeError(`warning: --db has no effect on kvorum ${path}\n`);
}

/** Whether a command that is given a client works on files alone. */
export function isOffline(command: Command): boolean {
  const path = pathOf(command);
  // Without a source, it asks the cluster for one.
  if (command.args.length === 0) return false;
  if (path === 'backup restore') return command.getOptionValue('data') !== undefined;
  return /^backup (?:list|verify|keygen)$/.test(path);
}

/**
 * Throws `UsageError` for a CA without any TLS endpoint. The variable may be left from another cluster, so it only
 * causes a warning, unless a token would be sent.
 */
export function requireTlsForCa(
  { caFile, endpoints, quiet }: GlobalOptions,
  token: string | undefined,
  io: Pick<CommandIo, 'environment' | 'writeError'>,
): void {
  if (caFile === undefined || endpoints.some((each) => each.startsWith('https://'))) return;
  const isFlag = caFile !== io.environment['KVORUM_TLS_CA'];
  const source = isFlag ? '--tls-ca' : 'KVORUM_TLS_CA';
  const problem = `${source} is set, but no endpoint uses TLS; write https://HOST:PORT, or remove ${source} to send clear text`;
  if (isFlag || token !== undefined) throw new UsageError(problem);
  if (!quiet) io.writeError(`warning: ${problem}\n`);
}
