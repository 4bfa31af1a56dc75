/** A call whose messages count against a quota until they are sent. The HTTP server counts only the bytes that it was given. */
import { limits } from '../../api/index.ts';
import type { FairShare, Party } from '../../base/fair-share.ts';
import type { ServerCall } from '../../net/index.ts';
import { PulledCall } from '../relay/pulled-call.ts';

/** The bytes of the messages that all calls hold, and whose this call is. */
export type Held = Party & { readonly bytes: FairShare };

export class HeldCall extends PulledCall {
  readonly #held: Held | undefined;
  #heldBytes = 0;
  #onSent: (() => void) | undefined = undefined;

  /** Without `held`, no message is refused. */
  constructor(request: Pick<ServerCall, 'head' | 'timeoutMs' | 'remoteAddress'>, held?: Held) {
    super(request.head, request.timeoutMs, request.remoteAddress);
    this.#held = held;
  }

  get refusesNothing(): boolean {
    return this.#held === undefined;
  }

  /** Releases the previous message. Returns undefined at the end. */
  async message(): Promise<Uint8Array | undefined> {
    if (this.#onSent !== undefined && !this.hasEnded) {
      this.#hold(0);
      this.#onSent();
    }
    const next = await this.take();
    this.#onSent = next?.onSent;
    return next?.bytes;
  }

  override close(): void {
    super.close();
    this.#hold(0);
  }

  override tryWrite(message: Uint8Array, onSent?: () => void): boolean {
    if (message.length > limits.smallResponseBytesMax && !this.hasEnded) {
      if (this.#held?.bytes.hasRoom(this.#held.database, message.length, this.#held.user) === false)
        return false;
      this.#hold(message.length);
    }
    return super.tryWrite(message, onSent);
  }

  #hold(bytes: number): void {
    this.#held?.bytes.add(this.#held.database, bytes - this.#heldBytes, this.#held.user);
    this.#heldBytes = bytes;
  }
}
