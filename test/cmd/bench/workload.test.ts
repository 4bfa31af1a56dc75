import { expect, test } from 'vitest';
import {
  encodeBenchKey,
  listEntries,
  startFill,
  startWorkload,
  Template,
  workloadNames,
} from '../../../cmd/bench/workload.ts';
import type { Dialect, Operation, WorkloadName } from '../../../cmd/bench/workload.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { seededRandom } from '../../support/seeded-random.ts';

/** Records the operations that a workload generates. */
class FakeDialect implements Dialect {
  readonly requests: { readonly what: string; readonly keys: readonly number[] }[] = [];
  readonly values: Uint8Array[] = [];

  put(key: number, value: Uint8Array): Operation {
    this.values.push(value);
    return this.#note('put', [key]);
  }

  get(key: number, consistency: string): Operation {
    return this.#note(`get ${consistency}`, [key]);
  }

  list(key: number): Operation {
    return this.#note('list', [key]);
  }

  atomic(keys: readonly [number, number]): Operation {
    return this.#note('atomic', keys);
  }

  setAll(keys: readonly number[], nextValue: () => Uint8Array): Operation {
    this.values.push(nextValue());
    return this.#note('fill', keys);
  }

  #note(what: string, keys: readonly number[]): Operation {
    this.requests.push({ what, keys });
    return { path: '/', message: new Uint8Array(), responseBytesMin: 0, accepts: () => true };
  }
}

const shape = { keys: 250, valueBytes: 32 };

function take(name: WorkloadName, count: number): FakeDialect {
  const dialect = new FakeDialect();
  const next = startWorkload(name, shape, { dialect, random: seededRandom(7) });
  for (let at = 0; at < count; at++) next();
  return dialect;
}

test.each(workloadNames)('%s stays within the key space', (name) => {
  const keys = take(name, 2_000).requests.flatMap((operation) => operation.keys);
  const lastKey = name === 'list' ? shape.keys - listEntries : shape.keys - 1;
  expect(Math.min(...keys)).toBe(0);
  expect(Math.max(...keys)).toBe(lastKey);
});

test('mixed is four gets to one put', () => {
  const requests = take('mixed', 5_000).requests.map(({ what }) => what);
  const gets = requests.filter((what) => what === 'get strong').length;
  expect(gets / requests.length).toBeCloseTo(0.8, 1);
  expect(new Set(requests)).toEqual(new Set(['get strong', 'put']));
});

test('reads use the consistency of their workload', () => {
  expect(take('get', 1).requests[0]?.what).toBe('get strong');
  expect(take('get-eventual', 1).requests[0]?.what).toBe('get eventual');
});

test('values have the configured size and differ', () => {
  const { values } = take('put', 50);
  expect(values.every((value) => value.length === shape.valueBytes)).toBe(true);
  expect(new Set(values.map((value) => Buffer.from(value).toString('hex'))).size).toBe(50);
});

test.each([
  [32, [100, 100, 50]],
  [8_192, [64, 64, 64, 58]],
  [65_536, [...Array.from({ length: 31 }, () => 8), 2]],
])(
  'the fill sets every key once, in batches sized for values of %i bytes',
  (valueBytes, counts) => {
    const dialect = new FakeDialect();
    const next = startFill({ ...shape, valueBytes }, { dialect, random: seededRandom(7) });
    while (next() !== undefined);
    expect(next()).toBeUndefined();
    const requests = dialect.requests.map(({ keys }) => keys);
    expect(requests.map(({ length }) => length)).toEqual(counts);
    expect(requests.flat()).toEqual(Array.from({ length: shape.keys }, (_, key) => key));
  },
);

test.each([0, 1, 42, 99_999_999])('key %i is encoded as in Deno KV', (n) => {
  expect(Buffer.from(encodeBenchKey(n))).toEqual(Buffer.from(encodeKey(['bench', n])));
});

function frame(keys: readonly Uint8Array[], value: Uint8Array): Uint8Array {
  return Buffer.concat([
    Buffer.from('<'),
    ...keys.flatMap((key) => [key, value]),
    Buffer.from('>'),
  ]);
}

test('a template overwrites only its keys and values', () => {
  const template = new Template({ keys: 2, valueBytes: 8 }, frame);
  const value = Buffer.from('12345678');
  template.key(0, 5).key(1, 6).value(value);
  expect(template.message).toEqual(
    Buffer.from(
      frame(
        [5, 6].map((n) => encodeBenchKey(n)),
        value,
      ),
    ),
  );
  expect(() => template.key(2, 7)).toThrow('the template has fewer keys');
});
