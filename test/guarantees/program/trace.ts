/** Prints the last steps of a stream that delivers nothing, so that a failed round shows whether the client or the node was silent. */
const silenceMs = 60_000;
const stepsKept = 12;

export class Trace {
  readonly #steps: string[] = [];
  readonly #timer: NodeJS.Timeout;

  constructor(name: string) {
    const print = () => process.stderr.write(`${name} is silent:\n${this.#steps.join('')}`);
    this.#timer = setTimeout(print, silenceMs).unref();
  }

  readonly note = (step: string): void => {
    this.#steps.push(`  ${new Date().toISOString()} ${step.slice(0, 160)}\n`);
    if (this.#steps.length > stepsKept) this.#steps.shift();
  };

  onDelivery(): void {
    this.#timer.refresh();
  }
}
