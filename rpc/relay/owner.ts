/** The owner's end: runs relayed calls on this node's handlers. It never passes one on, but says which group to ask. */
import {
  DatabaseMovingError,
  limits,
  NoLeaderError,
  OverloadedError,
  PeerProtocolError,
  PeerUnreachableError,
  StoppingError,
} from '../../api/index.ts';
import { latestClusterVersion } from '../../api/model/index.ts';
import type { KvorumError } from '../../base/errors.ts';
import { FairShare, type Party } from '../../base/fair-share.ts';
import { within } from '../../base/waits.ts';
import type { CallFailure, CallHead, RequestSink } from '../../net/index.ts';
import { FrameKind, RelayMessage } from '../../protos/gen/relay.ts';
import type { IRelayFrame, RelayFrame, RelayOpen } from '../../protos/gen/relay.ts';
import { decodeSessionRequest } from '../codec/session-codec.ts';
import { decodeWire } from '../peer/codec/raft-codec.ts';
import type { RelaySession, StreamSink } from '../peer/ports.ts';
import { failureOf } from './failures.ts';
import { Multiplexer } from './multiplexer.ts';
import type { RelayDeps, RelayedCall, RelayedMethod } from './ports.ts';
import { openSessionPath, serveOpenSession } from './sessions.ts';

const cachedHeadsMax = 1024;

/** The stream of one entry node. */
type Entry = { readonly frames: Multiplexer; readonly calls: Map<number, OwnedCall> };

/** Of all entry nodes together. */
type Load = Readonly<Record<'calls' | 'requestBytes' | 'unsent', FairShare>>;

