/**
 * A backup repository in memory, which all hosts share. It may be down or hang. A request that was sent takes effect
 * even if its caller has given up or died, and a failed one may have taken effect too.
 */
import type { Random } from '../../../base/random.ts';
import { asLogIndex } from '../../../base/brand.ts';
import type {
  BackupRepository,
  Listing,
  LogSegment,
  RepositoryPlace,
  StoredObject,
} from '../../../storage/backup/continuous/index.ts';
import {
  FullUploads,
  type KeptBackups,
  type KeptBackupsDeps,
} from '../../../storage/backup/continuous/index.ts';
import { parseName } from '../../../storage/backup/index.ts';
import type { Engine, SnapshotRecord } from '../../../storage/index.ts';
import { between, chance } from '../seeded-random.ts';
import type { Host } from './host.ts';
import type { Scheduler } from './scheduler.ts';
import { KeptStates, objectStore, pieceBytes, readState, type SimState } from './kept-backups.ts';

const latencyMsMax = 30;
/** A full backup takes up to this much longer, so that faults meet it. */
const fullMsMax = 500;

export type SimObject = StoredObject & {
  readonly kind: Listing['kind'];
  readonly segment?: LogSegment;
  readonly state?: SimState;
  /** Its name among the uploaded objects. */
  readonly uploaded?: string;
};

export type StoreWatcher = {
  readonly onPut: (object: SimObject) => void;
  readonly onFlaw: (uploadId: string | undefined, message: string) => void;
  /** Called before the object is removed. */
  readonly onRemove: (object: SimObject, by: Host) => void;
};

/** The objects of one history of one Raft group. */
export class BackupFolder {
  readonly objects = new Map<string, SimObject>();
  /** Every object that the folder has received, including removed ones. */
  readonly received: SimObject[] = [];
  /** The markers, pieces and indexes of resumable full backups. */
  readonly uploaded = new Map<string, Buffer>();
  watcher: StoreWatcher | undefined;

  list({ kind, from, countMax }: Listing): readonly SimObject[] {
    return [...this.objects.values()]
      .filter((object) => object.kind === kind && object.first >= from)
      .toSorted((a, b) => a.first - b.first || a.last.index - b.last.index)
      .slice(0, countMax);
  }

  put(described: Omit<SimObject, 'name'>): void {
    const { kind, first, last } = described;
    const object = { ...described, name: `${kind} ${first}-${last.index}` };
    this.objects.set(object.name, object);
    this.received.push(object);
    this.watcher?.onPut(object);
  }

  remove(name: string, by: Host): void {
    const object = this.objects.get(name);
    if (object !== undefined) this.watcher?.onRemove(object, by);
    this.objects.delete(name);
  }
}

export class BackupStore {
  readonly #folders = new Map<string, BackupFolder>();
  /** By cluster id. */
  readonly #newestHistories = new Map<string, number>();
  /** The last boot of each host whose requests are lost. */
  readonly #abandonedBoots = new Map<Host, number>();
  readonly #keptStates = new Map<Host, KeptStates>();
  /** If false, every state counts as small. */
  readonly #keepsBackups: boolean;
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  #outage: { readonly kind: 'down' | 'hanging'; readonly until: number } | undefined;

