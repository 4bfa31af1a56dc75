/** Both ends of copying the directory (Z-2): its recent changes, or else all of it, page by page. */
import { GroupConflictError, NoLeaderError } from '../../../api/index.ts';
import { invariant } from '../../../base/invariant.ts';
import type { Term } from '../../../base/brand.ts';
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
} from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';
import { requireDropOrders } from './drop-orders.ts';
import type { Callee, GroupLinks } from '../links.ts';
import { withoutOwnLoads } from '../recovery/restores.ts';

const pageLimit = { countMax: 2000, bytesMax: 256 * 1024 };
const pullMsMax = 10_000;

export async function servePull(
  context: GroupContext,
  since: number,
  { isFull, after }: wire.Pull,
): Promise<wire.IPulled> {
  // Without this, a group of release 0.6.0 would delete databases that have no drop order (Z-15).
  const hasHistories = true;
  const { version } = context.directory;
  const changes = isFull ? undefined : findChanges(context, since);
  const backup = backupCommandOf(context);
  if (changes !== undefined) {
    const keyRingCount = context.deps.machine.catalog.countKeyRings() || undefined;
    return { version, backup, hasHistories, keyRingCount, records: toStoredRecords(changes) };
  }
  const request = { ...pageLimit, after: textOfBytes(after) };
  const { records, last } = await context.read(
    async (view) => await readPage(view, directoryPrefixes, request),
  );
  return {
    version,
    backup,
    hasHistories,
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

/** What another group has that this group lacks, or has otherwise. Undefined: the other group lacks the record. */
type Differences = {
  readonly changes: Writes;
  readonly page: wire.Pulled;
  readonly isLast: boolean;
};

/** Brings this group's directory up to that of the first group, and returns the first response. Calls must not overlap. */
export async function copyDirectory(
  context: GroupContext,
  links: GroupLinks,
  term: Term,
  options = { isFull: false },
): Promise<wire.Pulled> {
  // Later pages may be newer, and the next call takes the changes since the first.
  let first: wire.Pulled | undefined;
  for await (const { changes, page, isLast } of compareDirectory(context, links, 0, options)) {
    first ??= page;
    if (page.version < context.directory.version)
      throw new GroupConflictError('the first group has an older directory than this one');
    context.requireTerm(term);
    await requireDropOrders(
      context,
      links,
      term,
      new Map([...changes, ...fromStoredRecords(page.records)]),
    );
    const version = isLast ? first.version : 0;
    if (changes.size > 0 || version > context.directory.version)
      await context.change(term, { mirror: { records: toStoredRecords(changes), version } });
  }
  invariant(first !== undefined, 'a directory has a page');
  return lacksKeyRings(context, first)
    ? await copyDirectory(context, links, term, { isFull: true })
    : first;
}

/** A group that was upgraded may have passed over signing keys, which the recent changes do not bring again. */
function lacksKeyRings(
  { deps: { machine } }: GroupContext,
  { keyRingCount = 0 }: wire.Pulled,
): boolean {
  return machine.catalog.countKeyRings() < keyRingCount;
}

/** Unless `isFull`, `source` may send only its recent changes. The deletions of a page come before its records. */
export async function* compareDirectory(
  context: GroupContext,
  links: GroupLinks,
  source: Callee,
  { isFull = false, waitMs = pullMsMax } = {},
): AsyncGenerator<Differences> {
  const { members } = context.own;
  const differing = (records: Writes): Writes => {
    if (context.isStopped) throw new NoLeaderError();
    return new Map(
      [...records].filter(([key, record]) => context.deps.machine.findStored(key) !== record),
    );
  };
  let after = '';
  do {
    const pull = { isFull: isFull || after !== '', after: bytesOfText(after), members };
    const { pulled: page } = await links.call(source, { pull }, context.deadlineIn(waitMs));
    invariant(page !== undefined, 'a pull has a response');
    const [records, upTo] = [fromStoredRecords(page.records), textOfBytes(page.last)];
    for (let isDone = !page.isFull; !isDone; isDone = after === '') {
      const request = { ...pageLimit, after, upTo };
      const own = await context.read(
        async (view) => await readPage(view, directoryPrefixes, request),
      );
      const lacking = [...own.records.keys()].filter((key) => !records.has(key));
      yield {
        page,
        changes: withoutOwnLoads(
          context,
          differing(new Map(lacking.map((key) => [key, undefined]))),
        ),
        isLast: false,
      };
      after = own.last;
    }
    yield { page, changes: differing(records), isLast: upTo === '' };
    after = upTo;
  } while (after !== '');
}
