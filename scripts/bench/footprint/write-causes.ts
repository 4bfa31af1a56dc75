/** Divides the bytes that a node writes by their cause, from the node's files and LevelDB's own `LOG`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { sum } from '../../lib/report.ts';
import { filesIn } from './disk-use.ts';

/** Files that only grow, so each costs its largest size. The unused zeros of the last segment count too. */
const appended: Readonly<Record<string, RegExp>> = {
  'the Raft log': /^wal\/\d/,
  "LevelDB's log": /^state\/.*\.log$/,
  'the value log': /\.values$/,
  'the change log': /\/changes\//,
  'zeros for the Raft log': /^wal\/spare\.tmp$/,
  'the ballast': /^ballast\//,
};

/** Tables may come and go between two samples. */
const logged: Readonly<Record<string, RegExp>> = {
  compactions: /Generated table #\d+@\d+: \d+ keys, (\d+) bytes/g,
  flushes: /Level-0 table #\d+: (\d+) bytes/g,
};

export class WriteCauses {
  readonly #directory: string;
  /** By cause, and then by file. A later file may have the same path and inode. */
  readonly #sizes = new Map(
    Object.keys(appended).map((cause) => [cause, new Map<string, number>()]),
  );

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Must be called several times a second. What a file gains between its last sample and its removal is missed. */
  sample(): void {
    for (const [path, { size, birthtimeMs }] of filesIn(this.#directory)) {
      for (const [cause, paths] of Object.entries(appended))
        if (paths.test(path)) this.#sizes.get(cause)?.set(`${path} ${birthtimeMs}`, size);
    }
  }

  totals(): ReadonlyMap<string, number> {
    const events = [...filesIn(this.#directory).keys()]
      .filter((path) => /^state\/.*\/LOG$/.test(path))
      .map((path) => readFileSync(join(this.#directory, path), 'latin1'))
      .join('');
    const totals = new Map<string, number>();
    for (const [cause, lines] of Object.entries(logged))
      totals.set(cause, sum(Array.from(events.matchAll(lines), ([, bytes]) => Number(bytes))));
    for (const [cause, sizes] of this.#sizes) totals.set(cause, sum(sizes.values()));
    return totals;
  }
}
