/**
 * Fits the size of segments to the link. Socket buffers hide the progress of an upload, so only its end shows that the
 * store is alive: a segment must be small enough to arrive well within the time limit.
 */
const bytesMin = 16 * 1024;
/** A segment should take this part of the time limit, and shrinks to this part after a failure. */
const share = 1 / 8;

type Limits = { readonly segmentBytesMax: number; readonly timeoutMs: number };

export class SegmentSize {
  readonly #limits: Limits;
  #bytes: number;

  constructor(limits: Limits) {
    this.#limits = limits;
    this.#bytes = share * limits.segmentBytesMax;
  }

  get bytesMax(): number {
    return Math.min(this.#limits.segmentBytesMax, Math.max(bytesMin, Math.floor(this.#bytes)));
  }

  onStored(bytes: number, tookMs: number): void {
    const { timeoutMs } = this.#limits;
    if (tookMs > timeoutMs / 2) this.#bytes = bytes / 2;
    else this.#bytes = Math.max(this.#bytes, (tookMs < share * timeoutMs ? 4 : 1.25) * bytes);
  }

  onFailed(bytes: number): void {
    this.#bytes = share * bytes;
  }
}
