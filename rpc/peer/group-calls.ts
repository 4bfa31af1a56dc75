/**
 * Both ends of the stream Groups: the calls between groups, whose responses come in any order. It begins with a
 * greeting each way. The caller is no member of this Raft cluster, so each call names both clusters instead.
 */
import { findOldRelease, latestClusterVersion } from '../../api/model/index.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { ignoreFailure } from '../../base/errors.ts';
import * as wire from '../../protos/gen/groups.ts';
import { unlessFailed, type CallGroupNode } from '../../service/index.ts';
import type { BootstrapPeers } from './bootstrap.ts';
import { peerMethods, type DialPeer, type PeerStream } from './channel.ts';
import { decodeCopy } from './codec/raft-codec.ts';
import type { StreamSession, StreamSink, ServeGroupCall } from './ports.ts';

type Outcome = Awaited<ReturnType<CallGroupNode>>;

/** The open calls on one stream. */
const callsMax = 1024;

/** A stream without calls is closed after this long. */
const idleMsMax = 20_000;

/** A call waits this long for its stream to open, and then leaves its time to other nodes. The stream goes on opening. */
const openingMsMax = 500;

export function serveGroupCalls(
  sink: StreamSink,
  serve: ServeGroupCall,
): StreamSession['onMessage'] {
  let openCount = 0;
  const respond = (id: number, response: wire.IGroupResponse): void =>
    sink.write(wire.GroupResponse.encode({ id, ...response }).finish());
  return (bytes) => {
    const request = decodeCopy(wire.GroupRequest, bytes);
    if (request.id === 0) respond(0, { latestClusterVersion });
    else if (openCount >= callsMax)
      respond(request.id, {
        errorCode: 'OVERLOADED',
        errorMessage: 'too many calls between groups are open',
      });
    else {
      openCount += 1;
      void serve(request).then((response) => {
        openCount -= 1;
        respond(request.id, response);
      });
    }
    return undefined;
  };
}

type Call = {
  readonly bytes: Uint8Array;
  readonly end: (outcome: wire.GroupResponse | string) => void;
};

type Line = {
  readonly stream: PeerStream;
  readonly calls: Map<number, Call>;
  isOpen: boolean;
  idle?: Timer;
};

export class GroupCaller {
  readonly #clock: Clock;
  readonly #dialPeer: DialPeer;
  readonly #hello: BootstrapPeers['hello'] | undefined;
  /** By address. */
  readonly #lines = new Map<string, Line>();
  #lastId = 0;

  /** Without `hello`, only nodes that state their version in the greeting are called. */
  constructor(clock: Clock, dialPeer: DialPeer, hello?: BootstrapPeers['hello']) {
    this.#clock = clock;
    this.#dialPeer = dialPeer;
    this.#hello = hello;
  }

  readonly call: CallGroupNode = async (address, request, timeoutMs) => {
    const line = this.#lines.get(address) ?? this.#open(address);
    if (line.calls.size >= callsMax)
      return { wasSent: false, reason: 'too many calls to it are open' };
    const id = (this.#lastId += 1);
    const bytes = wire.GroupRequest.encode({ id, latestClusterVersion, ...request }).finish();
    line.idle?.cancel();
    return await new Promise<Outcome>((resolve) => {
      const end: Call['end'] = (outcome) => {
        timer.cancel();
        opening.cancel();
        line.calls.delete(id);
        if (line.calls.size === 0)
          line.idle = this.#clock.after(idleMsMax, () => this.#close(address, 'idle'));
        resolve(typeof outcome === 'string' ? { wasSent: line.isOpen, reason: outcome } : outcome);
      };
      const timer = this.#clock.after(timeoutMs, () => end('no response in time'));
      const opening = this.#clock.after(openingMsMax, () => {
        if (!line.isOpen) end('no connection in time');
      });
      line.calls.set(id, { bytes, end });
      if (line.isOpen) line.stream.write(bytes, () => undefined);
    });
  };

  close(): void {
    for (const address of this.#lines.keys()) this.#close(address, 'this node is stopping');
  }

  #open(address: string): Line {
    const stream = this.#dialPeer(
      address,
      peerMethods.groups,
      this.#clock,
    )({
      onEnd: ({ reason }) => this.#close(address, reason),
      onMessage: (bytes) => {
        try {
          const response = decodeCopy(wire.GroupResponse, bytes);
          if (response.id === 0) void this.#onGreeting(address, line, response);
          else line.calls.get(response.id)?.end(response);
        } catch (error) {
          ignoreFailure(error);
          this.#close(address, 'its response is malformed');
        }
      },
    });
    const line: Line = { stream, calls: new Map(), isOpen: false };
    this.#lines.set(address, line);
    stream.write(new Uint8Array(), () => undefined);
    return line;
  }

  /** Sends the waiting calls, unless the node is too old: it would execute what it cannot read. */
  async #onGreeting(address: string, line: Line, greeting: wire.GroupResponse): Promise<void> {
    const version =
      greeting.latestClusterVersion ??
      (this.#hello && (await unlessFailed(this.#hello(address))))?.maxClusterVersion;
    if (this.#lines.get(address) !== line || line.isOpen) return;
    const problem =
      version === undefined ? 'no response in time' : findOldRelease('its node', version);
    if (problem !== undefined) {
      this.#close(address, problem);
      return;
    }
    line.isOpen = true;
    for (const call of line.calls.values()) line.stream.write(call.bytes, () => undefined);
  }

  #close(address: string, reason: string): void {
    const line = this.#lines.get(address);
    if (line === undefined) return;
    this.#lines.delete(address);
    line.stream.close();
    for (const call of line.calls.values()) call.end(reason);
    line.idle?.cancel();
  }
}
