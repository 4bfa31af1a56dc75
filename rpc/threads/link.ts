/**
 * One side of the channel between two threads. A message costs far more than its contents, so the events of one turn of
 * the event loop travel as one batch. Events arrive in the order in which they were sent.
 */
import { copyOf, viewAt } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';

/** Each event is followed by the number of its bytes. */
type Batch = readonly [items: readonly unknown[], bytes: ArrayBuffer];

/** A `Worker` or a `MessagePort`. */
export type Channel = {
  postMessage(batch: Batch, transfer: ArrayBuffer[]): void;
  on(event: 'message', listener: (batch: Batch) => void): unknown;
};

type Methods = Record<string, (...args: never[]) => unknown>;
type Question = { kind: 'question'; id: number; method: string; args: unknown[] };
type Answer = { kind: 'answer'; id: number; result: unknown };

export type LinkDeps<Received> = {
  readonly clock: Pick<Clock, 'soon'>;
  /** It may keep `bytes`. */
  readonly onEvent: (event: Received, bytes: Buffer) => void;
  /** What the other side may `ask`. They must not reject. */
  readonly methods: Partial<Methods>;
};

const batchBytesMax = 65_536;
/** The other thread can start on these while this thread goes on. */
const batchEventsMax = 256;
const noBytes = new Uint8Array();

export class Link<Sent extends object, Received extends object, Remote extends Methods> {
  readonly #channel: Channel;
  readonly #deps: LinkDeps<Received>;
  readonly #bytes = new Uint8Array(batchBytesMax);
  #byteCount = 0;
  #items: unknown[] = [];
  #isFlushDue = false;
  readonly #asked = new Map<number, (result: never) => void>();
  #lastId = 0;

  constructor(channel: Channel, deps: LinkDeps<Received>) {
    this.#channel = channel;
    this.#deps = deps;
    channel.on('message', (batch) => this.#receive(batch));
  }

  /** Copies `bytes`. The event must not change afterwards. */
  send(event: Sent | Question | Answer, bytes: Uint8Array = noBytes): void {
    const isFull = this.#items.length >= 2 * batchEventsMax;
    if (isFull || this.#byteCount + bytes.length > batchBytesMax) this.#flush();
    if (bytes.length > batchBytesMax) {
      const { buffer } = new Uint8Array(bytes);
      this.#channel.postMessage([[event, bytes.length], buffer], [buffer]);
      return;
    }
    this.#items.push(event, bytes.length);
    if (bytes.length > 0) this.#bytes.set(bytes, this.#byteCount);
    this.#byteCount += bytes.length;
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    this.#deps.clock.soon(this.#onTurnEnd);
  }

  /** Never settles if the other thread exits. */
  async ask<Name extends keyof Remote & string>(
    method: Name,
    ...args: Parameters<Remote[Name]>
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    const id = ++this.#lastId;
    this.send({ kind: 'question', id, method, args });
    return await new Promise<never>((resolve) => {
      this.#asked.set(id, resolve);
    });
  }

  readonly #onTurnEnd = (): void => {
    this.#isFlushDue = false;
    this.#flush();
  };

  #flush(): void {
    if (this.#items.length === 0) return;
    const buffer = this.#bytes.buffer.slice(0, this.#byteCount);
    this.#channel.postMessage([this.#items, buffer], [buffer]);
    this.#items = [];
    this.#byteCount = 0;
  }

  /* oxlint-disable typescript/no-unsafe-type-assertion -- the other side's `send` and `ask` have checked the types */
  #receive([items, buffer]: Batch): void {
    for (let at = 0, offset = 0; at < items.length; at += 2) {
      const event = items[at] as Question | Answer | { kind: 'other' };
      const length = items[at + 1] as number;
      if (event.kind === 'question') void this.#answer(event);
      else if (event.kind === 'answer') {
        this.#asked.get(event.id)?.(event.result as never);
        this.#asked.delete(event.id);
      } else {
        // A few bytes must not keep their whole batch in memory.
        const view = viewAt(buffer, offset, length);
        this.#deps.onEvent(event as Received, length === buffer.byteLength ? view : copyOf(view));
      }
      offset += length;
    }
  }

  async #answer({ id, method, args }: Question): Promise<void> {
    const result = await this.#deps.methods[method]?.(...(args as never[]));
    this.send({ kind: 'answer', id, result });
  }
  /* oxlint-enable typescript/no-unsafe-type-assertion */
}
