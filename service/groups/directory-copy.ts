/** Both ends of copying the directory (Z-2): its recent changes, or else all of it, page by page. */
import { GroupConflictError } from '../../api/index.ts';
import type { Term } from '../../base/brand.ts';
import {
  bytesOfText,
  directoryPrefixes,
  encodeCommand,
  fromStoredRecords,
  readPage,
  textOfBytes,
  toStoredRecords,
  type groupWire as wire,
  type Writes,
} from '../../storage/index.ts';
import type { GroupContext } from './context.ts';
import type { Callee, GroupLinks } from './links.ts';

const pageLimit = { countMax: 2000, bytesMax: 256 * 1024 };
const pullMsMax = 10_000;

export async function servePull(
  context: GroupContext,
  since: number,
  { isFull, after }: wire.Pull,
): Promise<wire.IPulled> {
  const { version } = context.directory;
  const changes = isFull ? undefined : findChanges(context, since);
  const backup = backupCommandOf(context);
  if (changes !== undefined) return { version, backup, records: toStoredRecords(changes) };
  const request = { ...pageLimit, after: textOfBytes(after) };
  const { records, last } = await context.read(
    async (view) => await readPage(view, directoryPrefixes, request),
  );
  return {
    version,
    backup,
    isFull: true,
    records: toStoredRecords(records),
    last: bytesOfText(last),
  };
}

export function backupCommandOf({ deps }: GroupContext): Uint8Array {
  return encodeCommand({ kind: 'setBackup', setting: deps.machine.backup?.setting });
}

function findChanges({ directory, deps }: GroupContext, since: number): Writes | undefined {
  const keys = directory.changedAfter(since);
  if (keys === undefined) return undefined;
  const changes = new Map<string, string | undefined>();
  let bytes = 0;
  for (const key of keys) {
    const record = deps.machine.findStored(key);
    changes.set(key, record);
    bytes += key.length + (record?.length ?? 0);
    if (bytes > pageLimit.bytesMax) return undefined;
  }
  return changes;
}

/** Brings this group's directory up to that of `source`, and returns the last response. Calls must not overlap. */
export async function copyDirectory(
  context: GroupContext,
  links: GroupLinks,
  term: Term,
  source: Callee,
): Promise<wire.Pulled> {
  const pull = async (request: wire.IPull): Promise<wire.Pulled> => {
    const { members } = context.own;
    const { pulled } = await links.call(
      source,
      { pull: { ...request, members } },
      context.deadlineIn(pullMsMax),
    );
    // It would drop the databases that were created since.
    if (pulled === undefined || pulled.version < context.directory.version)
      throw new GroupConflictError('the first group has an older directory than this one');
    return pulled;
  };
  const store = async (changes: Writes, version = 0): Promise<void> => {
    const differing = new Map(
      [...changes].filter(([key, record]) => context.deps.machine.findStored(key) !== record),
    );
    if (differing.size > 0 || version > context.directory.version)
      await context.change(term, { mirror: { records: toStoredRecords(differing), version } });
  };
  let page = await pull({});
  // Later pages may be newer, and the next call takes the changes since the first.
  const { version } = page;
  for (let after = ''; ; page = await pull({ isFull: true, after: page.last })) {
    context.requireTerm(term);
    const [records, upTo] = [fromStoredRecords(page.records), textOfBytes(page.last)];
    for (let isDone = !page.isFull; !isDone; isDone = after === '') {
      const request = { ...pageLimit, after, upTo };
      const own = await context.read(
        async (view) => await readPage(view, directoryPrefixes, request),
      );
      await store(
        new Map(
          [...own.records.keys()].flatMap((key) =>
            records.has(key) ? [] : [[key, undefined] as const],
          ),
        ),
      );
      after = own.last;
    }
    await store(records, upTo === '' ? version : 0);
    if (upTo === '') return page;
    after = upTo;
  }
}
