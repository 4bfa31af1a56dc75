import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** An empty temporary file, in a private directory. An interrupted command exits at once, which removes it too. */
export class Scratch {
  readonly path: string;
  readonly #directory: string;

  constructor(parent: string) {
    this.#directory = mkdtempSync(join(parent, '.kvorum-partial-'));
    this.path = join(this.#directory, 'data');
    process.once('exit', this.remove);
    // An export keeps this mode when it leaves the directory, and SQLite gives it to its side files.
    writeFileSync(this.path, '', { mode: 0o600 });
  }

  readonly remove = (): void => {
    process.off('exit', this.remove);
    rmSync(this.#directory, { recursive: true, force: true });
  };

  readonly [Symbol.dispose] = this.remove;
}
