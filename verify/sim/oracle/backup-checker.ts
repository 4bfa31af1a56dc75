/**
 * Checks continuous backup against the committed log: segments hold exactly its entries, no status claims more than
 * the store has received, retention keeps what it must, and every gap has a cause and a record. After a loss, neither the
 * status nor a listing calls the lost backup restorable. In a full store, only what retention must keep holds the log up.
 */
import type { BackupStatus } from '../../../api/index.ts';
import type { Entry } from '../../../raft/index.ts';
import { decodeCommand } from '../../../storage/index.ts';
import type { BackupProgress, Command } from '../../../storage/index.ts';
import { lacksPieces, listRepository } from '../../../storage/backup/index.ts';
import type { NodeProcess } from '../node/node-process.ts';
import {
  sizeOfEntries,
  type BackupFolder,
  type SimObject,
  type StoreWatcher,
} from '../world/backup-folder.ts';
import type { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';
import { objectStore } from '../world/kept-backups.ts';

export type BackupCheckerOptions = { readonly keepMs: number; readonly keptEntriesMax: number };

const unmissed: ReadonlySet<string> = new Set([
  'addReads',
  'recordSize',
  'recordBackup',
  'raiseClusterVersion',
  'openSession',
  'closeSession',
  'sweepSessions',
  'clearDatabase',
  'reclaimRanges',
  'removeBlobs',
]);

/** Returns true if a restored cluster would miss the command. */
export function isChange(command: Command | undefined): boolean {
  return command !== undefined && !unmissed.has(command.kind);
}

export class BackupChecker implements StoreWatcher {
  readonly #options: BackupCheckerOptions;
  readonly #folder: BackupFolder;
  readonly #findings: Findings;
  /** The committed log, and the state hash after each entry, by index. */
  readonly #log: Entry[] = [];
  readonly #hashes: (string | undefined)[] = [];
  #progress: BackupProgress | undefined;
  #setting: { readonly everyMs: number | undefined; readonly setAt: number } | undefined;
  /** The first full backup that the cluster has recorded with a log. */
  #firstClaim = Infinity;
  /** A node may lack the entries up to this index through no fault of its own. */
  #mayLackUpTo = 0;
  /** The last entry that a restored cluster would miss. */
  #lastChange = 0;
  /** Objects and progress entries so far. */
  writeCount = 0;
  segmentCount = 0;
  /** The backup was stopped at a cluster version that keeps the setting. */
  hasKeptSetting = false;
  #clusterVersion = 1;

  constructor(options: BackupCheckerOptions, folder: BackupFolder, findings: Findings) {
    this.#options = options;
    this.#folder = folder;
    this.#findings = findings;
    folder.watcher = this;
  }

  onApplied(host: Host, entries: readonly Entry[], process: NodeProcess | undefined): void {
    for (const entry of entries) {
      if (this.#log[entry.index] !== undefined) continue;
      this.#log[entry.index] = entry;
      this.#hashes[entry.index] = process?.stateMachine.hashAt(entry.index);
      this.#onCommitted(entry);
      if (entry.kind === 'internal') this.#checkClaims(host, process?.backup.status);
    }
  }

  /** A node has a valid reason to lack the entries up to `index`. */
  excuseUpTo(index: number): void {
    this.#mayLackUpTo = Math.max(this.#mayLackUpTo, index);
  }

  onPut(object: SimObject): void {
    const { segment } = object;
    this.writeCount += 1;
    if (segment === undefined) return;
    this.segmentCount += 1;
    const isLog = segment.entries.every((entry, position) => {
      const committed = this.#log[object.first + position];
      return committed?.crc === entry.crc && Buffer.compare(committed.command, entry.command) === 0;
    });
    this.#require(isLog, () => `${object.name} differs from the committed log`);
    const { hash } = segment;
    const expected = this.#hashes[object.last.index] ?? hash;
    this.#require(hash === undefined || hash === expected, () => `${object.name} has a wrong hash`);
  }

  /** The last request of an abandoned upload may arrive after its pieces were removed. */
  onFlaw(uploadId: string | undefined, message: string): void {
    this.#require(
      uploadId === undefined || uploadId !== this.#progress?.running?.id,
      () => message,
    );
  }

  onRemove(object: SimObject, by: Host): void {
    if (!this.#folder.isWhole(object)) return;
    // A node cannot know of a loss that follows its last look.
    const before = [...new Set([...this.#folder.objects.values(), ...this.#folder.lost])];
    const after = restorableFrom(before.filter((other) => other !== object));
    const sinceMs = by.latestWallMs - this.#options.keepMs;
    // Log time may be ahead. The entries in a full backup are at least as old as that backup.
    const old = before.filter(
      ({ last, savedAtMs = Infinity }) => savedAtMs <= sinceMs && savedAtMs < last.timeMs,
    );
    const oldUpTo = Math.max(0, ...old.map(({ first }) => first));
    const lost = [...restorableFrom(before)].find(
      (index) =>
        !after.has(index) &&
        index >= oldUpTo &&
        (this.#log[index + 1]?.stampedAt ?? Infinity) > sinceMs,
    );
    this.#require(lost === undefined, () => `without ${object.name}, ${lost} cannot be restored`);
    const hasNewer = before.some(({ kind, first }) => kind === 'full' && first > object.first);
    this.#require(object.kind !== 'full' || hasNewer, () => 'the newest full backup is removed');
  }

  get isOn(): boolean {
    return this.#setting !== undefined;
  }

  /** True if the store holds the last change, and the cluster knows. */
  get isCurrent(): boolean {
    const { shipped, full, problem, hasUnstoredGap, running } = this.#progress ?? {};
    const newest = Math.max(shipped?.index ?? 0, full?.index ?? 0);
    const isSound = shipped !== undefined && problem === undefined && hasUnstoredGap === false;
    return isSound && running === undefined && newest >= this.#lastChange;
  }

  /** Describes a point or a full backup that the status calls restorable, and that the store cannot restore now. */
  findFalseClaim(): string | undefined {
    const { shipped, full, gaps = [] } = this.#progress ?? {};
    if (full === undefined) return undefined;
    const whole = this.#folder.whole;
    const index = Math.max(full.index, (shipped ?? gaps.at(-1)?.after)?.index ?? 0);
    if (!restorableFrom(whole).has(index))
      return `the status calls entry ${index} restorable, but the store has lost a part`;
    return whole.some(({ kind, first }) => kind === 'full' && first >= full.index)
      ? undefined
      : `the status names the full backup at ${full.index}, but the store has lost a part`;
  }

  /** Describes why the log should have been shipped, although the store has a quota. No node's clock is before `wallMs`. */
  findStall(wallMs: number): string | undefined {
    const folder = this.#folder;
    const { shipped, full } = this.#progress ?? {};
    if ((shipped?.index ?? 0) >= this.#lastChange) return undefined;
    const stalls = `the log is not shipped beyond ${shipped?.index ?? 'a gap'}`;
    if (folder.hasUnfinished) return `${stalls}, and an unfinished backup keeps its space`;
    const old = folder.whole.filter(
      ({ kind, first, last, savedAtMs = 0 }) =>
        kind === 'full' &&
        first <= (full?.index ?? 0) &&
        Math.max(last.timeMs, savedAtMs) <= wallMs - this.#options.keepMs,
    );
    if (new Set(old.map(({ first }) => first)).size > 1)
      return `${stalls}, and an expired backup keeps its space`;
    const fits = shipped && sizeOfEntries(this.#log.slice(shipped.index + 1)) < folder.freeBytes;
    return fits === true ? `${stalls}, although the store has space` : undefined;
  }

  /** What `backup list` and a restore take for a full backup must have all its pieces, and the reverse. */
  async checkListing(): Promise<void> {
    const folder = this.#folder;
    const whole = new Set(folder.whole.map(({ name }) => name));
    for (const object of await listRepository(objectStore(new Map(folder.uploaded))))
      this.#findings.require(
        lacksPieces(object) !== whole.has(object.name),
        'backup claim',
        () =>
          `a listing calls ${object.name} ${lacksPieces(object) ? 'incomplete' : 'restorable'}, wrongly`,
      );
  }

  /** Call it before a node is asked for its last unshipped change. Returns the check of the index that the node names. */
  expectUnshipped(): (index: number | undefined) => void {
    const lastChange = this.#lastChange;
    return (index) => {
      const covered = Math.max(index ?? 0, ...restorableFrom(this.#folder.received));
      this.#require(
        covered >= lastChange,
        () => `backup stop would not wait for entry ${lastChange}`,
      );
    };
  }

  /** Call it once `isCurrent` holds. */
  checkEnd(): void {
    const now = restorableFrom(this.#folder.whole);
    this.#require(Math.max(...now) >= this.#lastChange, () => 'the last change cannot be restored');
    const ever = restorableFrom(this.#folder.received);
    const gaps = this.#folder.received.filter(({ kind }) => kind === 'gap');
    for (let index = this.#firstClaim; index < this.#lastChange; index += 1) {
      const isRecorded = gaps.some(({ first, last }) => first <= index && index <= last.index);
      this.#require(ever.has(index) || isRecorded, () => `entry ${index} is in an unrecorded gap`);
    }
  }

  #onCommitted(entry: Entry): void {
    const hasCommand = entry.kind === 'internal' || entry.kind === 'normal';
    const command = hasCommand ? decodeCommand(entry.command) : undefined;
    if (command?.kind === 'raiseClusterVersion' && command.term === entry.term)
      this.#clusterVersion = Math.max(this.#clusterVersion, command.version);
    if (command?.kind === 'setBackup')
      this.hasKeptSetting = command.setting === undefined && this.#clusterVersion >= 7;
    if (command?.kind === 'setBackup' && command.setting?.everyMs !== this.#setting?.everyMs) {
      this.#setting = { everyMs: command.setting?.everyMs, setAt: entry.index };
    }
    const before = this.#progress?.shipped;
    // Nodes keep their log only while they know of a shipped index, and within the limit.
    if (before === undefined || entry.index - before.index > this.#options.keptEntriesMax) {
      this.excuseUpTo(entry.index);
    }
    if (command?.kind !== 'recordBackup') {
      if (isChange(command)) this.#lastChange = entry.index;
      return;
    }
    this.writeCount += 1;
    const { shipped, full, history } = command.progress;
    if (command.setAt !== this.#setting?.setAt || command.term !== entry.term) return;
    this.#progress = command.progress;
    this.#require(history === undefined, () => 'a new history begins, although none was abandoned');
    if (shipped !== undefined) this.#firstClaim = Math.min(this.#firstClaim, full?.index ?? 0);
    else if (before !== undefined) {
      const after = command.progress.gaps.at(-1)?.after.index ?? 0;
      const hasCause = after < this.#mayLackUpTo || this.#folder.lost.length > 0;
      this.#require(hasCause, () => `the gap after ${after} was avoidable`);
    }
  }

  #checkClaims(host: Host, status: BackupStatus | undefined): void {
    const index = status?.restorable?.index;
    if (index === undefined) return;
    this.#require(
      restorableFrom(this.#folder.received).has(index),
      () => `${host.name} reports ${index} as restorable, but the store lacks it`,
    );
  }

  #require(holds: boolean, message: () => string): void {
    this.#findings.require(holds, 'backup', message);
  }
}

/** Returns the indexes that a full backup and an unbroken log after it reach. */
export function restorableFrom(objects: readonly SimObject[]): ReadonlySet<number> {
  const logged = new Set<number>();
  for (const { kind, first, last } of objects) {
    if (kind === 'log') for (let index = first; index <= last.index; index += 1) logged.add(index);
  }
  const restorable = new Set<number>();
  for (const { kind, first } of objects) {
    if (kind !== 'full' || restorable.has(first)) continue;
    restorable.add(first);
    for (let index = first + 1; logged.has(index); index += 1) restorable.add(index);
  }
  return restorable;
}
