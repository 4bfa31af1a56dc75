/**
 * The file `peers`: the latest start that this node has seen of each peer. It lets the node detect a peer whose data
 * directory was rolled back, even across its own restarts. Format: docs/internals/formats.md.
 */
import { isCount, isNodeId } from '../../base/brand.ts';
import type { NodeId } from '../../base/brand.ts';
import type { Disk } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { UnrepairableError } from '../errors.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';

const NAME = 'peers';
const TITLE = 'kvorum peers 1';
const FIELDS = ['starts'] as const;

export type PeerStart = {
  readonly incarnation: number;
  /** Wall clock time of the start. Two starts with the same incarnation but different times reveal a rollback. */
  readonly startedAtMs: number;
  /** The peer repeated an incarnation, so it may have lost votes or entries. Stays set for its later starts. */
  readonly isRolledBack: boolean;
};

export type PeerStarts = ReadonlyMap<NodeId, PeerStart>;

/** Replaces the file durably. Calls must not overlap. */
export async function storePeerStarts(
  directory: string,
  starts: PeerStarts,
  deps: { readonly disk: Disk },
): Promise<void> {
  const words = Array.from(starts, ([id, { incarnation, startedAtMs, isRolledBack }]) =>
    [id, incarnation, startedAtMs, ...(isRolledBack ? ['set-back'] : [])].join('/'),
  );
  const bytes = encodeSealedText(TITLE, [[FIELDS[0], words.join(' ')]]);
  await replaceFile(deps.disk, { directory, name: NAME }, bytes);
}

/** Returns the starts in stored order; none if the file does not exist. Throws `CorruptionError` if it is damaged. */
export async function readPeerStarts(
  directory: string,
  deps: { readonly disk: Disk },
): Promise<PeerStarts> {
  const path = `${directory}/${NAME}`;
  const bytes = await readUnlessUnreadable(deps.disk, path);
  const starts = bytes === undefined ? new Map<NodeId, PeerStart>() : decode(bytes);
  if (starts !== undefined) return starts;
  throw new UnrepairableError(
    `${path} is damaged, or was written by a later version of Kvorum. Restore the file from a copy, or remove it: ` +
      'the node then cannot detect a rollback of a member until it has seen that member start.',
  );
}

function decode(bytes: Uint8Array): PeerStarts | undefined {
  const text = decodeSealedText(bytes, TITLE, FIELDS);
  if (text.kind !== 'valid') return undefined;
  const starts = new Map<NodeId, PeerStart>();
  for (const word of (text.values[0] ?? '').split(' ').filter((each) => each !== '')) {
    const [id = '', incarnation, startedAtMs, mark] = word.split('/');
    const start = {
      incarnation: Number(incarnation),
      startedAtMs: Number(startedAtMs),
      isRolledBack: mark === 'set-back',
    };
    if (!isNodeId(id) || !isCount(start.incarnation) || !isCount(start.startedAtMs)) {
      return undefined;
    }
    starts.set(id, start);
  }
  return starts;
}
