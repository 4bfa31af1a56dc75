/**
 * What has arrived for the requests of one connection that wait for `Protocol.prepare`. Other streams go on meanwhile.
 * When this is full, the connection stops reading instead of refusing.
 */

const requestsMax = 16;
/** One frame or head may exceed it. */
const bytesMax = 32_768;
/** Even an empty frame takes memory. */
const stepBytes = 256;

export class HeldRequests {
  readonly #requests = new Map<number, { bytes: number; readonly steps: (() => void)[] }>();
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  get isFull(): boolean {
    return this.#bytes >= bytesMax || this.#requests.size >= requestsMax;
  }

  has(streamId: number): boolean {
    return !this.isEmpty && this.#requests.has(streamId);
  }

  add(streamId: number, bytes: number, step: () => void): void {
    const request = this.#requests.getOrInsertComputed(streamId, () => ({ bytes: 0, steps: [] }));
    request.steps.push(step);
    request.bytes += bytes + stepBytes;
    this.#bytes += bytes + stepBytes;
  }

  /** Forgets a request, and returns its steps in order. */
  take(streamId: number): readonly (() => void)[] {
    const { bytes = 0, steps = [] } = this.#requests.get(streamId) ?? {};
    this.#requests.delete(streamId);
    this.#bytes -= bytes;
    return steps;
  }
}
