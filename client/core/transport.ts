/** What the core needs from a transport: a channel to each endpoint. */
import type { ErrorFacts } from '../../base/errors.ts';
import type { LinkPace } from './link-pace.ts';

export type CallTiming = {
  /** Unix time in milliseconds. */
  readonly deadline: number;
  /** How long the call may outlast its deadline on a slow link; see `afterSilence`. Default: 0. */
  readonly graceMsMax?: number | undefined;
  /** Recent writes were slow, so a transport that cannot see this request move should assume that it does. */
  readonly mayBeSlow?: boolean;
  /** The commit must not overtake the commits that were sent before it. */
  readonly hasPredecessors?: boolean;
  readonly signal?: AbortSignal | undefined;
  /** The access token, for a channel that was opened without one. */
  readonly token?: string | undefined;
};

/** One endpoint. Calls reject with `KvorumCallError`, immediately if there is no connection. */
export interface ClientChannel {
  readonly endpoint: string;
  /** The node's last report of its state. A new object on every change. */
  readonly nodeState?: NodeState | undefined;
  readonly pace?: LinkPace;
  /** How long an upload that is only assumed to move excuses a stream's silence. The node may be frozen. */
  readonly assumedMsMax?: number | undefined;
  /** A likely cause of silence, to append to the message of an error. */
  readonly silenceHint?: string;
  /** If true, the caller can skip `connect`. */
  readonly isConnected?: boolean;
  /** As with `fetch`: no ping finds a hung node, and a dead one cannot be told from a lost response. */
  readonly hidesConnections?: boolean;
  /** The node shares this thread, so its silence means only that the thread was blocked. */
  readonly isInProcess?: boolean;
  /** Why the last `connect` failed, if the cause needs the user's attention. */
  readonly connectError?:
    | (ErrorFacts & { readonly code: string; readonly message: string })
    | undefined;
  /** Returns false if the connection fails or is not established by `deadline` (wall clock). */
  connect(deadline: number): Promise<boolean>;
  /** Ends a connection attempt that no caller waits for. */
  abandonDial?(): void;
  unary(path: string, request: Uint8Array, timing: CallTiming): Promise<Uint8Array>;
  stream(
    path: string,
    request: Uint8Array,
    timing: CallTiming & StreamReadOptions,
  ): AsyncGenerator<Uint8Array, void, undefined>;
  /** Opens a bidirectional stream that lasts until `signal` aborts. Without it, queue consumers poll. */
  readonly openBidi?:
    | ((path: string, signal: AbortSignal, token?: string) => BidiStream)
    | undefined;
  close(): void;
}

export type BidiStream = {
  readonly messages: AsyncGenerator<Uint8Array, void, undefined>;
  readonly send: (message: Uint8Array) => void;
};

export type StreamReadOptions = {
  /**
   * Returns true for a message that supersedes all earlier ones. If set, the stream is read without backpressure and at
   * most one message is buffered. Otherwise every message is delivered, under flow control.
   */
  readonly isNewest?: ((message: Uint8Array) => boolean) | undefined;
  /** Returns a request that continues after the last message taken, so that the channel may restart the call unnoticed. */
  readonly resume?: () => Uint8Array;
};

/** What a node reports about itself on the pipeline. */
export type NodeState = {
  readonly isLeader: boolean;
  /** host:port, if the node knows a leader. */
  readonly leader: string | undefined;
  /** If two nodes disagree, the higher term wins. */
  readonly term: number;
  readonly isStopping: boolean;
  /** Another group owns the client's database, so this node's leader and term are of no use. */
  readonly isRelaying?: true;
};

/** Knows the leader, so that calls can skip forwarding. */
export interface LeaderHints {
  readonly leader: ClientChannel | undefined;
  learn(channel: ClientChannel): void;
  forget(channel: ClientChannel): void;
  close(): void;
}

/** Knows the nodes' distance and health. `NearestNodes` documents the members. */
export interface NodeRanking {
  readonly fresh: readonly ClientChannel[];
  readonly forwarder: ClientChannel | undefined;
  readonly members: readonly string[];
  readonly onMembers: Set<() => void>;
  open(): Promise<void>;
  refresh(isEventual: boolean): void;
  recheck(): void;
  pick(purpose: 'strong' | 'eventual'): ClientChannel | undefined;
  patienceMs(channel: ClientChannel, isEventual: boolean): number | undefined;
  noteStaleness(channel: ClientChannel, stalenessMs: number | undefined): void;
  avoid(channel: ClientChannel, isDown?: boolean): void;
  isAvoided(channel: ClientChannel): boolean;
  isFar(channel: ClientChannel): boolean;
  close(): void;
}
