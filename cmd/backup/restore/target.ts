/** Where a restore puts its result. Everything here fails before the backup is read. */
import { resolve } from 'node:path';
import { requireEmptyDirectory } from '../../../node/index.ts';
import { NodeDisk } from '../../../storage/index.ts';
import { valueOf } from '../../input/parsed.ts';
import { expandHome } from '../../input/path.ts';
import {
  chooseKeptName,
  findFreeName,
  requireDatabase,
  requireFreeName,
} from '../../common/database-names.ts';
import { UsageError } from '../../common/errors.ts';
import { parseDatabase } from '../../common/global-options.ts';
import { parseGroup } from '../../group/group-option.ts';
import type { BackupContext } from '../context.ts';

export type RawTarget = {
  readonly data?: string;
  readonly as?: string;
  readonly replace?: string;
  readonly keepAs?: string;
  readonly force?: boolean;
  readonly to?: string;
  readonly skipSpaceCheck?: boolean;
  readonly queues?: boolean;
};

export type DatabaseTarget = {
  /** The database to load. */
  readonly name: string;
  /** The database to read, if the command names it. */
  readonly source: string | undefined;
  /** `--replace` names a database that does not exist. */
  readonly wasDropped?: boolean;
  /** The group, if the command names it. */
  readonly to: string | undefined;
  readonly force: boolean;
  readonly skipsSpaceCheck: boolean;
  readonly withQueues: boolean;
  /** The database that then takes its data. */
  readonly replaces?: { readonly name: string; readonly id: string; readonly keptName: string };
};

export async function findTarget(
  context: BackupContext,
  raw: RawTarget,
): Promise<DatabaseTarget | { readonly directory: string }> {
  const { data, keepAs, force } = raw;
  const name = valueOf('--as', parseDatabase(raw.as));
  const replaced = valueOf('--replace', parseDatabase(raw.replace));
  if ([name, replaced, data].filter((given) => given !== undefined).length !== 1) {
    throw new UsageError(
      'choose one of --as NAME, for a new database in the running cluster, --replace NAME, for an existing one, and --data DIRECTORY, for a new cluster',
    );
  }
  const how = {
    source: context.options.database ?? replaced,
    to: raw.to === undefined ? undefined : valueOf('--to', parseGroup(raw.to)),
    force: force === true,
    skipsSpaceCheck: raw.skipSpaceCheck === true,
    withQueues: raw.queues !== false,
  };
  if (replaced !== undefined)
    return { ...how, ...(await planReplacement(context, replaced, keepAs)) };
  if (keepAs !== undefined) throw new UsageError('--keep-as needs --replace');
  if (name !== undefined) {
    const advice = ', and a restore overwrites nothing; choose a new name, or use --replace';
    requireFreeName(await context.client.catalog.databases(), name, advice);
    return { name, ...how };
  }
  if (data === undefined || data === '') throw new UsageError('--data: must not be empty');
  if (how.to !== undefined || how.skipsSpaceCheck)
    throw new UsageError('--to and --skip-space-check need --as or --replace');
  if (!how.withQueues) throw new UsageError('--no-queues needs --as or --replace');
  if (context.options.database !== undefined)
    throw new UsageError(
      '--db needs --as or --replace: --data restores every database of the backup',
    );
  const directory = resolve(expandHome(data));
  await requireEmptyDirectory(directory, new NodeDisk());
  return { directory };
}

async function planReplacement(
  context: BackupContext,
  name: string,
  keepAs: string | undefined,
): Promise<Pick<DatabaseTarget, 'name' | 'replaces' | 'wasDropped'>> {
  const databases = await context.client.catalog.databases();
  // With another --db, the name is more likely mistyped.
  if (
    (context.options.database ?? name) === name &&
    databases.every((each) => each.name !== name)
  ) {
    context.output.note(`database "${name}" does not exist; looking for it in the backup`);
    return { name, wasDropped: true };
  }
  const { id } = requireDatabase(databases, name);
  const keptName = chooseKeptName(databases, name, keepAs);
  const copy = findFreeName([...databases, { name: keptName }], name, 'restored');
  return { name: copy, replaces: { name, id, keptName } };
}
