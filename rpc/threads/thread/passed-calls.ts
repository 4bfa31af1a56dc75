/** A client thread's side of the calls that the main thread handles. */
import { kvMethods, droppedResponseError, pipelineMessageBytesMax } from '../../../api/index.ts';
import { encodeFailure } from '../../../api/wire/index.ts';
import type { Clock } from '../../../base/clock.ts';
import type { Party } from '../../../base/fair-share.ts';
import type {
  CallFailure,
  CallHead,
  MethodHandler,
  RequestSink,
  ResponseHead,
  ServerCall,
} from '../../../net/index.ts';
import type { PortQuotas } from '../port-quotas.ts';
import type { CallKind, LinkToMain, MethodShape, RequestHead, ToThread } from '../protocol.ts';

/** A stream pauses while the handler has not finished with this much. Even an empty message takes memory. */
const windowBytes = 65_536;
const messageCostBytes = 512;
/** The main thread keeps the heads, in about this much memory. */
const headsBytesMax = 1024 * 1024;
const headCostBytes = 256;
/** Far shorter than the timeouts that depend on `isReading`. */
const readingCheckMs = 500;

export type PassedCall = ServerCall & {
  /** Set for an HTTP request, when its response begins. */
  responseHead?: ResponseHead | undefined;
  /** See `HeldCall`. */
  readonly refusesNothing?: boolean;
};

type Entry = {
  readonly call: PassedCall;
  readonly quotas: PortQuotas;
  wasReading: boolean;
  onStreamEvent: ((event: ToThread) => void) | undefined;
};

type Passing = {
  readonly kind: CallKind;
  readonly path: string;
  readonly quotas: PortQuotas;
  readonly ownerOf?: (head: CallHead) => Party | undefined;
  readonly setOwner?: (head: CallHead, owner: Party) => void;
};

export class PassedCalls {
  readonly #link: LinkToMain;
  readonly #entries = new Map<number, Entry>();
  readonly #slots = new Map<string, number>();
  #headsBytes = 0;
  #lastId = 0;

  constructor(link: LinkToMain, clock: Clock) {
    this.#link = link;
    const reportReading = (): void => {
      for (const [id, entry] of this.#entries) {
        const isReading = entry.call.isReading === true;
        if (isReading !== entry.wasReading) link.send({ kind: 'reading', id, isReading });
        entry.wasReading = isReading;
      }
      clock.after(readingCheckMs, reportReading);
    };
    reportReading();
  }

