/** Deno's types: the client's, without the extensions. */
import type { KvConsistencyLevel, KvKey } from '../types.ts';
import type { CronSchedule } from './cron.ts';

export type { KvConsistencyLevel, KvKey, KvKeyPart, KvListSelector } from '../types.ts';

export type KvEntry<T> = { key: KvKey; value: T; versionstamp: string };
export type KvEntryMaybe<T> = KvEntry<T> | { key: KvKey; value: null; versionstamp: null };
export type AtomicCheck = { key: KvKey; versionstamp: string | null };
export type KvCommitResult = { ok: true; versionstamp: string };
export type KvCommitError = { ok: false };

export type CronScheduleExpression = NonNullable<CronSchedule['minute']>;

export type KvMutation = { key: KvKey } & (
  | { type: 'set'; value: unknown; expireIn?: number }
  | { type: 'delete' }
  | { type: 'sum'; value: U64 }
  | { type: 'min'; value: U64 }
  | { type: 'max'; value: U64 }
);

export type U64 = { readonly value: bigint };
export type Entries<T> = { [K in keyof T]: KvEntryMaybe<T[K]> };

export type ReadOptions = { consistency?: KvConsistencyLevel };
export type SetOptions = { expireIn?: number };
export type EnqueueOptions = {
  delay?: number;
  keysIfUndelivered?: KvKey[];
  backoffSchedule?: number[];
};
export type KvListOptions = {
  limit?: number;
  batchSize?: number;
  cursor?: string;
  reverse?: boolean;
  consistency?: KvConsistencyLevel;
};

/** The options of `@deno/kv`. Those that are not named here are ignored. */
export type OpenOptions = {
  /** The token for a cluster. Default: `DENO_KV_ACCESS_TOKEN`. */
  accessToken?: string | undefined;
  /** Opens a private database in memory. */
  inMemory?: boolean | undefined;
  /** `in-memory` opens a private database in memory, whatever the path. */
  implementation?: 'in-memory' | 'sqlite' | 'remote' | undefined;
  [name: string]: unknown;
};
