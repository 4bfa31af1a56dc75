/**
 * Bounds the time that one value may take on a server. Strings, numbers, dates, arrays and plain objects are free,
 * because their size bounds their cost. A unit is about 5 µs at worst.
 */
import { isA } from '../../base/realms.ts';
import { regExpCost } from './format.ts';
import { check } from './unreadable.ts';

const unitsMax = 4096;

export class Budget {
  #units = 0;

  /** Throws when the budget is exceeded, as every method does. */
  spend(units: number): void {
    this.#units += units;
    check(
      this.#units <= unitsMax,
      'it has too many maps, sets, buffers or errors, or a set, bigint or regular expression that is too large',
    );
  }

  /** Called after each part of the value, and for each reference to it. */
  onPart(part: unknown): void {
    // Decimal digits take more than linear time.
    if (typeof part === 'bigint') this.spend(8 * (part.toString(16).length >> 7));
    if (typeof part !== 'object' || part === null || Array.isArray(part) || part instanceof Date)
      return;
    if (Object.getPrototypeOf(part) === Object.prototype) return;
    this.spend(part instanceof Error ? 4 : 1);
    if (isA(part, 'BigInt')) this.onPart(part.valueOf());
  }

  /** Called for a member of a set or a key of a map. V8 hashes numbers without a seed, so they can all collide. */
  onMember(member: unknown): void {
    if (typeof member === 'number') this.spend(1);
    else if (typeof member === 'bigint') this.spend(4);
  }

  /** Called before it is compiled, which takes quadratic time for nested groups. */
  onRegExp(source: string, flags: string): void {
    this.spend(source.length);
    this.spend(64 * regExpCost(source, flags));
  }
}
