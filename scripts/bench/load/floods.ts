/** What one database does to take as much of a cluster as it can. */
import { setMaxListeners } from 'node:events';

import type { Kv } from '../../../client/index.ts';
import { valueBytes } from './workloads.ts';

export const floodedKeys = 10_000;
export const floodValue = new Uint8Array(valueBytes).fill(7);

type Flood = {
  readonly unit: string;
  readonly callers: number;
  /** The neighbor is almost idle, like staging beside production. */
  readonly hasIdleNeighbor?: true;
  /** Opens streams, which add what they receive with `count`. */
  readonly open?: (kv: Kv, count: () => void) => void;
  /** Returns how many units it did. */
  readonly call: (kv: Kv, turn: number) => Promise<number>;
};

const keyOf = (turn: number): [string, number] => ['flood', turn % floodedKeys];

export const floods = {
  sets: {
    unit: 'sets',
    callers: 512,
    call: async (kv, turn) => await kv.set(keyOf(turn), floodValue).then(() => 1),
  },
  commits: {
    unit: 'mutations',
    callers: 16,
    call: async (kv, turn) => {
      const commit = kv.atomic();
      for (let at = 0; at < 500; at += 1) commit.set(keyOf(500 * turn + at), floodValue);
      await commit.commit();
      return 500;
    },
  },
  lists: {
    unit: 'entries',
    callers: 64,
    call: async (kv, turn) => {
      const range = {
        start: keyOf((37 * turn) % (floodedKeys - 500)),
        end: keyOf(floodedKeys - 1),
      };
      let count = 0;
      for await (const _ of kv.list(range, { limit: 500, batchSize: 500 })) count += 1;
      return count;
    },
  },
  watches: {
    unit: 'states',
    callers: 8,
    open: (kv, count) => {
      setMaxListeners(0);
      const follow = async (number: number): Promise<void> => {
        for await (const _ of kv.watch([keyOf(number % 8), keyOf(8 + number)])) count();
      };
      for (let number = 0; number < 1000; number += 1) void follow(number);
    },
    call: async (kv, turn) => await kv.set(keyOf(turn % 8), floodValue).then(() => 0),
  },
  counters: {
    unit: 'commits',
    callers: 64,
    hasIdleNeighbor: true,
    call: async (kv, turn) => {
      await kv.atomic().set(keyOf(turn), floodValue).sum(['count'], 1n).commit();
      return 1;
    },
  },
  consumers: {
    unit: 'messages',
    callers: 64,
    open: (kv, count) => {
      for (let number = 0; number < 64; number += 1) void kv.listenQueue(count);
    },
    call: async (kv) => await kv.enqueue(floodValue).then(() => 0),
  },
} as const satisfies Record<string, Flood>;

export function floodNamed(name: string): Flood {
  const flood = new Map<string, Flood>(Object.entries(floods)).get(name);
  if (flood !== undefined) return flood;
  throw new Error(`there is no flood "${name}"; choose from ${Object.keys(floods).join(', ')}`);
}