export class RelayOwner {
  /** By path. */
  readonly methods = new Map<string, RelayedMethod>();
  readonly #deps: RelayDeps;
  readonly #entries = new Set<Entry>();
  readonly #load: Load = {
    calls: new FairShare(limits.callsInFlightMax),
    requestBytes: new FairShare(limits.arrivingBytesMax),
    unsent: new FairShare(limits.callBytesInFlightMax),
  };
  readonly #heads = new Map<string, CallHead>();
  /** Set once the node is stopping. */
  #onDrained: (() => void) | undefined;

  constructor(deps: RelayDeps) {
    this.#deps = deps;
  }

  accept(sink: StreamSink): RelaySession {
    const { clock, routing, clusterId, isReady } = this.#deps;
    const frames = new Multiplexer({
      clock,
      unsent: this.#load.unsent,
      write: sink.write,
      status: () => ({
        leader: routing.leaderPeerAddress,
        isStopping: this.#onDrained !== undefined,
        isReady: isReady(),
        // Without this, an entry node of release 0.6.0 opens no sessions, and cannot repeat a write.
        version: 1,
        latestClusterVersion,
      }),
      onFrame: (frame, data) => {
        if (frame.kind === FrameKind.FRAME_KIND_OPEN) this.#open(entry, frame, data);
        else entry.calls.get(frame.id)?.take(frame, data);
      },
    });
    const entry: Entry = { frames, calls: new Map() };
    return {
      receive: (bytes) => {
        const message = decodeWire(() => RelayMessage.decode(bytes));
        if (this.#entries.has(entry)) frames.receive(message);
        else if (message.to === clusterId) {
          this.#entries.add(entry);
          frames.flush();
        } else
          throw new PeerUnreachableError(
            'its address leads to another cluster; if it was restored or recovered, run "kvorum group reconnect"',
          );
      },
      close: () => {
        frames.close();
        for (const call of entry.calls.values()) call.cancel(true);
        this.#entries.delete(entry);
        if (this.#entries.size === 0) this.#onDrained?.();
      },
    };
  }

  /** Waits for the entry nodes to close their streams, since a write in transit would have an unknown outcome. */
  async drain(waitMs: number): Promise<void> {
    const drained = new Promise<void>((resolve) => {
      this.#onDrained = resolve;
    });
    this.sendStatus();
    if (this.#entries.size > 0) await within(this.#deps.clock, waitMs, drained);
  }

  sendStatus(): void {
    for (const { frames } of this.#entries) frames.flush();
  }

  #open(entry: Entry, { id, open }: RelayFrame, request: Buffer): void {
    if (
      open === undefined ||
      entry.calls.has(id) ||
      request.length > limits.pipelineMessageBytesMax
    )
      throw new PeerProtocolError('a relayed call is malformed');
    // Small frames are always accepted, so only this bounds them.
    if (this.#load.unsent.heldBy(open.database, undefined) > 2 * limits.callBytesInFlightMax)
      throw new PeerUnreachableError('too many relayed responses have not been read');
    const handler = this.methods.get(open.path)?.handler;
    const refusal = this.#findRefusal(open, request.length);
    const call = new OwnedCall(
      { id, open, head: this.#headOf(open) },
      { entry, load: this.#load, routing: this.#deps.routing, clock: this.#deps.clock },
    );
    call.keep(request.length);
    if (refusal !== undefined) call.fail(failureOf(refusal));
    else if (open.path === openSessionPath) void serveOpenSession(call, open.database, this.#deps);
    else if (handler === undefined)
      call.fail(failureOf(new NoLeaderError('its node does not serve this method yet')));
    else if (handler.kind === 'single') handler.handle(call, request);
    else call.requests = handler.open(call);
  }

  #findRefusal({ database, user }: Party, bytes: number): KvorumError | undefined {
    if (this.#onDrained !== undefined) return new StoppingError();
    const place = this.#deps.routing.locate(database);
    if (place.kind === 'fenced') return new NoLeaderError(place.reason);
    if (place.kind !== 'here')
      return new DatabaseMovingError(place.kind === 'waiting' ? place.reason : undefined);
    const { calls, requestBytes } = this.#load;
    if (calls.hasRoom(database, 1, user) && requestBytes.hasRoom(database, bytes, user))
      return undefined;
    const error = new OverloadedError(
      'too many relayed calls are open: this user or this database is at its share',
    );
    this.#deps.onRefusal(error);
    return error;
  }

  /** The guard caches one grant by this object, so each method has its own. */
  #headOf({ path, authorization, choice }: RelayOpen): CallHead {
    const key = `${path} ${choice} ${authorization}`;
    const known = this.#heads.get(key);
    if (known !== undefined && known.authorization === authorization && known.database === choice)
      return known;
    if (this.#heads.size >= cachedHeadsMax) this.#heads.clear();
    const head = { authorization, database: choice };
    if (key.length <= limits.adminRequestBytesMax) this.#heads.set(key, head);
    return head;
  }
}

type OwnedCallDeps = Pick<RelayDeps, 'routing' | 'clock'> & {
  readonly entry: Entry;
  readonly load: Load;
};

class OwnedCall implements RelayedCall {
  readonly head: CallHead;
  readonly timeoutMs: number | undefined;
  readonly remoteAddress: string | undefined;
  readonly writeId: RelayedCall['writeId'];
  isCancelled = false;
  isLost = false;
  onCancelled: (() => void) | undefined = undefined;
  requests: RequestSink | undefined = undefined;
  readonly #id: number;
  readonly #party: Party;
  readonly #deps: OwnedCallDeps;
  readonly #whenTaken: (() => void)[] = [];
  #keptBytes = 0;
  #readAt = -Infinity;
  #hasEnded = false;

  constructor(
    { id, open, head }: { readonly id: number; readonly open: RelayOpen; readonly head: CallHead },
    deps: OwnedCallDeps,
  ) {
    this.head = head;
    this.timeoutMs = open.timeoutMs;
    this.remoteAddress = open.clientAddress;
    this.writeId = open.writeId && decodeSessionRequest(open.writeId);
    this.#id = id;
    this.#party = { database: open.database, user: open.user };
    this.#deps = deps;
    deps.entry.calls.set(id, this);
    deps.load.calls.add(open.database, 1, open.user);
  }

  get isReading(): boolean {
    return this.#deps.clock.monotonic() - this.#readAt < limits.listStallMs;
  }

  take({ kind, isLost }: RelayFrame, data: Buffer): void {
    if (kind === FrameKind.FRAME_KIND_TAKEN) this.#whenTaken.shift()?.();
    else if (kind === FrameKind.FRAME_KIND_READING) this.#readAt = this.#deps.clock.monotonic();
    else if (kind === FrameKind.FRAME_KIND_END) this.requests?.onEnd();
    else if (kind === FrameKind.FRAME_KIND_MESSAGE) {
      void Promise.resolve(this.requests?.onMessage(data)).then(() =>
        this.#send({ id: this.#id, kind: FrameKind.FRAME_KIND_TAKEN }),
      );
    } else this.cancel(isLost);
  }

  cancel(isLost: boolean): void {
    if (this.isCancelled) return;
    this.isCancelled = true;
    this.isLost = isLost;
    this.onCancelled?.();
  }

  tryRespond(message: Uint8Array): boolean {
    if (!this.#hasRoom(message)) return false;
    this.#finish({ id: this.#id, kind: FrameKind.FRAME_KIND_LAST, data: Buffer.from(message) });
    return true;
  }

  tryWrite(message: Uint8Array, onSent: () => void): boolean {
    if (!this.#hasRoom(message)) return false;
    this.#whenTaken.push(onSent);
    this.#send({ id: this.#id, kind: FrameKind.FRAME_KIND_MESSAGE, data: Buffer.from(message) });
    return true;
  }

  keep(bytes: number): () => void {
    this.#charge(bytes);
    return () => this.#charge(-bytes);
  }

  end(): void {
    this.#finish({ id: this.#id, kind: FrameKind.FRAME_KIND_END });
  }

  fail({ message, details }: CallFailure): void {
    const place = this.#deps.routing.locate(this.#party.database);
    this.#finish({
      id: this.#id,
      kind: FrameKind.FRAME_KIND_FAILURE,
      data: details,
      reason: message,
      group: place.kind === 'here' ? undefined : place.group?.number,
    });
  }

  #hasRoom({ length }: Uint8Array): boolean {
    return (
      length <= limits.smallResponseBytesMax ||
      this.#deps.load.unsent.hasRoom(this.#party.database, length, this.#party.user)
    );
  }

  #charge(bytes: number): void {
    if (this.#hasEnded) return;
    this.#keptBytes += bytes;
    this.#deps.load.requestBytes.add(this.#party.database, bytes, this.#party.user);
  }

  #send(frame: IRelayFrame): void {
    if (!this.#hasEnded && !this.isCancelled) this.#deps.entry.frames.send(this.#party, frame);
  }

  #finish(last: IRelayFrame): void {
    if (this.#hasEnded) return;
    this.#send(last);
    this.#charge(-this.#keptBytes);
    this.#hasEnded = true;
    this.#deps.entry.calls.delete(this.#id);
    this.#deps.load.calls.add(this.#party.database, -1, this.#party.user);
  }
}
