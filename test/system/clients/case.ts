/**
 * Types of the compatibility cases. Cases run inside Deno, and inside Node with `@deno/kv` or Kvorum's client, so they
 * import only types, `node:` built-ins and each other.
 */
import type { Kv, KvKeyPart } from '@deno/kv';

/** The unmodified third-party clients, which also have SQLite databases of their own. */
export const clients = ['deno', 'npm'] as const;
/** The clients that run against a cluster: the third-party ones, and Kvorum's over gRPC. */
export const clusterClients = [...clients, 'kvorum'] as const;
export type Client = (typeof clusterClients)[number];

/** `local` is the client's own SQLite database, which validates the cases themselves. */
export type TargetKind = 'local' | 'kvorum';

/** Deno's API, which extends the types of `@deno/kv`. */
export type ClientKv = Kv & {
  /** Valid only as the last key part of a set. `@deno/kv` lacks it. */
  readonly commitVersionstamp: () => KvKeyPart;
};

export type CaseContext = {
  readonly client: Client;
  readonly target: TargetKind;
  /** The database is empty, unless the case `waits`. */
  readonly kv: ClientKv;
  /** Opens another connection, closed after the case. Returns `kv` if the database cannot be opened twice. */
  readonly open: () => Promise<ClientKv>;
  /** Opens the target with another access token. The caller closes the connection. */
  readonly openWithToken: (token: string) => Promise<ClientKv>;
  readonly u64: (value: bigint) => { readonly value: bigint };
  readonly isU64: (value: unknown) => boolean;
  /**
   * Waits until the target must have removed what expired at `deadlineMs` (wall-clock time): a few seconds for Kvorum,
   * a forced sweep for SQLite.
   */
  readonly afterExpiry: (deadlineMs: number) => Promise<void>;
};

export type CaseOptions = {
  /** The clients that cannot express the case, each with the reason. */
  readonly without?: Partial<Record<Client, string>>;
  /** Restricts the case to one kind of target. */
  readonly only?: TargetKind;
  /** A deliberate difference between SQLite and Kvorum that the case expects. */
  readonly differs?: string;
  /**
   * The case mostly sleeps, so it runs concurrently with other such cases. It must use only keys that start with its
   * number. On SQLite it gets its own database file.
   */
  readonly waits?: boolean;
};

export type Case = CaseOptions & {
  readonly number: number;
  readonly title: string;
  readonly run: (context: CaseContext) => Promise<void>;
};

/** A case that the runner skips, with the reason. */
export type SkippedCase = {
  readonly number: number;
  readonly title: string;
  readonly leftOut: string;
};

/** A two-step case: one client writes, then each reader reads the same database. */
export type CrossCase = {
  readonly number: number;
  readonly title: string;
  readonly writer: Client;
  readonly readers: readonly Client[];
  readonly write: (context: CaseContext) => Promise<void>;
  readonly read: (context: CaseContext) => Promise<void>;
};

export function defineCase(
  number: number,
  title: string,
  run: (context: CaseContext) => Promise<void>,
  options: CaseOptions = {},
): Case {
  return { number, title, run, ...options };
}

export function skipCase(number: number, title: string, leftOut: string): SkippedCase {
  return { number, title, leftOut };
}

/** Returns why `client` skips `it` on `target`, or undefined if it runs it. */
export function reasonNotToRun(
  it: Case,
  client: Client,
  target: TargetKind,
): { readonly kind: 'not expressible' | 'not run'; readonly why: string } | undefined {
  const without = it.without?.[client];
  if (without !== undefined) return { kind: 'not expressible', why: without };
  // Local-only cases need queues, which Kvorum's client has on a cluster too.
  if (it.only === undefined || it.only === target || client === 'kvorum') return undefined;
  return {
    kind: 'not run',
    why: it.only === 'local' ? 'needs listenQueue, which KV Connect lacks' : 'needs a server',
  };
}
