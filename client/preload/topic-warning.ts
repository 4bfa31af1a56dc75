import type { KvListenOptions } from '../types.ts';
import { microtask } from '../../base/real-time.ts';

/** Topics remembered, of each kind. */
const topicsMax = 1000;

/**
 * Warns once if a process listens as a Deno program does, without options, and enqueues to a topic that it does not
 * listen to. That is the mark of a library whose own `topic` option was taken for ours.
 */
export class TopicWarning {
  readonly #print: (text: string) => void;
  readonly #listened = new Set<string>();
  readonly #unheard = new Set<string>();
  #listensLikeDeno = false;
  #hasWarned = false;

  constructor(print: (text: string) => void) {
    this.#print = print;
  }

  onListen(options: KvListenOptions | undefined): void {
    const { topic = '' } = options ?? {};
    this.#listensLikeDeno ||= options === undefined;
    if (this.#listened.size < topicsMax) this.#listened.add(topic);
    this.#unheard.delete(topic);
    // Deferred, because the listeners for the topics may follow at once.
    microtask(() => this.#check());
  }

  onEnqueue(topic = ''): void {
    if (topic === '' || this.#listened.has(topic) || this.#unheard.size >= topicsMax) return;
    this.#unheard.add(topic);
    this.#check();
  }

  #check(): void {
    const [topic] = this.#unheard;
    if (topic === undefined || !this.#listensLikeDeno || this.#hasWarned) return;
    this.#hasWarned = true;
    this.#print(
      `kvorum/deno: a message goes to the topic ${JSON.stringify(topic)}, which this process does not listen to. ` +
        "If `topic` is a library's own option, preload kvorum/dist/client/preload.js, which ignores it as Deno does.",
    );
  }
}
