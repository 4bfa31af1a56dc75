/**
 * Writes to a range while readers follow its change feed. Each reader starts on its own node and fails over. Short-lived
 * readers resume from old versionstamps, and must receive what the others did.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Random } from '../../../base/random.ts';
import type { Kv, KvChange, KvChangesEvent } from '../../../client/exports.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { pick, seededRandom } from '../../sim/index.ts';
import { checkChanges } from '../checks/changes.ts';
import type { NumberedWrite, ReceivedChanges } from '../checks/changes.ts';
import type { CheckResult } from '../record.ts';
import { commitAndRecord } from './client-store.ts';
import { Loops } from './pacing.ts';
import { followStream } from './timed-store.ts';
import type { CallObserver } from './timed-store.ts';

const range = { start: ['changes/'], end: ['changes0'] };
const writersMax = 2;
/** Concurrent writes become separate commits within one log entry. */
const writesAtOnce = 3;
/** How many writes back a feed may resume, and how many it then reads. */
const resumedAgeMax = 100_000;
const resumedWritesMax = 200;
const stampsPerEntry = 2n ** 16n;
const noEnd = 2n ** 80n;

/** A write's id and start time, from which readers compute its changes and the delivery latency. */
type Written = readonly [write: number, at: number];

type ChangesOptions = {
  /** Each client gets a reader. */
  readonly kvs: readonly Kv[];
  /** Precedes all writes to the range. */
  readonly since: string;
  readonly seed: number;
  /** Between writes. Ten such pauses lie between resumed feeds. */
  readonly pauseMs?: number;
  /** The moves of the database that were requested so far. Each permits a feed one resync (Z-9). */
  readonly countMoves?: (() => number) | undefined;
};

type FeedObserver = CallObserver & { readonly countMoves: () => number };

/** `stop` ends the writers. The readers run until `check`. */
export class ChangesWorkload extends Loops {
  resumedFeeds = 0;
  /** The announced gaps in all feeds. Complete after `check`. */
  gaps = 0;
  readonly #observer: FeedObserver;
  readonly #reading = new Loops();
  readonly #readers: readonly Reader[];
  readonly #acknowledged: NumberedWrite[] = [];
  readonly #unknown = new Set<number>();
  #nextWrite = 0;
  #failedResume: CheckResult | undefined;

  constructor(options: ChangesOptions, observer: CallObserver) {
    super();
    const {
      kvs,
      since,
      seed,

      pauseMs = 50,
      countMoves = () => 0,
    } = options;
    this.#observer = { ...observer, countMoves };
    this.#readers = kvs.map((kv, number) => {
      const reader = new Reader(`reader ${number + 1}`, numberOf(since), noEnd, this.#observer);
      this.#reading.track(reader.read(kv, this.#reading.signal));
      return reader;
    });
    for (const kv of kvs.slice(0, writersMax)) {
      const write = async (): Promise<void> => await this.#write(kv);
      this.repeat(
        async () => await Promise.all(Array.from({ length: writesAtOnce }, write)),
        pauseMs,
      );
    }
    const random = seededRandom(seed);
    this.repeat(async () => await this.#resume(pick(random, kvs), random), 10 * pauseMs);
  }

