/**
 * Reads what is staged of a snapshot back from its engine and adds it up, so that it can be compared with what the sender says (rule S-6).
 * That goes on in steps beside the receiving: all at the end would take the longer the larger the state is, and the sender would give up.
 * How far it has come is not kept over a crash, in which the engine may lose a block of its log: then it begins anew.
 */
import type { Engine } from '../engine/engine.ts';
import type { KeyText } from './keyspace.ts';
import { isReplicatedKey, keysEnd } from './keyspace.ts';
import { addToTotals, encodeRecords, noTotals } from './snapshot-format.ts';
import type { SnapshotTotals } from './snapshot-format.ts';

/** Records that are read in one turn. */
const recordsPerTurn = 1000;

/** Calls must not overlap. They reject with what the engine throws. */
export class SnapshotReadBack {
  readonly #engine: Engine;
  /** Of the records before `#start`. */
  #totals = noTotals;
  #start: KeyText = '';

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Reads about `bytes` of further records, and none behind `lastKey`. No record up to that key may be written from now on. */
  async advance(lastKey: KeyText, bytes: number): Promise<void> {
    const end = `${lastKey}\0`;
    if (this.#start < end) await this.#read(end, bytes);
  }

  /** Reads the rest, and tells what all amounts to. */
  async finish(): Promise<SnapshotTotals> {
    await this.#read(keysEnd, Number.POSITIVE_INFINITY);
    return this.#totals;
  }

  async #read(end: KeyText, bytes: number): Promise<void> {
    const snapshot = this.#engine.snapshot();
    const iterator = snapshot.iterate({ start: this.#start, end, reverse: false });
    try {
      for (let left = bytes; left > 0;) {
        const pairs = await iterator.next(recordsPerTurn);
        const last = pairs.at(-1);
        if (last === undefined) return;
        const records = pairs.filter(([key]) => isReplicatedKey(key));
        const read = { count: records.length, bytes: encodeRecords(records) };
        this.#totals = addToTotals(this.#totals, read);
        left -= read.bytes.length;
        this.#start = `${last[0]}\0`;
      }
    } finally {
      await iterator.close();
      snapshot.close();
    }
  }
}
