/** Reads a server socket, for either HTTP version, when `ReadScheduler` allows it. */
import type { Socket } from 'node:net';
import type { ConnectionGate } from './connection-gate.ts';
import type { ReadScheduler, WaitingReader } from './read-scheduler.ts';

/** Read size for buffered input. Reading all and unshifting most would make the socket buffer without bound. */
const readBytesMax = 16_384;

type Deps = {
  readonly scheduler: ReadScheduler;
  /** Knows in whose turn the socket is read. */
  readonly gate?: ConnectionGate | undefined;
  /** Called when bytes arrive, even if they are deferred. */
  readonly onActivity?: () => void;
  /** Returns the bytes to defer, which is allowed only once the turn's budget is spent, or while backlogged. */
  readonly receive: (bytes: Buffer) => Buffer | undefined;
  /** True if the connection bypasses the queue. */
  readonly isPreferred?: () => boolean;
  /** Reading pauses while this is true. Call `resume` when it may have changed. */
  readonly isBacklogged?: () => boolean;
};

export class PacedSocket implements WaitingReader {
  readonly #socket: Socket;
  readonly #deps: Deps;
  /** Input stays in the socket until the scheduler calls `resumeReading`. */
  #isQueued = false;

  constructor(socket: Socket, deps: Deps) {
    this.#socket = socket;
    this.#deps = deps;
    socket.on('data', (bytes: Buffer) => this.#onData(bytes));
  }

  resumeReading(): void {
    this.#isQueued = false;
    // Loop until the budget is spent, or a sender of small chunks would get one per round. `read` emits 'data'.
    while (!this.#socket.destroyed && this.#wantsBytes) {
      const size = Math.min(this.#socket.readableLength, readBytesMax);
      if (this.#socket.read(size) === null) break;
    }
    this.resume();
  }

  /** Resumes reading unless the socket is queued or backlogged. */
  resume(): void {
    if (this.#socket.isPaused() && this.#wantsBytes) this.#socket.resume();
  }

  get #wantsBytes(): boolean {
    return !this.#isQueued && this.#deps.isBacklogged?.() !== true;
  }

  #onData(bytes: Buffer): void {
    const { scheduler, onActivity, receive, isPreferred, isBacklogged } = this.#deps;
    onActivity?.();
    const unread = scheduler.mayRead || isPreferred?.() === true ? receive(bytes) : bytes;
    scheduler.onBytes(bytes.length - (unread?.length ?? 0));
    if (unread === undefined) {
      if (isBacklogged?.() === true) this.#socket.pause();
      return;
    }
    this.#socket.pause();
    this.#socket.unshift(unread);
    // The scheduler calls back only after a turn whose budget was spent.
    if (scheduler.mayRead && isBacklogged?.() === true) return;
    this.#isQueued = true;
    scheduler.wait(this, this.#deps.gate?.ownerOf(this.#socket));
  }
}
