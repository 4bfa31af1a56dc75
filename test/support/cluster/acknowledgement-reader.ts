/**
 * Extracts the acknowledged commits from the bytes that a node sends on one connection: HTTP/2 frames, their gRPC
 * messages, and the pipelined responses in those. Shares no code with the client.
 */
import * as wire from '../../../protos/gen/kv.ts';

const frameHeadBytes = 9;
const dataFrame = 0;
/** The client's first call on each connection identifies the cluster. */
const identifyStream = 1;
/** The compression flag, which is never set, and the length. */
const messageHeadBytes = 5;

export class AcknowledgementReader {
  #frames = Buffer.alloc(0);
  /** Incomplete messages, by stream id. */
  readonly #messages = new Map<number, Buffer>();

  /** Returns the versionstamps, in hex, of the responses that these bytes complete. */
  read(bytes: Uint8Array): readonly string[] {
    const versionstamps: string[] = [];
    let rest = Buffer.concat([this.#frames, bytes]);
    while (rest.length >= frameHeadBytes) {
      const end = frameHeadBytes + rest.readUIntBE(0, 3);
      if (rest.length < end) break;
      const stream = rest.readUInt32BE(5);
      if (rest[3] === dataFrame && stream !== identifyStream) {
        versionstamps.push(...this.#readData(stream, rest.subarray(frameHeadBytes, end)));
      }
      rest = rest.subarray(end);
    }
    this.#frames = rest;
    return versionstamps;
  }

  #readData(stream: number, data: Uint8Array): readonly string[] {
    const versionstamps: string[] = [];
    let rest = Buffer.concat([this.#messages.get(stream) ?? Buffer.alloc(0), data]);
    while (rest.length >= messageHeadBytes) {
      const end = messageHeadBytes + rest.readUInt32BE(1);
      if (rest.length < end) break;
      for (const { atomic } of responsesIn(rest.subarray(messageHeadBytes, end))) {
        const stamp = atomic?.committed?.versionstamp;
        if (stamp) versionstamps.push(Buffer.from(stamp).toString('hex'));
      }
      rest = rest.subarray(end);
    }
    this.#messages.set(stream, rest);
    return versionstamps;
  }
}

/** Returns none for the response to a probe, which only the request's headers would tell apart. */
function responsesIn(message: Uint8Array) {
  try {
    return wire.PipelineAnswers.decode(message).answers;
  } catch {
    return [];
  }
}
