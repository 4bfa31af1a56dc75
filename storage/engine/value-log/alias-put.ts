import type { ValuePut } from './value-head.ts';

/**
 * Puts the raw value of another put under a second key, its alias. If it directly follows `original` in a batch, the
 * value log stores the bytes once for both keys; any other engine stores a copy. `original` need not be written.
 */
export class AliasPut {
  readonly kind = 'put';
  readonly isRaw = true;
  readonly key: string;
  readonly original: ValuePut;

  constructor(key: string, original: ValuePut) {
    this.key = key;
    this.original = original;
  }

  get value(): string {
    return this.original.value;
  }
}
