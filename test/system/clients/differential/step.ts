/** A step is an operation as data, so that it can be replayed, removed and printed. */
import type { KvKey, KvListOptions, KvListSelector } from '@deno/kv';

/** The versionstamp that a check uses. `shownIndex` indexes those the target has returned, wrapping around. */
export type StampChoice = 'current' | 'absent' | 'unissued' | { readonly shownIndex: number };

export type Check = { readonly key: KvKey; readonly stamp: StampChoice };

export type Mutation =
  | {
      readonly type: 'set';
      readonly key: KvKey;
      readonly value: unknown;
      /** Appends the commit's versionstamp to the key. */
      readonly isVersionstamped: boolean;
    }
  | { readonly type: 'delete'; readonly key: KvKey }
  | { readonly type: 'sum' | 'min' | 'max'; readonly key: KvKey; readonly value: unknown };

export type Step =
  | { readonly kind: 'get'; readonly key: KvKey }
  | { readonly kind: 'getMany'; readonly keys: readonly KvKey[] }
  | {
      readonly kind: 'list';
      readonly selector: KvListSelector;
      readonly options: KvListOptions;
      /** Abandons the list after this many entries, and resumes from its cursor with a new list. */
      readonly resumeAfter: number | undefined;
    }
  | {
      readonly kind: 'commit';
      readonly checks: readonly Check[];
      readonly mutations: readonly Mutation[];
    };
