/** Reads the value or the head to which a pointer leads, directly or off the main thread (D-9). */
import type { Clock } from '../../../base/clock.ts';
import type { LevelEngine } from '../level-engine.ts';
import type { ValueFiles } from './value-files.ts';
import { checkOfHead, headBytes } from './value-head.ts';
import { keyOfHeadRecord, placeOf, type ValuePlace } from './value-index.ts';

type Pair = readonly [key: string, value: string];

type Deps = {
  readonly host: Pick<LevelEngine, 'get' | 'fetch' | 'mayBlock' | 'budget'>;
  readonly files: ValueFiles;
  readonly clock: Clock;
  /** Returns no heads, so that a salvage lists only the keys whose values are intact. */
  readonly toleratesDamage: boolean;
};

export class ValueResolver {
  readonly #deps: Deps;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Blocks. */
  read(pointer: string): string {
    return this.#timed(() => this.#deps.files.read(placeOf(pointer)));
  }

  /** Blocks. With `headsOnly`, returns only the head if the head can be verified. */
  resolve([key, pointer]: Pair, headsOnly: boolean): Pair {
    const { host, files, toleratesDamage } = this.#deps;
    const place = headsOnly && !toleratesDamage ? placeOf(pointer) : undefined;
    const check = place && host.get(keyOfHeadRecord(place));
    if (place !== undefined && check !== undefined) {
      const head = this.#timed(() => files.read(placeOfHead(place)));
      if (check === checkOfHead(key, head)) return asHead([key, head], place);
    }
    return [key, this.read(pointer)];
  }

  /** Like `resolve`; see `ValueFiles.tryFetch`. */
  async tryFetch([key, pointer]: Pair, headsOnly: boolean): Promise<Pair | undefined> {
    const { host, files, toleratesDamage } = this.#deps;
    const place = placeOf(pointer);
    if (place !== undefined && headsOnly && !toleratesDamage) {
      const [check, head] = await Promise.all([
        host.fetch(keyOfHeadRecord(place)),
        files.tryFetch(placeOfHead(place)),
      ]);
      if (head !== undefined && check === checkOfHead(key, head)) return asHead([key, head], place);
    }
    const value = await files.tryFetch(place);
    return value === undefined ? undefined : [key, value];
  }

  /** See `ValueFiles.readToMove`. */
  async readToMove(place: ValuePlace): Promise<string> {
    const { host, files } = this.#deps;
    const fetched = host.mayBlock() ? undefined : await files.tryFetch(place);
    return fetched ?? this.#timed(() => files.readToMove(place));
  }

  #timed(read: () => string): string {
    const startedAt = this.#deps.clock.monotonic();
    const value = read();
    this.#deps.host.budget.charge(startedAt, value.length);
    return value;
  }
}

function placeOfHead({ file, position }: ValuePlace): ValuePlace {
  return { file, position, length: headBytes };
}

function asHead(pair: Pair, { length }: ValuePlace): Pair {
  return Object.assign(pair, { isHead: true, cutBytes: length - headBytes });
}
