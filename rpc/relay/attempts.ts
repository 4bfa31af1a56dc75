/** One attempt at a client's call, on this node or on another. */
import { droppedResponseError } from '../../api/index.ts';
import type { Party } from '../../base/fair-share.ts';
import type { CallFailure, CallHead, RequestSink, ServerCall } from '../../net/index.ts';
import {
  FrameKind,
  type IRelayFrame,
  type IRelayOpen,
  type RelayFrame,
} from '../../protos/gen/relay.ts';
import { codeOfFailure, errorOf, failureOf } from './failures.ts';
import type { Outcomes, RelayedCall } from './ports.ts';

export class LocalAttempt implements RelayedCall {
  readonly head: CallHead;
  readonly timeoutMs: number | undefined;
  readonly writeId: RelayedCall['writeId'];
  onCancelled: (() => void) | undefined = undefined;
  readonly #call: ServerCall;
  /** Undefined once the attempt has ended. */
  #outcomes: Outcomes | undefined;

  constructor(
    call: ServerCall,
    { timeoutMs, writeId }: Pick<RelayedCall, 'timeoutMs' | 'writeId'>,
    outcomes: Outcomes,
  ) {
    this.head = call.head;
    this.timeoutMs = timeoutMs;
    this.writeId = writeId;
    this.#call = call;
    this.#outcomes = outcomes;
  }

  get remoteAddress(): string | undefined {
    return this.#call.remoteAddress;
  }

  get isCancelled(): boolean {
    return this.#call.isCancelled;
  }

  get isReading(): boolean {
    return this.#call.isReading === true;
  }

  get isLost(): boolean {
    return this.#call.isLost === true;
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

/** What an attempt needs of the stream to its node. */
export interface AttemptLine {
  readonly isReadyLeader: boolean;
  avoidedUntil: number;
  /** A new connection, or a write that succeeds, ends this early. */
  avoid(problem: string): void;
  /** Returns the id of the attempt's frames. */
  add(attempt: RemoteAttempt): number;
  /** Returns false if it was removed before. */
  remove(id: number): boolean;
  send(party: Party, frame: IRelayFrame): void;
}

export class RemoteAttempt implements RequestSink {
  readonly #line: AttemptLine;
  readonly #id: number;
  readonly #party: Party;
  readonly #isWrite: boolean;
  readonly #client: ServerCall | undefined;
  readonly #mayLeave: () => boolean;
  readonly #outcomes: Outcomes;
  readonly #whenTaken: (() => void)[] = [];

  constructor(
    line: AttemptLine,
    call: {
      readonly open: IRelayOpen & Party;
      readonly data: Uint8Array | undefined;
      readonly isWrite: boolean;
      /** Returns true if the call, or its client, can continue on another node. */
      readonly mayLeave: () => boolean;
      readonly client?: ServerCall;
    },
    outcomes: Outcomes,
  ) {
    const { open, data } = call;
    this.#line = line;
    this.#id = line.add(this);
    this.#party = open;
    this.#isWrite = call.isWrite;
    this.#client = call.client;
    this.#mayLeave = call.mayLeave;
    this.#outcomes = outcomes;
    line.send(open, { id: this.#id, kind: FrameKind.FRAME_KIND_OPEN, open, data });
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

  /** Ends the attempt without an outcome. `isLost` is false only if the client itself has cancelled. */
  cancel(isLost: boolean): void {
    if (this.#leave())
      this.#line.send(this.#party, { id: this.#id, kind: FrameKind.FRAME_KIND_CANCEL, isLost });
  }

  reportReading(): void {
    if (this.#client?.isReading === true) this.#send(FrameKind.FRAME_KIND_READING);
  }

  /** Its node is not ready, and another is. */
  onUnready(): void {
    if (!this.#mayLeave()) return;
    this.cancel(true);
    this.#outcomes.onUnavailable('its node is not ready', true);
  }

  onLost(reason: string): void {
    this.#leave();
    this.#outcomes.onUnavailable(reason, true);
  }

  onFrame({ kind, reason, group }: RelayFrame, data: Buffer): void {
    const outcomes = this.#outcomes;
    if (kind === FrameKind.FRAME_KIND_TAKEN) this.#whenTaken.shift()?.();
    else if (kind === FrameKind.FRAME_KIND_MESSAGE) {
      if (!outcomes.tryWrite(data, () => this.#send(FrameKind.FRAME_KIND_TAKEN))) this.#drop();
    } else {
      this.#leave();
      if (kind === FrameKind.FRAME_KIND_LAST && this.#isWrite) this.#line.avoidedUntil = 0;
      if (kind === FrameKind.FRAME_KIND_END) outcomes.end();
      else if (kind !== FrameKind.FRAME_KIND_LAST) this.#onFailure(reason, data, group);
      else if (!outcomes.tryRespond(data)) this.#drop();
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
    } else if (code === 'TOO_STALE' && !this.#line.isReadyLeader) {
      this.#line.avoid(message);
      this.#outcomes.onUnavailable(message, false, error);
    } else if (code === 'OUTCOME_UNKNOWN' && this.#isWrite && this.#mayLeave())
      this.#outcomes.onUnavailable(message, true, error);
    else this.#outcomes.fail(failureOf(error));
  }

  #drop(): void {
    this.cancel(true);
    this.#outcomes.fail(failureOf(droppedResponseError(this.#isWrite)));
  }

  #leave(): boolean {
    for (const resume of this.#whenTaken.splice(0)) resume();
    return this.#line.remove(this.#id);
  }

  #send(kind: RelayFrame['kind'], data?: Uint8Array): void {
    this.#line.send(this.#party, { id: this.#id, kind, data });
  }
}
