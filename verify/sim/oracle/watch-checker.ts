/**
 * Checks one watch against the log. Each message must be the state of the watched keys at the index that it names,
 * indexes must increase, each message must contain a change, and the last one must be the final state.
 */
import type { Findings } from '../world/findings.ts';
import type { Version } from './model/kv-model.ts';
import type { ModelValue } from './model/model-key.ts';
import type { StampModel } from './model/stamp-model.ts';

/** A watch message: the state of the watched keys, in their order, at `index`. */
export type WatchState = {
  readonly index: number;
  readonly entries: readonly {
    readonly value: ModelValue | undefined;
    /** The index of the entry that wrote the value; undefined if the key is absent. */
    readonly index: number | undefined;
  }[];
};

/** A `KvModel`, or an `IndexHistory`. */
export type WatchedModel = {
  readonly stamps: StampModel;
  readonly lastIndex: number;
  at(key: string, index: number): { readonly version: Version };
  latest(key: string): Version;
  isReadable?(key: string): boolean;
};

export class WatchChecker {
  readonly #name: string;
  readonly #keys: readonly string[];
  readonly #model: WatchedModel;
  readonly #findings: Findings;
  #last: WatchState | undefined;
  /** Messages checked. */
  count = 0;

  constructor(
    watch: { readonly name: string; readonly keys: readonly string[] },
    deps: { readonly model: WatchedModel; readonly findings: Findings },
  ) {
    this.#name = watch.name;
    this.#keys = watch.keys;
    this.#model = deps.model;
    this.#findings = deps.findings;
  }

  /** The model must already include every entry that any node has applied. */
  onState(state: WatchState): void {
    this.count += 1;
    const { index } = state;
    const last = this.#last;
    this.#require(
      index <= this.#model.lastIndex,
      () => `index ${index}, which no node has applied`,
    );
    this.#require(
      last === undefined || index > last.index,
      () => `index ${index} after index ${last?.index}`,
    );
    this.#compare(state, 'at index', (key) => this.#model.at(key, index).version);
    this.#require(
      last === undefined ||
        state.entries.some((entry, position) => entry.index !== last.entries[position]?.index),
      () => `index ${index} without any change`,
    );
    this.#last = state;
  }

  /** The watch has ended, and the next one may begin at any state. */
  restart(): void {
    this.#last = undefined;
  }

  /** True if the watch has received the latest state, or has a key of an index that is not ready. */
  get isCurrent(): boolean {
    if (this.#isUnreadable) return true;
    const last = this.#last;
    return (
      last !== undefined &&
      this.#keys.every((key, position) => {
        const { index, value } = this.#model.latest(key);
        return last.entries[position]?.index === (value === undefined ? undefined : index);
      })
    );
  }

  /** Call it once the watch has had time to deliver the last write. */
  checkEnd(): void {
    if (this.#isUnreadable) return;
    const last = this.#last;
    this.#require(last !== undefined, () => 'no message');
    if (last !== undefined)
      this.#compare(last, 'in its last message, for index', (key) => this.#model.latest(key));
  }

  get #isUnreadable(): boolean {
    return this.#keys.some((key) => this.#model.isReadable?.(key) === false);
  }

  #compare(
    { index, entries }: WatchState,
    when: string,
    versionOf: (key: string) => Version,
  ): void {
    this.#require(
      entries.length === this.#keys.length,
      () => `${entries.length} entries for ${this.#keys.length} keys`,
    );
    this.#keys.forEach((key, position) => {
      const received = entries[position];
      const expected = versionOf(key);
      const version = expected.value === undefined ? undefined : expected.index;
      this.#require(
        received?.index === version && received?.value === expected.value,
        () =>
          `key ${position} with version ${received?.index} ${when} ${index}; expected ${version}`,
      );
    });
  }

  #require(holds: boolean, what: () => string): void {
    this.#findings.require(holds, 'watch', () => `${this.#name} receives ${what()}`);
  }
}
