/** What the main thread and a client thread send each other. A call has the id that its client thread chose. */
import type { Party } from '../../base/fair-share.ts';
import type {
  CallFailure,
  CallHead,
  ResponseHead,
  ServerBounds,
  TlsIdentity,
} from '../../net/index.ts';
import type { ProbedHealth } from '../http/health.ts';
import type { HttpAdmission } from '../http/http-port.ts';
import type { HttpBounds } from '../http/limits.ts';
import type { Link } from './link.ts';

export type PortName = 'grpc' | 'http';

/** The data of a new thread. */
export type ThreadSetup = {
  readonly thread: number;
  /** For both ports and all threads. */
  readonly connectionsMax: number;
  /** The memory of each `SharedLedger`. `json` counts the results that wait to be converted. */
  readonly ledgers: Readonly<Record<PortName | 'gate' | 'json', SharedArrayBuffer>>;
};

/** A `MethodHandler` without its code. */
export type MethodShape =
  | { readonly kind: 'single'; readonly isProbe: boolean }
  | { readonly kind: 'stream'; readonly isLongLived: boolean };

export type PortSetup = {
  readonly address: string;
  readonly tls: TlsIdentity | undefined;
  /** By path. On the HTTP port, these are for the JSON API. */
  readonly methods: ReadonlyMap<string, MethodShape>;
} & (
  | { readonly port: 'grpc'; readonly bounds: ServerBounds }
  | {
      readonly port: 'http';
      readonly bounds: HttpBounds;
      readonly corsOrigins: readonly string[] | undefined;
    }
);

export type RequestHead = {
  readonly method: string;
  readonly target: string;
  readonly fields: ReadonlyMap<string, string>;
};

/** A gRPC call, a read or write by the JSON API, or an HTTP request whose body was received or dropped. */
export type CallKind = 'grpc' | 'json' | 'jsonWrite' | 'http' | 'dropped';

export type CallStart = {
  readonly kind: CallKind;
  readonly id: number;
  /** Of the method. Empty for an HTTP request. */
  readonly path: string;
  /** The slot of an earlier `head`. */
  readonly slot: number;
  readonly timeoutMs: number | undefined;
  readonly remoteAddress: string | undefined;
};

/**
 * Bytes between the threads count against a quota: the sender charges `owner`, and the receiver releases them. That
 * applies to a `message` that has an owner, and to a `respond` or `write` above `smallResponseBytesMax`.
 */
type Charged = { readonly owner?: Party | undefined };

export type ToMain =
  | CallStart
  /** Sent once for many calls, which also lets the main thread cache their authorization. */
  | { readonly kind: 'head'; readonly slot: number; readonly head: CallHead | RequestHead }
  | ({ readonly kind: 'message'; readonly id: number } & Charged)
  | { readonly kind: 'halfClose' | 'sent' | 'cancel' | 'lost' | 'draining'; readonly id: number }
  | { readonly kind: 'reading'; readonly id: number; readonly isReading: boolean }
  /** For the metrics. */
  | { readonly kind: 'rejected'; readonly code: string };

/** Every call ends with one `respond`, `end` or `fail`, even after a `cancel`. */
export type ToThread =
  | ({
      readonly kind: 'respond' | 'write';
      readonly id: number;
      /** With the first bytes of an HTTP response. */
      readonly head?: ResponseHead | undefined;
    } & Charged)
  /** `taken`: the handler has finished with the oldest `message`. */
  | { readonly kind: 'end' | 'taken'; readonly id: number }
  /** Precedes the first response of a stream, whose token may have reached the node after the stream began. */
  | { readonly kind: 'owner'; readonly id: number; readonly owner: Party }
  | { readonly kind: 'fail'; readonly id: number; readonly failure: CallFailure };

export type CallAdmission = {
  /** Undefined: the call is unauthenticated. */
  readonly owner: Party | undefined;
  /** The owner of the caller's administration calls. */
  readonly adminOwner?: Party | undefined;
  readonly refusal?: CallFailure | undefined;
};

export type MainMethods = {
  admitCall(head: CallHead): Promise<CallAdmission>;
  awaitRefusal(head: CallHead): Promise<CallFailure | undefined>;
  admitRequest(head: RequestHead): Promise<{ admission: HttpAdmission; health: ProbedHealth }>;
  health(): ProbedHealth;
};

export type ThreadMethods = {
  /** Returns the bound port, or the properties of the error. The first thread fails if anything else has the address. */
  open(setup: PortSetup, isFirst: boolean): Promise<number | { readonly message: string }>;
  stop(port: PortName, graceMs: number): Promise<void>;
  renewTls(port: PortName, identity: TlsIdentity): Promise<void>;
};

export type LinkToThread = Link<ToThread, ToMain, ThreadMethods>;
export type LinkToMain = Link<ToMain, ToThread, MainMethods>;
