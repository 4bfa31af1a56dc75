/**
 * The file `founding`: the cluster id and initial membership that the bootstrap node chose. It is durable before any
 * peer learns of them, so a bootstrap that resumes after a crash cannot create a second cluster. Format:
 * docs/internals/formats.md.
 */
import { asWallMs, isClusterId, isCount } from '../../base/brand.ts';
import type { ClusterId, WallMs } from '../../base/brand.ts';
import type { Membership } from '../../raft/index.ts';
import { decodeMembership, encodeMembership } from '../../raft/index.ts';
import type { Disk } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { UnrepairableError } from '../errors.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';

const NAME = 'founding';
const TITLE = 'kvorum founding 1';
const FIELDS = ['cluster', 'stamped', 'membership'] as const;

export type BootstrapRecord = {
  readonly clusterId: ClusterId;
  readonly membership: Membership;
  readonly stampedAt: WallMs;
};

/** Writes the record durably. */
export async function storeBootstrapRecord(
  directory: string,
  record: BootstrapRecord,
  deps: { readonly disk: Disk },
): Promise<void> {
  const bytes = encodeSealedText(TITLE, [
    [FIELDS[0], record.clusterId],
    [FIELDS[1], String(record.stampedAt)],
    [FIELDS[2], new TextDecoder().decode(encodeMembership(record.membership))],
  ]);
  await replaceFile(deps.disk, { directory, name: NAME }, bytes);
}

/**
 * Returns the record, if any, after rewriting it durably: a failed sync may have left it in the page cache only (W-11).
 * Throws `CorruptionError` if it is damaged.
 */
export async function readBootstrapRecord(
  directory: string,
  deps: { readonly disk: Disk },
): Promise<BootstrapRecord | undefined> {
  const path = `${directory}/${NAME}`;
  const bytes = await readUnlessUnreadable(deps.disk, path);
  if (bytes === undefined) return undefined;
  const record = decodeRecord(path, bytes);
  await storeBootstrapRecord(directory, record, deps);
  return record;
}

function decodeRecord(path: string, bytes: Uint8Array): BootstrapRecord {
  const text = decodeSealedText(bytes, TITLE, FIELDS);
  if (text.kind === 'valid') {
    const [cluster = '', stamped, membership = ''] = text.values;
    const stampedAt = Number(stamped);
    if (isClusterId(cluster) && isCount(stampedAt)) {
      return {
        clusterId: cluster,
        membership: decodeMembership(new TextEncoder().encode(membership)),
        stampedAt: asWallMs(stampedAt),
      };
    }
  }
  throw new UnrepairableError(
    `${path} is damaged, or was written by a later version of Kvorum. This node has not joined its cluster yet, ` +
      `but others may have: restore the file from a copy. If no other node of the cluster has been started, remove ` +
      `this data directory instead and start again.`,
  );
}
