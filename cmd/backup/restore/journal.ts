/** How far a restore has come. The journal lies beside the state that the restore builds, and lets the same command continue. */
import type { Clock } from '../../../base/clock.ts';
import {
  decodeHeader,
  decodePosition,
  encodeHeader,
  Fields,
} from '../../../storage/backup/index.ts';
import type { ArchivePosition } from '../../../storage/backup/index.ts';
import type {
  AccessReport,
  BegunLoad,
  ReplayJournal,
  RestoredState,
} from '../../../storage/backup/restore/index.ts';
import {
  decodeSealedText,
  encodeSealedText,
  NodeDisk,
  replaceFile,
} from '../../../storage/index.ts';

/** An object, so that tests can lower the limits. */
export const journalLimits = {
  /** The work between two updates. A restore that has done less leaves nothing behind. */
  stepBytes: 16 * 1024 * 1024,
};

/** The restored point is kept for as long as the restore has run, and at least this long. A later command chooses anew. */
const pointMsMin = 3_600_000;

const name = 'RESTORE';
const title = 'kvorum restore 1';
const fieldNames = ['command', 'startedAt', 'storedAt', 'replay', 'position', 'built', 'load'];
const disk = new NodeDisk();

type Built = Omit<RestoredState, 'machine'> & {
  readonly completeUntil: number | undefined;
  /** Only for a new cluster. */
  readonly access: AccessReport | undefined;
  /** Identifies what the repository held. Empty for a single archive. */
  readonly listing: string;
};

export type StoredLoad = BegunLoad & { readonly id: string; readonly bytes: number };

type Content = {
  /** See `identifyCommand`. */
  readonly command: string;
  readonly startedAt: number;
  readonly storedAt: number;
  /** The full backup and the goal, while the state is a point on the way between those. */
  readonly replay?: string | undefined;
  readonly position?: ArchivePosition | undefined;
  /** The state is final. */
  readonly built?: Built | undefined;
  readonly load?: StoredLoad | undefined;
};

export class RestoreJournal {
  /** Work of an earlier command was used. */
  hasResumed = false;
  /** The load of an earlier command that this command does not continue. */
  superseded: StoredLoad | undefined;
  readonly #path: string;
  readonly #clock: Clock;
  #content: Content;
  #isStored: boolean;
  #isFirstReplay = true;

  /** Ignores the journal of another command. */
  static async open(
    path: string,
    how: Pick<Content, 'command' | 'startedAt'> & { readonly isFresh: boolean },
    clock: Clock,
  ): Promise<RestoreJournal> {
    const { command, startedAt: now, isFresh } = how;
    const found = await readJournal(path);
    const fresh = { command, startedAt: now, storedAt: now };
    if (isFresh || found?.command !== command) {
      const journal = new RestoreJournal(path, fresh, clock, false);
      journal.superseded = found?.load;
      return journal;
    }
    const { startedAt, storedAt, replay, position, load } = found;
    const isRecent = now - storedAt < Math.max(pointMsMin, storedAt - startedAt);
    return new RestoreJournal(
      path,
      isRecent ? found : { ...fresh, replay, position, load },
      clock,
      true,
    );
  }

  private constructor(path: string, content: Content, clock: Clock, isStored: boolean) {
    this.#path = path;
    this.#content = content;
    this.#clock = clock;
    this.#isStored = isStored;
  }

  get content(): Content {
    return this.#content;
  }

  /** The restore has done enough work to be worth continuing. */
  get isStored(): boolean {
    return this.#isStored;
  }

  /** Returns true if the state is being built from this full backup. */
  isFrom(clusterId: string, index: number): boolean {
    return this.#content.replay?.startsWith(`${clusterId} ${index} `) === true;
  }

