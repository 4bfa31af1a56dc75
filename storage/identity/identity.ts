/**
 * The file `identity`: the node id, which is never reused (M-11), the cluster id, if any, and the start count. It is
 * replaced atomically (W-14). Format: docs/internals/formats.md.
 *
 * A node with a cluster id must have a log, so `adoptCluster` creates the log first. A crash in between leaves a node
 * without a cluster, which bootstraps or joins again.
 *
 * These checks cannot detect that a whole data directory was replaced by an older copy; see `peer-starts.ts`.
 */
import {
  asLogIndex,
  asNodeId,
  asTerm,
  asWallMs,
  isClusterId,
  isCount,
  isNodeId,
} from '../../base/brand.ts';
import type { ClusterId, NodeId, WallMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { Random } from '../../base/random.ts';
import type { Entry } from '../../raft/index.ts';
import type { Disk } from '../disk/disk.ts';
import { replaceFile } from '../disk/replace-file.ts';
import { UnknownFormatError, UnrepairableError, WrongOwnerError } from '../errors.ts';
import { decodeSealedText, encodeSealedText } from '../sealed-text.ts';
import { findNewestHeader } from '../wal/newest-header.ts';
import { Wal } from '../wal/wal.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';

const NAME = 'identity';
const TITLE = 'kvorum identity 1';
const FIELDS = ['node', 'name', 'cluster', 'created', 'incarnation'] as const;
const NO_CLUSTER = 'none';

export type Identity = {
  readonly nodeId: NodeId;
  /** Chosen by the operator; immutable. */
  readonly name: string;
  /** Undefined until the node has bootstrapped or joined a cluster. */
  readonly clusterId: ClusterId | undefined;
  readonly createdAt: WallMs;
  /** Number of starts, this one included. */
  readonly incarnation: number;
};

export function logDirectory(directory: string): string {
  return `${directory}/wal`;
}

export function stateDirectory(directory: string): string {
  return `${directory}/state`;
}

/**
 * Reads or creates the identity and durably increments its incarnation. Changes nothing if it throws: `CorruptionError`
 * if the file is damaged, older than the log, or missing beside a log, and `WrongOwnerError` if the node's name
 * differs.
 */
export async function openIdentity(
  options: { readonly directory: string; readonly name: string },
  deps: { readonly disk: Disk; readonly clock: Clock; readonly random: Random },
): Promise<Identity> {
  const { directory, name } = options;
  const { disk, clock, random } = deps;
  await disk.makeDirectory(directory);
  const path = `${directory}/${NAME}`;
  const bytes = await readUnlessUnreadable(disk, path);
  if (bytes === undefined) {
    if ((await disk.list(logDirectory(directory))).length > 0) {
      throw new UnrepairableError(
        `${path} is missing, although ${directory} holds the log of a node. Restore the file from a copy, ` +
          `or remove the whole data directory and replace the node with a new member.`,
      );
    }
    const nodeId = randomNodeId(random);
    const created = { nodeId, name, clusterId: undefined, createdAt: clock.wall(), incarnation: 1 };
    return await storeIdentity(disk, directory, created);
  }
  const found = decodeIdentity(path, bytes);
  if (found.name !== name) {
    throw new WrongOwnerError(
      `${directory} belongs to the node named ${found.name}, but this node is named ${name}. Start it with ` +
        `its own data directory, or under its old name.`,
    );
  }
  await requireNotOlderThanLog(disk, directory, found);
  return await storeIdentity(disk, directory, { ...found, incarnation: found.incarnation + 1 });
}

/** Reads the identity of a stopped node without counting a start. Throws `CorruptionError` if it is damaged. */
export async function readIdentity(directory: string, disk: Disk): Promise<Identity | undefined> {
  const path = `${directory}/${NAME}`;
  const bytes = await readUnlessUnreadable(disk, path);
  return bytes && decodeIdentity(path, bytes);
}

/** Returns the member that a damaged directory belongs to, if its log or its identity still says so. */
export async function findOwner(
  directory: string,
  disk: Disk,
): Promise<{ readonly clusterId: ClusterId; readonly nodeId: NodeId } | undefined> {
  const header = await findNewestHeader(disk, logDirectory(directory));
  if (header !== undefined) return header.owner;
  const identity = await readIdentity(directory, disk).catch((error: unknown) => {
    if (!(error instanceof UnrepairableError)) throw error;
  });
  if (identity?.clusterId === undefined) return undefined;
  return { clusterId: identity.clusterId, nodeId: identity.nodeId };
}

/**
 * Durably makes the node a member of a cluster. The new log holds `first` as committed entry 1, or is empty if the node
 * joins an existing cluster. Idempotent. Throws `WrongOwnerError` if the node belongs to another cluster.
 */
export async function adoptCluster(
  options: {
    readonly directory: string;
    readonly identity: Identity;
    readonly clusterId: ClusterId;
    readonly first: Entry | undefined;
  },
  deps: { readonly disk: Disk },
): Promise<Identity> {
  const { directory, identity, clusterId, first } = options;
  const { disk } = deps;
  invariant(
    first === undefined || (first.index === 1 && first.kind === 'config'),
    'the first entry must be a membership',
  );
  if (identity.clusterId !== undefined) {
    if (identity.clusterId === clusterId) {
      return identity;
    }
    throw new WrongOwnerError(
      `this node belongs to cluster ${identity.clusterId} and cannot join cluster ${clusterId}`,
    );
  }
  const wal = logDirectory(directory);
  await requireNotOlderThanLog(disk, directory, identity);
  // A log left by an interrupted call was never used: the node has neither voted nor acknowledged anything.
  const leftovers = await disk.list(wal);
  for (const leftover of leftovers) {
    await disk.remove(`${wal}/${leftover}`);
  }
  if (leftovers.length > 0) {
    await disk.syncDirectory(wal);
  }
  const hardState = {
    term: first?.term ?? asTerm(0),
    votedFor: undefined,
    commitIndex: first?.index ?? asLogIndex(0),
  };
  const batch = { hardState, entries: first === undefined ? [] : [first] };
  await Wal.create({ directory: wal, clusterId, nodeId: identity.nodeId, first: batch }, { disk });
  return await storeIdentity(disk, directory, { ...identity, clusterId });
}

/**
 * Throws if the identity is older than the log, as when only one of them was restored. It might lack the cluster id, so
 * `adoptCluster` would discard the log. It would also reuse incarnations, by which a node distinguishes its requests
 * from those of earlier runs.
 */
async function requireNotOlderThanLog(
  disk: Disk,
  directory: string,
  identity: Identity,
): Promise<void> {
  const newest = await findNewestHeader(disk, logDirectory(directory));
  if (newest === undefined) {
    return;
  }
  // An interrupted `adoptCluster` leaves only segment 1; every start with a cluster creates a later one.
  const isUnused = newest.number === 1;
  if (
    newest.incarnation > identity.incarnation ||
    (!isUnused && identity.clusterId === undefined)
  ) {
    throw new UnrepairableError(
      `${directory}/${NAME} is older than the log: it was probably restored from a copy without the log. Restore ` +
        `the newest version of the file, or remove the whole data directory and replace the node with a new member.`,
    );
  }
}

async function storeIdentity(disk: Disk, directory: string, identity: Identity): Promise<Identity> {
  await replaceFile(disk, { directory, name: NAME }, encodeIdentity(identity));
  return identity;
}

function encodeIdentity(identity: Identity): Uint8Array {
  return encodeSealedText(TITLE, [
    [FIELDS[0], identity.nodeId],
    [FIELDS[1], identity.name],
    [FIELDS[2], identity.clusterId ?? NO_CLUSTER],
    [FIELDS[3], String(identity.createdAt)],
    [FIELDS[4], String(identity.incarnation)],
  ]);
}

function decodeIdentity(path: string, bytes: Uint8Array): Identity {
  const text = decodeSealedText(bytes, TITLE, FIELDS);
  if (text.kind === 'unknownVersion') {
    throw new UnknownFormatError(
      `${path} has a format that this version of Kvorum does not support. Start the node with the version ` +
        `that wrote it, or a later one.`,
    );
  }
  if (text.kind === 'valid') {
    const [nodeId = '', name = '', cluster = '', created, starts] = text.values;
    const clusterId = cluster === NO_CLUSTER ? undefined : cluster;
    const createdAt = Number(created);
    const incarnation = Number(starts);
    if (
      isNodeId(nodeId) &&
      (clusterId === undefined || isClusterId(clusterId)) &&
      isCount(createdAt) &&
      isCount(incarnation)
    ) {
      return { nodeId, name, clusterId, createdAt: asWallMs(createdAt), incarnation };
    }
  }
  throw new UnrepairableError(
    `${path} is damaged: its checksum or format is invalid, and the node cannot start without its identity. ` +
      `Restore the file from a copy, or remove the whole data directory and replace the node with a new member.`,
  );
}

function randomNodeId(random: Random): NodeId {
  const quarters = Array.from({ length: 4 }, () => Math.floor(random.next() * 0x1_00_00));
  return asNodeId(quarters.map((quarter) => quarter.toString(16).padStart(4, '0')).join(''));
}
