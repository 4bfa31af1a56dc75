/** Finds a database that alone overloads this node while it leads. No move helps such a database. */
import type { NodeDetails } from '../../api/index.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { CoreStatus } from '../../raft/index.ts';
import { defaultDatabaseName, type KvStateMachine } from '../../storage/index.ts';

const sampleMs = 1000;
/** An overload lasts this long, with few calm samples. */
const windowMs = 30_000;
const calmSamplesMax = 5;

/** Of the main thread's time. */
const busyShareMin = 0.9;
/** Of the group's reads and writes. */
const databaseShareMin = 2 / 3;
/** Below this, something other than requests overloads the node. */
const perSecondMin = 100;

type OverloadDeps = {
  readonly clock: Clock;
  readonly node: { status(): Pick<CoreStatus, 'role' | 'lastIndex' | 'lastApplied'> };
  readonly machine: Pick<KvStateMachine, 'catalog' | 'usage'>;
  /** The total time that the main thread has worked. */
  readonly activeMs: () => number;
};

type Counts = { readonly name: string; readonly reads: number; readonly writes: number };

type Window = {
  readonly since: number;
  readonly counts: ReadonlyMap<number, Counts>;
  calmSamples: number;
};

export class OverloadWatch {
  overload: NodeDetails['overload'];
  readonly #deps: OverloadDeps;
  #window: Window | undefined;
  #timer: Timer;

  constructor(deps: OverloadDeps) {
    this.#deps = deps;
    this.#timer = this.#sampleLater(0);
  }

  readonly stop = (): void => this.#timer.cancel();

  #sampleLater(earlierIndex: number): Timer {
    const { clock, node, activeMs } = this.#deps;
    const [since, workedMs] = [clock.monotonic(), activeMs()];
    return clock.after(sampleMs, () => {
      const { role, lastIndex, lastApplied } = node.status();
      const isBusy = activeMs() - workedMs >= busyShareMin * (clock.monotonic() - since);
      // If the disks or the links are the limit, entries wait while the thread does not.
      this.#record(role === 'leader' && (isBusy || lastApplied < earlierIndex));
      this.#timer = this.#sampleLater(lastIndex);
    });
  }

  /** Only an overloaded node visits its databases. */
  #record(isOverloaded: boolean): void {
    const window = this.#window;
    const now = this.#deps.clock.monotonic();
    if (!isOverloaded) {
      if (window !== undefined && (window.calmSamples += 1) > calmSamplesMax)
        this.#window = this.overload = undefined;
    } else if (window === undefined || now >= window.since + windowMs) {
      this.#window = { since: now, counts: this.#count(), calmSamples: 0 };
      this.overload = window && findCause(window, this.#window);
    }
  }

  #count(): ReadonlyMap<number, Counts> {
    const { catalog, usage } = this.#deps.machine;
    const databases = [
      { number: 0, name: defaultDatabaseName },
      ...catalog.databasesAfter('', Infinity),
    ];
    return new Map(
      databases
        .filter(({ number }) => catalog.directory.serves(number))
        .map(({ number, name }) => {
          const { reads, writes, messages } = usage.countsOf(number);
          return [number, { name, reads, writes: writes + messages }];
        }),
    );
  }
}

function findCause(before: Window, after: Window): NodeDetails['overload'] {
  const seconds = (after.since - before.since) / 1000;
  const rates = Array.from(after.counts, ([number, counts]) => {
    // A database that has arrived meanwhile brings its counts along.
    const { reads, writes } = before.counts.get(number) ?? counts;
    return {
      name: counts.name,
      reads: Math.max(0, counts.reads - reads) / seconds,
      writes: Math.max(0, counts.writes - writes) / seconds,
    };
  });
  const total = rates.reduce((sum, { reads, writes }) => sum + reads + writes, 0);
  const cause = rates.find(
    ({ reads, writes }) => reads + writes >= Math.max(perSecondMin, databaseShareMin * total),
  );
  return (
    cause && {
      database: cause.name,
      readsPerSecond: Math.round(cause.reads),
      writesPerSecond: Math.round(cause.writes),
      percent: Math.round((100 * (cause.reads + cause.writes)) / total),
    }
  );
}