  /** Empties the directory, unless an earlier command has left a part of the same replay there. */
  async beginReplay(header: RestoredState['header'], goal: object): Promise<ReplayJournal> {
    const { clusterId, mark, savedAt, database } = header;
    const replay = `${clusterId} ${mark.index} ${JSON.stringify([mark, savedAt, database, goal])}`;
    this.hasResumed = this.#isFirstReplay && this.#content.replay === replay;
    this.#isFirstReplay = false;
    if (!this.hasResumed) {
      await this.remove();
      await disk.removeDirectory(this.#path);
      this.#content = { ...this.#content, replay, position: undefined };
    }
    // This drops an outdated final state from the file, before the replay changes that state.
    await this.update({ built: undefined });
    let unstoredBytes = 0;
    return {
      position: this.#content.position,
      onAdvanced: async (bytes, position = this.#content.position) => {
        unstoredBytes += bytes;
        if (unstoredBytes < journalLimits.stepBytes) return;
        unstoredBytes = 0;
        this.#isStored = true;
        await this.update({ position });
      },
      endReplay: async () => await this.update({ replay: undefined }),
    };
  }

  async update(change: Partial<Content>): Promise<void> {
    this.#content = { ...this.#content, ...change, storedAt: Math.floor(this.#clock.wall()) };
    if (!this.#isStored) return;
    const { command, startedAt, storedAt, replay = '', position, built, load } = this.#content;
    const header = built && new TextDecoder().decode(encodeHeader(built.header));
    const access = JSON.stringify(built?.access);
    const objects = [position, built && { ...built, header, access }, load].map((each) =>
      each ? JSON.stringify(each) : '',
    );
    const values = [command, startedAt, storedAt, replay, ...objects];
    const bytes = encodeSealedText(
      title,
      fieldNames.map((field, at) => [field, String(values[at])]),
    );
    await replaceFile(disk, { directory: this.#path, name }, bytes);
  }

  async remove(): Promise<void> {
    this.#isStored = false;
    if ((await disk.read(`${this.#path}/${name}`)) === undefined) return;
    await disk.remove(`${this.#path}/${name}`);
    await disk.syncDirectory(this.#path);
  }
}

/** Returns undefined if the directory has nothing to continue. */
export async function readJournal(path: string): Promise<Content | undefined> {
  const bytes = await disk.read(`${path}/${name}`);
  const text = bytes && decodeSealedText(bytes, title, fieldNames);
  if (text?.kind !== 'valid') return undefined;
  const [command = '', startedAt, storedAt, replay, ...objects] = text.values;
  const [position, built, load] = objects.map((json) =>
    json === '' ? undefined : new Fields(Buffer.from(json), path),
  );
  if (replay === '' && built === undefined) return undefined;
  return {
    command,
    startedAt: Number(startedAt),
    storedAt: Number(storedAt),
    replay,
    position: position && decodePosition(position),
    built: built && decodeBuilt(built),
    load: load && {
      id: load.text('id'),
      name: load.text('name'),
      group: load.text('group'),
      floor: load.has('floor') ? load.count('floor') : undefined,
      bytes: load.count('bytes'),
      step: load.count('step'),
      crc: load.count('crc'),
    },
  };
}

function decodeBuilt(fields: Fields): Built {
  const header = decodeHeader(Buffer.from(fields.text('header')), name);
  if (header.kind !== 'full') throw fields.invalid('header');
  const completeUntil = fields.has('completeUntil') ? fields.count('completeUntil') : undefined;
  return {
    header,
    versionstamp: fields.text('versionstamp'),
    time: fields.count('time'),
    completeUntil,
    access: fields.has('access') ? decodeAccess(fields.text('access')) : undefined,
    listing: fields.text('listing'),
  };
}

function decodeAccess(json: string): AccessReport {
  const fields = new Fields(Buffer.from(json), name);
  return {
    revokedTokens: fields.count('revokedTokens'),
    removedSigningKeys: fields.count('removedSigningKeys'),
    changedIssuers: fields.count('changedIssuers'),
    knownUntil: fields.count('knownUntil'),
    unknownReason: fields.has('unknownReason') ? fields.text('unknownReason') : undefined,
  };
}
