/** Tells watches, change feeds, live lists and queue consumers what has changed. Outlives the install of a snapshot. */
import type { Writes } from '../effects.ts';
import type { Executor } from '../executor.ts';
import type { StoredIndex } from '../indexes/index-record.ts';
import type { Command } from '../model/command.ts';
import type { KeyText } from '../model/keyspace.ts';
import { QueueChanges } from '../queue/queue-changes.ts';
import type { Span } from '../scan/range-scan.ts';
import { WatchedKeys } from './watched-keys.ts';
import { WatchedPages } from './watched-pages.ts';
import { WatchedRanges } from './watched-ranges.ts';

export class Watchers {
  readonly keys = new WatchedKeys();
  readonly ranges = new WatchedRanges();
  readonly pages = new WatchedPages();
  readonly queues = new QueueChanges();

  /** Takes only the keys of an entry that clients are told about. */
  onReported(keys: readonly KeyText[]): void {
    this.keys.onApplied(keys);
    this.ranges.onApplied(keys);
  }

  onRangeDeleted(range: Span, state: Executor): void {
    this.keys.onRangeDeleted(range);
    this.ranges.onRangeDeleted(range);
    this.pages.onRangeDeleted(range, state);
  }

  /** Takes all keys of an entry, once `state` shows the entry. */
  onVisible(
    command: Command | undefined,
    keys: readonly KeyText[],
    writes: Writes,
    state: Executor,
  ): void {
    if (command !== undefined) this.queues.onApplied(command, writes);
    // A reclaim removes only what a tombstone already hides.
    if (command?.kind !== 'reclaimRanges') this.pages.onApplied(keys, state);
  }

  /** Wakes only the change feeds under the index's name. Watches sleep until the build ends: a read would fail. */
  onIndexCreated(index: StoredIndex): void {
    this.ranges.onRangeDeleted(index.names);
  }

  /** `index` is gone, or has another state now. */
  onIndexChanged(index: StoredIndex): void {
    this.keys.onRangeDeleted(index.names);
    this.pages.onIndexChanged(index);
  }

  onReplaced(): void {
    for (const each of [this.keys, this.queues, this.ranges, this.pages]) each.onReplaced();
  }
}
