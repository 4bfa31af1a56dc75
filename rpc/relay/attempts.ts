/** One attempt at a client's call, on this node or on another. */
import { droppedResponseError } from '../../api/index.ts';
import type { CallFailure, CallHead, RequestSink, ServerCall } from '../../net/index.ts';
import { FrameKind, type IRelayOpen, type RelayFrame } from '../../protos/gen/relay.ts';
import { codeOfFailure, errorOf, failureOf } from './failures.ts';
import type { Line, LineCall } from './lines.ts';

/** Takes an attempt's responses, and its one ending. */
export interface Outcomes extends Pick<ServerCall, 'tryRespond' | 'tryWrite' | 'end' | 'fail'> {
  onMoving(reason: string, group?: number): void;
  /** Another node of the group may do better. */
  onUnavailable(reason: string, mayHaveRun: boolean): void;
}

export class LocalAttempt implements ServerCall {
  readonly head: CallHead;
  readonly timeoutMs: number | undefined;
  onCancelled: (() => void) | undefined = undefined;
  readonly #call: ServerCall;
  /** Undefined once the attempt has ended. */
  #outcomes: Outcomes | undefined;

  constructor(call: ServerCall, timeoutMs: number | undefined, outcomes: Outcomes) {
    this.head = call.head;
    this.timeoutMs = timeoutMs;
    this.#call = call;
    this.#outcomes = outcomes;
  }

  get remoteAddress(): string | undefined {
    return this.#call.remoteAddress;
  }

  get isCancelled(): boolean {
    return this.#call.isCancelled;
  }

  tryRespond(message: Uint8Array): boolean {
    return this.#outcomes?.tryRespond(message) ?? true;
  }

  tryWrite(message: Uint8Array, onSent: () => void): boolean {
    return this.#outcomes?.tryWrite(message, onSent) ?? true;
  }

  keep(bytes: number): () => void {
    return this.#call.keep(bytes);
  }

  end(): void {
    this.#outcomes?.end();
  }

  fail(failure: CallFailure): void {
    const outcomes = this.#outcomes;
    this.#outcomes = undefined;
    if (codeOfFailure(failure) === 'DATABASE_MOVING') outcomes?.onMoving(failure.message);
    else outcomes?.fail(failure);
  }
}

/** These describe the other node, and a client would take them to be about this one. */
const nodeCodes = new Set(['NO_LEADER', 'STOPPING', 'DIVERGED', 'CORRUPTION']);

export class RemoteAttempt implements LineCall, RequestSink {
  readonly #line: Line;
  readonly #id: number;
  readonly #database: number;
  readonly #isWrite: boolean;
  readonly #outcomes: Outcomes;
  readonly #whenTaken: (() => void)[] = [];

  constructor(
    line: Line,
    call: {
      readonly open: IRelayOpen & { readonly database: number };
      readonly data: Uint8Array | undefined;
      readonly isWrite: boolean;
    },
    outcomes: Outcomes,
  ) {
    const { open, data } = call;
    this.#line = line;
    this.#id = line.add(this);
    this.#database = open.database;
    this.#isWrite = call.isWrite;
    this.#outcomes = outcomes;
    line.send(open.database, { id: this.#id, kind: FrameKind.FRAME_KIND_OPEN, open, data });
  }

  async onMessage(message: Buffer): Promise<void> {
    this.#send(FrameKind.FRAME_KIND_MESSAGE, message);
    await new Promise<void>((resolve) => {
      this.#whenTaken.push(resolve);
    });
  }

  onEnd(): void {
    this.#send(FrameKind.FRAME_KIND_END);
  }

  /** Cancels it at the owner, and fails the call. */
  abort(error: Error): void {
    if (this.#leave()) this.#send(FrameKind.FRAME_KIND_CANCEL);
    this.#outcomes.fail(failureOf(error));
  }

  onLost(reason: string): void {
    this.#leave();
    this.#outcomes.onUnavailable(reason, true);
  }

  onFrame({ kind, reason, group }: RelayFrame, data: Buffer): void {
    const outcomes = this.#outcomes;
    if (kind === FrameKind.FRAME_KIND_TAKEN) this.#whenTaken.shift()?.();
    else if (kind === FrameKind.FRAME_KIND_MESSAGE) {
      if (!outcomes.tryWrite(data, () => this.#send(FrameKind.FRAME_KIND_TAKEN)))
        this.abort(droppedResponseError(this.#isWrite));
    } else {
      this.#leave();
      if (kind === FrameKind.FRAME_KIND_LAST && this.#isWrite) this.#line.avoidedUntil = 0;
      if (kind === FrameKind.FRAME_KIND_END) outcomes.end();
      else if (kind !== FrameKind.FRAME_KIND_LAST) this.#onFailure(reason, data, group);
      else if (!outcomes.tryRespond(data)) this.abort(droppedResponseError(this.#isWrite));
    }
  }

  #onFailure(message: string, details: Buffer, group: number | undefined): void {
    const code = codeOfFailure({ details }) ?? '';
    if (code === 'DATABASE_MOVING') {
      this.#outcomes.onMoving(message, group);
      return;
    }
    const error = errorOf({ message, details });
    if (nodeCodes.has(code)) {
      this.#line.avoid(message);
      this.#outcomes.onUnavailable(message, error.outcome === 'unknown');
    } else this.#outcomes.fail(failureOf(error));
  }

  #leave(): boolean {
    for (const resume of this.#whenTaken.splice(0)) resume();
    return this.#line.remove(this.#id);
  }

  #send(kind: RelayFrame['kind'], data?: Uint8Array): void {
    this.#line.send(this.#database, { id: this.#id, kind, data });
  }
}
