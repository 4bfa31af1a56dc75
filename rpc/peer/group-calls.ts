/**
 * Both ends of the stream Groups: the calls between groups, whose responses come in any order. It begins with an empty
 * message each way. The caller is no member of this Raft cluster, so each call names both clusters instead.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { ignoreFailure } from '../../base/errors.ts';
import * as wire from '../../protos/gen/groups.ts';
import type { CallGroupNode } from '../../service/index.ts';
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

const greeting = new Uint8Array();

export function serveGroupCalls(
  sink: StreamSink,
  serve: ServeGroupCall,
): StreamSession['onMessage'] {
  let openCount = 0;
  const respond = (id: number, response: wire.IGroupResponse): void =>
    sink.write(wire.GroupResponse.encode({ id, ...response }).finish());
  return (bytes) => {
    const request = decodeCopy(wire.GroupRequest, bytes);
    if (request.id === 0) sink.write(greeting);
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
  /** By address. */
  readonly #lines = new Map<string, Line>();
  #lastId = 0;

  constructor(clock: Clock, dialPeer: DialPeer) {
    this.#clock = clock;
    this.#dialPeer = dialPeer;
  }

  readonly call: CallGroupNode = async (address, request, timeoutMs) => {
    const line = this.#lines.get(address) ?? this.#open(address);
    if (line.calls.size >= callsMax)
      return { wasSent: false, reason: 'too many calls to it are open' };
    const id = (this.#lastId += 1);
    const bytes = wire.GroupRequest.encode({ id, ...request }).finish();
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
        if (!line.isOpen)
          for (const call of line.calls.values()) stream.write(call.bytes, () => undefined);
        line.isOpen = true;
        try {
          const response = decodeCopy(wire.GroupResponse, bytes);
          line.calls.get(response.id)?.end(response);
        } catch (error) {
          ignoreFailure(error);
          this.#close(address, 'its response is malformed');
        }
      },
    });
    const line: Line = { stream, calls: new Map(), isOpen: false };
    this.#lines.set(address, line);
    stream.write(greeting, () => undefined);
    return line;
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