  /** Returns handlers that pass their calls to the main thread. */
  handlersOf(
    methods: ReadonlyMap<string, MethodShape>,
    port: Omit<Passing, 'path'>,
  ): Map<string, MethodHandler> {
    const handlerOf = (passing: Passing, shape: MethodShape): MethodHandler =>
      shape.kind === 'single'
        ? { ...shape, handle: (call, bytes) => void this.#pass(call, passing, bytes) }
        : { ...shape, open: (call) => this.#openStream(call, passing) };
    return new Map(
      [...methods].map(([path, shape]) => [path, handlerOf({ ...port, path }, shape)]),
    );
  }

  /** Returns the function that reports the draining of the request's connection. */
  passRequest(call: PassedCall, passing: Passing, head: RequestHead, body: Uint8Array): () => void {
    // No part of a head has a line break, and no key of a call has one.
    let key = `${head.method}\n${head.target}`;
    for (const [name, value] of head.fields) key += `\n${name}:${value}`;
    const id = this.#begin(call, passing, this.#slots.get(key) ?? this.#define(key, head), body);
    return () => this.#link.send({ kind: 'draining', id });
  }

  onEvent(event: ToThread, bytes: Buffer): void {
    const { id } = event;
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    const { call, quotas } = entry;
    if (event.kind === 'respond' || event.kind === 'end' || event.kind === 'fail')
      this.#entries.delete(id);
    if (event.kind === 'respond' || event.kind === 'write') {
      if (bytes.length > quotas.smallResponseBytesMax)
        quotas.of(event.owner).load.responseBytes -= bytes.length;
      if (event.head !== undefined) call.responseHead = event.head;
      const isAccepted =
        event.kind === 'respond'
          ? call.tryRespond(bytes)
          : call.tryWrite(bytes, () => this.#link.send({ kind: 'sent', id }));
      if (isAccepted) return;
      // Only the JSON API refuses what the main thread has accepted, and only for a read.
      call.fail(failureOf(droppedResponseError(false)));
      this.#link.send({ kind: 'rejected', code: 'OVERLOADED' });
      this.#link.send({ kind: 'cancel', id });
    } else if (event.kind === 'fail') call.fail(event.failure);
    else if (event.kind === 'end') call.end();
    else entry.onStreamEvent?.(event);
  }

  #pass(call: ServerCall, passing: Passing, bytes?: Uint8Array): number {
    const key = keyOf(call.head);
    return this.#begin(
      call,
      passing,
      this.#slots.get(key) ?? this.#define(key, onlyHead(call.head)),
      bytes,
    );
  }

  #begin(
    call: PassedCall,
    { kind, path, quotas }: Passing,
    slot: number,
    bytes?: Uint8Array,
  ): number {
    const id = ++this.#lastId;
    const { timeoutMs, remoteAddress } = call;
    this.#entries.set(id, { call, quotas, wasReading: false, onStreamEvent: undefined });
    const own = call.refusesNothing === true ? 'jsonWrite' : kind;
    this.#link.send({ kind: own, id, path, slot, timeoutMs, remoteAddress }, bytes);
    call.onCancelled = () =>
      this.#link.send({ kind: call.isLost === true ? 'lost' : 'cancel', id });
    if (call.isCancelled) call.onCancelled();
    return id;
  }

  #define(key: string, head: CallHead | RequestHead): number {
    if (this.#headsBytes > headsBytesMax) {
      this.#slots.clear();
      this.#headsBytes = 0;
    }
    const slot = this.#slots.size;
    this.#slots.set(key, slot);
    this.#headsBytes += headCostBytes + key.length;
    this.#link.send({ kind: 'head', slot, head });
    return slot;
  }

  #openStream(call: ServerCall, passing: Passing): RequestSink {
    const id = this.#pass(call, passing);
    const untaken: { readonly cost: number; readonly release: (() => void) | undefined }[] = [];
    let untakenBytes = 0;
    let resume: (() => void) | undefined;
    const entry = this.#entries.get(id);
    if (entry !== undefined) {
      entry.onStreamEvent = (event) => {
        if (event.kind === 'owner') {
          passing.setOwner?.(call.head, event.owner);
          return;
        }
        const { cost = 0, release } = untaken.shift() ?? {};
        release?.();
        untakenBytes -= cost;
        if (untakenBytes < windowBytes) resume?.();
      };
    }
    return {
      ...(passing.path === kvMethods.Pipeline.path && { messageBytesMax: pipelineMessageBytesMax }),
      onMessage: (message) => {
        const owner = passing.ownerOf?.(call.head);
        // Only the call knows the small quota of an anonymous connection.
        const release = owner === undefined ? call.keep(message.length) : undefined;
        if (owner !== undefined) passing.quotas.of(owner).load.requestBytes += message.length;
        this.#link.send({ kind: 'message', id, owner }, message);
        untaken.push({ cost: messageCostBytes + message.length, release });
        untakenBytes += messageCostBytes + message.length;
        if (untakenBytes < windowBytes) return undefined;
        return new Promise((resolve) => {
          resume = resolve;
        });
      },
      onEnd: () => this.#link.send({ kind: 'halfClose', id }),
    };
  }
}

/** Tells a missing field from an empty field. */
export function keyOf({ authorization, database, cluster }: CallHead): string {
  return JSON.stringify([authorization, database, cluster]);
}

/** The argument has further fields, which need not cross to the main thread. */
export function onlyHead({ authorization, database, cluster }: CallHead): CallHead {
  return { authorization, database, cluster };
}

/** A thread does not know the leader. */
export function failureOf(error: unknown): CallFailure {
  const { grpcCode: code, message, details } = encodeFailure(error, undefined);
  return { code, message, details };
}