  async check(): Promise<CheckResult> {
    const [acknowledged, unknown, readers] = [this.#acknowledged, this.#unknown, this.#readers];
    const latest = acknowledged.reduce((last, { stamp }) => (stamp > last ? stamp : last), 0n);
    const haveCaughtUp = (): true | undefined =>
      readers.every(({ position }) => position >= latest) || undefined;
    // On a timeout, the checker reports what the slow reader missed.
    await waitFor('the change readers', haveCaughtUp).catch(() => undefined);
    await this.#reading.stop();
    for (const { gaps } of readers) this.gaps += gaps.length;
    const result = checkChanges({ acknowledged, unknown, readers });
    if (!result.passed) return result;
    const text = `${result.text}; ${this.resumedFeeds} feeds resumed from old versionstamps`;
    return this.#failedResume ?? { ...result, text };
  }

  async #write(kv: Kv): Promise<void> {
    const write = this.#nextWrite++;
    // The feed must leave out this key, and sort the others.
    const operation = kv.atomic().set(range.end, write);
    for (const change of changesOf([write, this.#observer.now()]).toReversed()) {
      if (change.kind === 'set') operation.set(change.key, change.value);
      else operation.delete(change.key);
    }
    const result = await commitAndRecord(operation, 'write', this.#observer);
    if (result.kind === 'unknown') this.#unknown.add(write);
    if (result.kind !== 'committed') return;
    this.#acknowledged.push({ stamp: numberOf(result.versionstamp), write });
  }

  async #resume(kv: Kv, random: Random): Promise<void> {
    const { writes, gaps } = pick(random, this.#readers);
    const gapEnd = gaps.at(-1)?.upTo ?? 0n;
    const recent = writes.slice(-resumedAgeMax).filter(({ stamp }) => stamp > gapEnd);
    if (recent.length === 0) return;
    // Some feeds start just before an entry, where there may be no commit. Any earlier may lie in a jump (N-10).
    const { stamp: picked } = pick(random, recent);
    const since = random.next() < 0.2 ? ((picked - 1n) / stampsPerEntry) * stampsPerEntry : picked;
    const first = writes.findLastIndex(({ stamp }) => stamp <= since) + 1;
    const acknowledged = writes.slice(first, first + resumedWritesMax);
    const end = acknowledged.at(-1)?.stamp;
    if (end === undefined || gaps.some(({ upTo }) => upTo > since)) return;
    const reader = new Reader(`a feed resumed at ${stampOf(since)}`, since, end, this.#observer);
    await reader.read(kv, this.signal);
    if (this.signal.aborted) return;
    const result = checkChanges({ acknowledged, unknown: new Set(), readers: [reader] });
    if (!result.passed) this.#failedResume ??= result;
    this.resumedFeeds += 1;
    this.gaps += reader.gaps.length;
  }
}

/** Returns the sets and deletes of a write, in key order. The first one carries `written`. */
function changesOf(written: Written): readonly KvChange<Written>[] {
  const random = seededRandom(written[0]);
  return Array.from({ length: 1 + (written[0] % 5) }, (_, at) => {
    const key = [`changes/${at}/${Math.floor(random.next() * 10)}`];
    if (random.next() < 0.8) return { kind: 'set', key, value: written };
    return { kind: 'deleted', key: at === 0 ? [...key, ...written] : key };
  });
}

class Reader implements ReceivedChanges {
  readonly reader: string;
  readonly writes: NumberedWrite[] = [];
  readonly gaps: { readonly after: bigint; readonly upTo: bigint }[] = [];
  readonly anomalies: string[] = [];
  /** The versionstamp up to which the reader has received everything. */
  position: bigint;
  #moves = 0;
  readonly #end: bigint;
  readonly #observer: FeedObserver;

  constructor(name: string, since: bigint, end: bigint, observer: FeedObserver) {
    this.reader = name;
    this.position = since;
    this.#end = end;
    this.#observer = observer;
  }

  async read(kv: Kv, signal: AbortSignal): Promise<void> {
    const read = async (): Promise<void> => {
      const since = stampOf(this.position);
      for await (const event of kv.changes<Written>(range, { since, signal })) {
        this.#onEvent(event);
        if (this.position >= this.#end) return;
      }
      if (!signal.aborted) this.anomalies.push('ended without an error');
    };
    await followStream(read, signal, this.#observer);
  }

  #onEvent(event: KvChangesEvent<Written>): void {
    const stamp = numberOf(event.versionstamp);
    if (event.kind === 'commit') this.#onCommit(event.changes, stamp);
    else if (event.kind === 'resync') {
      const hasMoved = event.reason === 'replaced' && this.#moves < this.#observer.countMoves();
      if (hasMoved) this.#moves += 1;
      if (hasMoved || event.reason === 'windowPassed')
        this.gaps.push({ after: this.position, upTo: stamp });
      else this.anomalies.push(`had to resync: ${event.reason}`);
    }
    this.position = stamp;
  }

  #onCommit(changes: readonly KvChange<Written>[], stamp: bigint): void {
    const [first] = changes;
    const carried = first?.kind === 'set' ? first.value : first?.key.slice(1);
    const [write, at] = [Number(carried?.[0]), Number(carried?.[1])];
    if (!isDeepStrictEqual(changes, changesOf([write, at]))) {
      this.anomalies.push(`received a partial or wrong commit at ${stampOf(stamp)}`);
      return;
    }
    this.writes.push({ stamp, write });
    // The age of a replayed write is no latency.
    if (this.#end < noEnd) return;
    const tookMs = this.#observer.now() - at;
    this.#observer.onCall({ at, tookMs, kind: 'watch', transport: 'client', outcome: 'done' });
  }
}

function numberOf(versionstamp: string): bigint {
  return BigInt(`0x0${versionstamp}`);
}

function stampOf(number: bigint): string {
  return number.toString(16).padStart(20, '0');
}
