/** A history for each anomaly of Adya's list, in the selection of Kleppmann's Hermitage. Row 1 begins as 100, row 2 as 200. */

export type Rows = {
  get(id: number): Promise<number | undefined>;
  /** Returns the ids of the rows whose value is at least `min`, in order. */
  atLeast(min: number): Promise<number[]>;
  set(id: number, value: number): Promise<void>;
  delete(id: number): Promise<void>;
};

/** `pause` ends the transaction's turn. Returning commits. */
export type Body = (rows: Rows, pause: () => Promise<void>) => Promise<unknown>;

/** From the weakest to the strongest. */
export const levels = ['separate writes', 'no checks', 'key checks', 'transaction'] as const;
export type Level = (typeof levels)[number];

export type History = {
  readonly name: string;
  readonly bodies: readonly Body[];
  /** The position of the body that runs in each turn. */
  readonly turns: readonly number[];
  /** This level and the weaker ones have the anomaly. */
  readonly occursWith: Level;
};

export class Abort extends Error {}

type Read = (rows: Rows) => Promise<unknown>;
const row =
  (id: number): Read =>
  (rows) =>
    rows.get(id);
const atLeast =
  (min: number): Read =>
  (rows) =>
    rows.atLeast(min);

/** One read in each turn. */
function reads(...all: Read[]): Body {
  return async (rows, pause) => {
    const seen = [];
    for (const read of all) {
      if (seen.length > 0) await pause();
      seen.push(await read(rows));
    }
    return seen;
  };
}

/** The values of some rows in each turn. */
function writes(...turns: Record<number, number>[]): Body {
  return async (rows, pause) => {
    for (const [turn, values] of turns.entries()) {
      if (turn > 0) await pause();
      for (const [id, value] of Object.entries(values)) await rows.set(Number(id), value);
    }
  };
}

function readsThenWrites(read: Read, id: number, value: number): Body {
  return async (rows, pause) => {
    const seen = await read(rows);
    await pause();
    await rows.set(id, value);
    return seen;
  };
}

function aborts(body: Body): Body {
  return async (rows, pause) => {
    throw new Abort(JSON.stringify(await body(rows, pause)));
  };
}

const bothRows: Read = async (rows) => [await rows.get(1), await rows.get(2)];

export const histories: readonly History[] = [
  {
    name: 'G0, a write cycle',
    bodies: [writes({ 1: 101 }, { 2: 201 }), writes({ 1: 102, 2: 202 })],
    turns: [0, 1, 0],
    occursWith: 'separate writes',
  },
  {
    name: 'G1a, an aborted read',
    bodies: [aborts(writes({ 1: 101 }, { 1: 100 })), reads(row(1))],
    turns: [0, 1, 0],
    occursWith: 'separate writes',
  },
  {
    name: 'G1b, an intermediate read',
    bodies: [writes({ 1: 101 }, { 1: 102 }), reads(row(1))],
    turns: [0, 1, 0],
    occursWith: 'separate writes',
  },
  {
    name: 'G1c, a circular information flow',
    bodies: [1, 2].map((id) => async (rows, pause) => {
      await rows.set(id, 0);
      await pause();
      return await rows.get(3 - id);
    }),
    turns: [0, 1, 0, 1],
    occursWith: 'separate writes',
  },
  {
    name: 'OTV, an observed transaction that vanishes',
    bodies: [writes({ 1: 101, 2: 201 }), writes({ 1: 102 }, { 2: 202 }), reads(bothRows)],
    turns: [0, 1, 2, 1],
    occursWith: 'separate writes',
  },
  {
    name: 'PMP, a phantom in a repeated predicate',
    bodies: [reads(atLeast(300), atLeast(250)), writes({ 3: 300 })],
    turns: [0, 1, 0],
    occursWith: 'key checks',
  },
  {
    name: 'PMP, with a write predicate',
    bodies: [
      async (rows, pause) => {
        const ids = await rows.atLeast(200);
        await pause();
        for (const id of ids) await rows.delete(id);
      },
      writes({ 1: 200, 2: 100 }),
    ],
    turns: [0, 1, 0],
    occursWith: 'no checks',
  },
  {
    name: 'P4, a lost update',
    bodies: [1, 2].map((amount) => async (rows, pause) => {
      const value = await rows.get(1);
      await pause();
      await rows.set(1, Number(value) + amount);
    }),
    turns: [0, 1, 0, 1],
    occursWith: 'no checks',
  },
  {
    name: 'G-single, read skew',
    bodies: [reads(row(1), row(2)), writes({ 1: 150, 2: 150 })],
    turns: [0, 1, 0],
    occursWith: 'no checks',
  },
  {
    name: 'G-single, in an exception',
    bodies: [aborts(reads(row(1), row(2))), writes({ 1: 150, 2: 150 })],
    turns: [0, 1, 0],
    occursWith: 'no checks',
  },
  {
    name: 'G-single, over a predicate',
    bodies: [reads(atLeast(300), row(2)), writes({ 2: 0, 3: 300 })],
    turns: [0, 1, 0],
    // Without an index, the predicate has read row 2 too, so a key check would notice.
    occursWith: 'no checks',
  },
  {
    name: 'G-single, with a write predicate',
    bodies: [
      async (rows, pause) => {
        const seen = await rows.get(1);
        await pause();
        for (const id of await rows.atLeast(200)) await rows.delete(id);
        return seen;
      },
      writes({ 1: 250, 2: 50 }),
    ],
    turns: [0, 1, 0],
    occursWith: 'no checks',
  },
  {
    name: 'G2-item, write skew',
    bodies: [1, 2].map((id) => readsThenWrites(bothRows, id, 0)),
    turns: [0, 1, 0, 1],
    occursWith: 'no checks',
  },
  {
    name: 'G2, write skew over a predicate',
    bodies: [3, 4].map((id) => readsThenWrites(atLeast(300), id, 300)),
    turns: [0, 1, 0, 1],
    occursWith: 'key checks',
  },
  {
    name: 'G2, which only a third, read-only transaction shows',
    bodies: [readsThenWrites(atLeast(0), 4, 400), writes({ 3: 300 }), reads(atLeast(0))],
    turns: [0, 1, 2, 0],
    occursWith: 'key checks',
  },
];
