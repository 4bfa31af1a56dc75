/**
 * A backup repository in memory, which all hosts share. It may be down or hang, and may repeat a delete. A request that
 * was sent takes effect even if its caller has given up or died, and a failed one may have taken effect too.
 */
import type { Random } from '../../../base/random.ts';
import { asLogIndex } from '../../../base/brand.ts';
import type {
  BackupRepository,
  RepositoryPlace,
} from '../../../storage/backup/continuous/index.ts';
import {
  FullUploads,
  type KeptBackups,
  type KeptBackupsDeps,
} from '../../../storage/backup/continuous/index.ts';
import { BackupError, checkCompleteness, parseName } from '../../../storage/backup/index.ts';
import type { Engine, SnapshotRecord } from '../../../storage/index.ts';
import { between, chance } from '../seeded-random.ts';
import { BackupFolder } from './backup-folder.ts';
import type { Host } from './host.ts';
import type { Scheduler } from './scheduler.ts';
import { KeptStates, objectStore, pieceBytes, readState } from './kept-backups.ts';

const latencyMsMax = 30;
/** A full backup takes up to this much longer, so that faults meet it. */
const fullMsMax = 500;
/** A repeated delete arrives up to this much later. */
const repeatMsMax = 500;

export class BackupStore {
  /** The share of deletes that arrive twice. */
  repeatedShare = 0;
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
    return this.#folders.getOrInsertComputed(`${clusterId}/${history}`, () => new BackupFolder());
  }

  openKept(host: Host, deps: KeptBackupsDeps, engine: () => Engine): KeptBackups | undefined {
    const states = this.#keptStates.getOrInsertComputed(host, () => new KeptStates());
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
    const remove = (name: string): void => {
      folder.remove(name, host);
      if (this.repeatedShare > 0 && chance(this.#random, this.repeatedShare))
        this.#scheduler.after(between(this.#random, 0, repeatMsMax), () =>
          folder.remove(name, host),
        );
    };
    const objects = objectStore(folder.uploaded, send, {
      admit: (bytes) => folder.admit(bytes),
      onPut: (name) => {
        if (parseName(name) !== undefined) void this.#onUploaded(name, folder, host);
      },
      remove,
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
      check: async ({ name }, signal) =>
        parseName(name) === undefined
          ? await send(() => (folder.objects.has(name) ? 'complete' : 'gone'))
          : await checkCompleteness(objects, { name, bytes: 0 }, { signal }),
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
        const last = { index, timeMs: now };
        const full = {
          kind: 'full',
          first: index,
          last,
          savedAtMs: header.savedAt,
          state,
        } as const;
        await send(() => folder.put(full), between(this.#random, 0, fullMsMax));
      },
      putGap: async ({ after, until }) =>
        await send(() => folder.put({ kind: 'gap', first: after.index + 1, last: until })),
      remove: async (name, signal, onProgress) =>
        await (parseName(name) === undefined
          ? send(() => remove(name))
          : uploads.removeFull(name, { signal, onProgress })),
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
      if (!folder.hasLostPartOf(name)) folder.watcher?.onFlaw(id, state);
      folder.putUploaded(name, undefined);
      return;
    }
    if (id !== undefined && this.#keptStates.get(host)?.differs(id, state.records) === true)
      folder.watcher?.onFlaw(id, `${name} is not the state that ${host.name} froze`);
    folder.putUploaded(name, state);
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
        let respond: () => void;
        try {
          const done = !isDown || chance(random, 0.2) ? { result: act() } : undefined;
          respond = () =>
            done === undefined || isDown
              ? reject(new Error('the store is down'))
              : resolve(done.result);
        } catch (error) {
          if (!(error instanceof BackupError)) throw error;
          respond = () => reject(error);
        }
        if (host.bootCount === bootCount) host.enter(between(random, 1, latencyMsMax), respond);
      });
    });
  }
}
