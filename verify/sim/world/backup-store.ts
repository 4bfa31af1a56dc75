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
import { between, chance } from '../seeded-random.ts';
import type { Host } from './host.ts';
import type { Scheduler } from './scheduler.ts';

const latencyMsMax = 30;
/** A full backup takes up to this much longer, so that faults meet it. */
const fullMsMax = 500;

export type SimObject = StoredObject & { readonly kind: Listing['kind'] };

export type StoreWatcher = {
  readonly onPut: (object: SimObject, segment: LogSegment | undefined) => void;
  /** Called before the object is removed. */
  readonly onRemove: (object: SimObject, by: Host) => void;
};

export class BackupStore {
  readonly objects = new Map<string, SimObject>();
  watcher: StoreWatcher | undefined;
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  #outage: { readonly kind: 'down' | 'hanging'; readonly until: number } | undefined;

  constructor(scheduler: Scheduler, random: Random) {
    this.#scheduler = scheduler;
    this.#random = random;
  }

  fail(kind: 'down' | 'hanging', durationMs: number): void {
    this.#outage = { kind, until: this.#scheduler.now + durationMs };
  }

  /** Returns the port of the process that now runs on `host`. */
  open(host: Host, { stateMachine }: RepositoryPlace): BackupRepository {
    const { bootCount } = host;
    const send = async <Result>(act: () => Result, extraMs = 0): Promise<Result> =>
      await this.#send({ host, bootCount, extraMs }, act);
    return {
      // The checker requires that a cluster which is never put back keeps its first history.
      newestHistory: async () => await send(() => 1),
      putHistory: async () => await send(() => undefined),
      isDamaged: async () => await send(() => false),
      list: async (listing) => await send(() => this.#list(listing)),
      putSegment: async (segment) => {
        const { index = asLogIndex(0), stampedAt = 0 } = segment.entries.at(-1) ?? {};
        const range = { first: segment.entries[0]?.index ?? 0, last: { index, timeMs: stampedAt } };
        await send(() => this.#put({ kind: 'log', ...range }, segment));
      },
      putFull: async (signal, onProgress) => {
        const records = stateMachine.openRecords();
        signal.addEventListener('abort', () => records.close());
        try {
          for await (const _ of records.read({ batchBytes: 64 * 1024 })) onProgress();
        } finally {
          records.close();
        }
        const { index, now } = records.mark;
        const full = { kind: 'full', first: index, last: { index, timeMs: now } } as const;
        await send(() => this.#put(full), between(this.#random, 0, fullMsMax));
      },
      putGap: async ({ after, until }) =>
        await send(() => this.#put({ kind: 'gap', first: after.index + 1, last: until })),
      remove: async (name) =>
        await send(() => {
          const object = this.objects.get(name);
          if (object !== undefined) this.watcher?.onRemove(object, host);
          this.objects.delete(name);
        }),
      probe: async ({ name }) => await send(() => [name]),
      close: () => undefined,
    };
  }

  #list({ kind, from, countMax }: Listing): readonly StoredObject[] {
    return [...this.objects.values()]
      .filter((object) => object.kind === kind && object.first >= from)
      .toSorted((a, b) => a.first - b.first || a.last.index - b.last.index)
      .slice(0, countMax);
  }

  #put(described: Omit<SimObject, 'name'>, segment?: LogSegment): void {
    const { kind, first, last } = described;
    const object = { ...described, name: `${kind} ${first}-${last.index}` };
    this.objects.set(object.name, object);
    this.watcher?.onPut(object, segment);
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
