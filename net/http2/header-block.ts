/** Reassembles a header block from HEADERS and CONTINUATION frames (RFC 9113 §4.3, §6.10). */
import { errorCode, frameFlag, unpadded, violation } from './frames.ts';

/** Charged per fragment, to bound a flood of empty CONTINUATION frames. */
const fragmentOverheadBytes = 64;

type OnBlock = (streamId: number, endStream: boolean, block: Buffer) => void;
type OpenBlock = { streamId: number; endStream: boolean; fragments: Buffer[]; bytes: number };

/** Its methods throw `PeerProtocolError`. */
export class HeaderBlockReader {
  readonly #bytesMax: number;
  readonly #onBlock: OnBlock;
  #open: OpenBlock | undefined = undefined;

  /** `bytesMax` limits an encoded block. */
  constructor(bytesMax: number, onBlock: OnBlock) {
    this.#bytesMax = bytesMax;
    this.#onBlock = onBlock;
  }

  /** True while only CONTINUATION may follow. */
  get isOpen(): boolean {
    return this.#open !== undefined;
  }

  onHeaders(streamId: number, flags: number, payload: Buffer): void {
    let block = unpadded(payload, flags);
    if ((flags & frameFlag.priority) !== 0) {
      if (block.length < 5) throw violation('HEADERS is too short', errorCode.frameSize);
      // Priorities are deprecated and ignored (RFC 9113 §5.3.2).
      block = block.subarray(5);
    }
    const endStream = (flags & frameFlag.endStream) !== 0;
    if ((flags & frameFlag.endHeaders) !== 0) this.#onBlock(streamId, endStream, block);
    else {
      this.#open = { streamId, endStream, fragments: [], bytes: 0 };
      this.onContinuation(streamId, flags, block);
    }
  }

  onContinuation(streamId: number, flags: number, fragment: Buffer): void {
    const open = this.#open;
    if (open?.streamId !== streamId) throw violation('CONTINUATION without an open header block');
    open.bytes += fragment.length + fragmentOverheadBytes;
    if (open.bytes > this.#bytesMax)
      throw violation('a header block is too long', errorCode.enhanceYourCalm);
    open.fragments.push(Buffer.from(fragment));
    if ((flags & frameFlag.endHeaders) === 0) return;
    this.#open = undefined;
    this.#onBlock(streamId, open.endStream, Buffer.concat(open.fragments));
  }
}