  constructor(scheduler: Scheduler, random: Random) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#keepsBackups = chance(random, 0.5);
  }

  fail(kind: 'down' | 'hanging', durationMs: number): void {
    this.#outage = { kind, until: this.#scheduler.now + durationMs };
  }

  /** Loses the host's requests in flight, in place of the time that an operator takes to exchange its disk. */
  abandon(host: Host): void {
    this.#abandonedBoots.set(host, host.bootCount);
  }

  folderOf(clusterId: string, history = this.#newestHistoryOf(clusterId)): BackupFolder {
    const path = `${clusterId}/${history}`;
    const folder = this.#folders.get(path) ?? new BackupFolder();
    this.#folders.set(path, folder);
    return folder;
  }

  openKept(host: Host, deps: KeptBackupsDeps, engine: () => Engine): KeptBackups | undefined {
    const states = this.#keptStates.get(host) ?? new KeptStates();
    this.#keptStates.set(host, states);
    return this.#keepsBackups ? states.open(deps, engine) : undefined;
  }

  /** Returns the port of the process that now runs on `host`. */
  open(
    host: Host,
    { stateMachine, clusterId, history = 1, clock }: RepositoryPlace,
  ): BackupRepository {
    const { bootCount } = host;
    const folder = this.folderOf(clusterId, history);
    const send = async <Result>(act: () => Result, extraMs = 0): Promise<Result> =>
      await this.#send({ host, bootCount, extraMs }, act);
    const objects = objectStore(folder.uploaded, send, (name) => {
      if (parseName(name) !== undefined) void this.#onUploaded(name, folder, host);
    });
    const uploads = new FullUploads(objects, {
      clusterId,
      history: history > 1 ? history : undefined,
      pieceBytes,
    });
    return {
      ...(this.#keepsBackups && { uploads }),
      newestHistory: async () => await send(() => this.#newestHistoryOf(clusterId)),
      putHistory: async () =>
        await send(() => {
          if (history > this.#newestHistoryOf(clusterId))
            this.#newestHistories.set(clusterId, history);
        }),
      isDamaged: async () => await send(() => false),
      list: async (listing) => await send(() => folder.list(listing)),
      putSegment: async (segment) => {
        const { index = asLogIndex(0), stampedAt = 0 } = segment.entries.at(-1) ?? {};
        const range = { first: segment.entries[0]?.index ?? 0, last: { index, timeMs: stampedAt } };
        await send(() => folder.put({ kind: 'log', ...range, segment }));
      },
      putFull: async (signal, onProgress) => {
        const records = stateMachine.openRecords();
        const { mark } = records;
        const { clusterVersion } = stateMachine;
        const header = {
          kind: 'full',
          clusterId,
          clusterVersion,
          savedAt: clock.wall(),
          mark,
        } as const;
        const read: SnapshotRecord[] = [];
        signal.addEventListener('abort', () => records.close());
        try {
          for await (const batch of records.read({ batchBytes: 64 * 1024 })) {
            read.push(...batch);
            onProgress();
          }
        } finally {
          records.close();
        }
        const { index, now } = mark;
        const state = { header, records: read };
        const full = { kind: 'full', first: index, last: { index, timeMs: now }, state } as const;
        await send(() => folder.put(full), between(this.#random, 0, fullMsMax));
      },
      putGap: async ({ after, until }) =>
        await send(() => folder.put({ kind: 'gap', first: after.index + 1, last: until })),
      remove: async (name, signal) => {
        const { uploaded } = folder.objects.get(name) ?? {};
        if (uploaded !== undefined) await uploads.removeFull(uploaded, signal);
        await send(() => folder.remove(name, host));
      },
      probe: async ({ name }) => await send(() => [name]),
      close: () => undefined,
    };
  }

  /** Ends within the event that has stored the object. */
  async #onUploaded(name: string, folder: BackupFolder, host: Host): Promise<void> {
    const marker = [...folder.uploaded.keys()].find((each) =>
      each.endsWith(`~${name.replaceAll('/', '~')}`),
    );
    const id = /(\w+)~/.exec(marker ?? '')?.[1];
    const state = await readState(folder.uploaded, name);
    if (typeof state === 'string') {
      folder.watcher?.onFlaw(id, state);
      return;
    }
    if (id !== undefined && this.#keptStates.get(host)?.differs(id, state.records) === true)
      folder.watcher?.onFlaw(id, `${name} is not the state that ${host.name} froze`);
    const { index, now } = state.header.mark;
    folder.put({ kind: 'full', first: index, last: { index, timeMs: now }, state, uploaded: name });
  }

  #newestHistoryOf(clusterId: string): number {
    return this.#newestHistories.get(clusterId) ?? 1;
  }

  async #send<Result>(
    from: { readonly host: Host; readonly bootCount: number; readonly extraMs: number },
    act: () => Result,
  ): Promise<Result> {
    const { host, bootCount, extraMs } = from;
    const [scheduler, random] = [this.#scheduler, this.#random];
    const leftMs = (this.#outage?.until ?? 0) - scheduler.now;
    const outage = leftMs > 0 ? this.#outage?.kind : undefined;
    const delayMs = between(random, 1, latencyMsMax) + (outage === 'hanging' ? leftMs : extraMs);
    return await new Promise((resolve, reject) => {
      scheduler.after(delayMs, () => {
        if (bootCount <= (this.#abandonedBoots.get(host) ?? 0)) return;
        const isDown = outage === 'down';
        const done = !isDown || chance(random, 0.2) ? { result: act() } : undefined;
        const respond = (): void =>
          done === undefined || isDown
            ? reject(new Error('the store is down'))
            : resolve(done.result);
        if (host.bootCount === bootCount) host.enter(between(random, 1, latencyMsMax), respond);
      });
    });
  }
}
