/**
 * Invalid API calls. They run in Deno, which is the reference, and in Node with Kvorum's client, so this file imports
 * only types.
 */
import type { Kv } from '@deno/kv';

/** Bypasses the types, which forbid most of these calls. */
type Untyped = Record<string, (...args: readonly unknown[]) => unknown> & {
  readonly cursor: string;
};

export type Runtime = {
  readonly open: () => Promise<Kv>;
  readonly KvU64: new (value: bigint) => unknown;
};

/** The outcome of one call. */
export type Refusal = {
  readonly mistake: string;
  /** Whether the call threw, rejected, or succeeded (`none`). */
  readonly when: 'sync' | 'async' | 'none';
  /** The error's class, name and message, or else the result. */
  readonly what: string;
};

const detached = (): ArrayBuffer => {
  const buffer = new ArrayBuffer(3);
  structuredClone(buffer, { transfer: [buffer] });
  return buffer;
};
const many = (count: number): readonly number[] => Array.from({ length: count }, (_, at) => at);
const text = (length: number): string => 'a'.repeat(length);

function mistakesOf(kv: Untyped, KvU64: Runtime['KvU64']): Readonly<Record<string, () => unknown>> {
  const call = (name: string, ...args: readonly unknown[]): unknown => kv[name]?.(...args);
  const atomic = (): Untyped => call('atomic') as Untyped;
  const commit = (operation: unknown): unknown => (operation as Untyped)['commit']?.();
  const mutate = (mutation: unknown): unknown => atomic()['mutate']?.(mutation);
  const mutated = (mutation: unknown): unknown => commit(mutate(mutation));
  const checked = (versionstamp: unknown, key: unknown = ['a']): unknown =>
    commit(atomic()['check']?.({ key, versionstamp }));
  const listed = (selector: unknown, options?: unknown): unknown =>
    (call('list', selector, options) as Untyped)['next']?.();
  const watched = async (keys: unknown): Promise<unknown> =>
    await (call('watch', keys) as ReadableStream).getReader().read();
  const set =
    (key: unknown, value: unknown = 1, options?: unknown) =>
    (): unknown =>
      call('set', key, value, options);
  const sets = (keys: readonly unknown[], value: unknown = 1): unknown => {
    const operation = atomic();
    for (const key of keys) operation['set']?.(key, value);
    return commit(operation);
  };
  const stamp = call('commitVersionstamp');
  return {
    'a key that is a string': set('a'),
    'a key that is a number': set(5),
    'a key that is a boolean': set(true),
    'a key that is an object': set({}),
    'a key that is bytes': set(new Uint8Array(2)),
    'a key that is undefined': set(undefined),
    'a key that is null': set(null),
    'an empty key': set([]),
    'null in a key': set([null]),
    'undefined in a key': set([undefined]),
    'an object in a key': set([{}]),
    'a date in a key': set([new Date(0)]),
    'a symbol in a key': set([Symbol('x')]),
    'an ArrayBuffer in a key': set([new ArrayBuffer(2)]),
    'an array in a key': set([[1]]),
    'shared bytes in a key': set([new Uint8Array(new SharedArrayBuffer(3))]),
    'a hole in a key': set(Array.from({ length: 1 })),
    'a key to write of 2049 bytes': set([text(2047)]),
    'a key to delete of 2049 bytes': () => call('delete', [text(2047)]),
    'a key to check of 2049 bytes': () => checked(null, [text(2047)]),
    'a key to read of 2049 bytes': () => call('get', [text(2047)]),
    'keys to read of 2049 bytes': () => call('getMany', [[text(2047)]]),
    'a string as the key of get': () => call('get', 'a'),
    'null in a key to read': () => call('get', [null]),
    'an unknown consistency': () => call('get', ['a'], { consistency: 'x' }),
    'a consistency that is a number': () => call('get', ['a'], { consistency: 5 }),
    'no consistency': () => call('get', ['absent'], { consistency: null }),
    'a string as the keys of getMany': () => call('getMany', 'ab'),
    'a bigint of 256 bytes to write': set([2n ** 2040n]),
    'a bigint of 256 bytes to read': () => call('get', [2n ** 2040n]),
    'a bigint of 256 bytes to check': () => checked(null, [2n ** 2040n]),
    'a bigint of 256 bytes to delete': () => call('delete', [2n ** 2040n]),
    'a bigint of 256 bytes to list': () => listed({ prefix: [2n ** 2040n] }),
    'a bigint of 256 bytes to watch': async () => await watched([[2n ** 2040n]]),
    'a function as value': set(['a'], Math.max),
    'a symbol as value': set(['a'], Symbol('x')),
    'a promise as value': set(['a'], Promise.resolve()),
    'a proxy as value': set(['a'], new Proxy({}, {})),
    'a WeakMap as value': set(['a'], new WeakMap()),
    'a function within a value': set(['a'], { a: { b: Math.max } }),
    'shared memory as value': set(['a'], new SharedArrayBuffer(3)),
    'shared bytes as value': set(['a'], new Uint8Array(new SharedArrayBuffer(3))),
    'shared bytes within a value': set(['a'], { a: new Uint8Array(new SharedArrayBuffer(3)) }),
    'detached memory as value': () => call('set', ['a'], detached()),
    'a value that throws': set(['a'], {
      get x() {
        throw new RangeError('on purpose');
      },
    }),
    'a value of 65 537 bytes': set(['a'], new Uint8Array(65_537)),
    'a string of 65 531 characters': set(['a'], text(65_531)),
    'an expiry of -1': set(['a'], 1, { expireIn: -1 }),
    'an expiry of 1.5': set(['a'], 1, { expireIn: 1.5 }),
    'an expiry of null': set(['a'], 1, { expireIn: null }),
    'an expiry that is a string': set(['a'], 1, { expireIn: '5' }),
    'an expiry that is too late': set(['a'], 1, { expireIn: Number.MAX_SAFE_INTEGER }),
    'an expiry of 8e15': set(['a'], 1, { expireIn: 8e15 }),
    'a commit with an expiry of -1': () => atomic()['set']?.(['a'], 1, { expireIn: -1 }),
    'a mutation with an expiry of null': () =>
      mutated({ type: 'set', key: ['a'], value: 1, expireIn: null }),
    'a mutation with an expiry of -1': () =>
      mutate({ type: 'set', key: ['a'], value: 1, expireIn: -1 }),
    'an unknown mutation': () => mutate({ type: 'foo', key: ['a'], value: 1 }),
    'a mutation without type': () => mutate({ key: ['a'], value: 1 }),
    'no mutation': () => mutate(undefined),
    'a delete with a value': () => mutate({ type: 'delete', key: ['a'], value: 1 }),
    'a delete with the value 0': () => mutated({ type: 'delete', key: ['a'], value: 0 }),
    'a set without value': () => mutate({ type: 'set', key: ['a'] }),
    'a sum without value': () => mutate({ type: 'sum', key: ['a'] }),
    'a min without value': () => mutate({ type: 'min', key: ['a'] }),
    'a set of a function in a commit': () => atomic()['set']?.(['a'], Math.max),
    'a string as key in a commit': () => commit(atomic()['set']?.('a', 1)),
    'a sum of a number': () => atomic()['sum']?.(['a'], 1),
    'a sum of -1n': () => atomic()['sum']?.(['a'], -1n),
    'a sum of 2^64': () => atomic()['sum']?.(['a'], 2n ** 64n),
    'a min of a number': () => atomic()['min']?.(['a'], 1),
    'a sum without an operand': () => atomic()['sum']?.(['a']),
    'a check with a short versionstamp': () => checked('x'),
    'a check with a versionstamp of other letters': () => checked('z'.repeat(20)),
    'a check with an empty versionstamp': () => checked(''),
    'a check with a number as versionstamp': () => checked(5),
    'a check with an object as versionstamp': () => checked({}),
    'a check without versionstamp': () => checked(undefined, ['absent']),
    'no check': () => atomic()['check']?.(undefined),
    'a check of the empty key': () => checked(null, []),
    'a check without key': () => commit(atomic()['check']?.({ versionstamp: null })),
    '101 checks': () =>
      commit(atomic()['check']?.(...many(101).map((at) => ({ key: [at], versionstamp: null })))),
    '1001 mutations': () => sets(many(1001).map((at) => [at])),
    'too many bytes': () =>
      sets(
        many(13).map((at) => [at]),
        new Uint8Array(65_000),
      ),
    'keys that together are too long': () => sets(many(41).map((at) => [text(2030), at])),
    'the longest keys that fit together': () => sets(many(40).map(() => [text(2046)])),
    'a bad check before too many mutations': () => {
      const operation = atomic();
      operation['check']?.({ key: [null], versionstamp: null });
      for (const at of many(1001)) operation['set']?.([at], 1);
      return commit(operation);
    },
    'a bad versionstamp before an empty key': () => {
      const operation = atomic();
      operation['check']?.({ key: ['a'], versionstamp: 'x' });
      operation['set']?.([], 1);
      return commit(operation);
    },
    'an empty key before a large value': () => {
      const operation = atomic();
      operation['set']?.(['a'], new Uint8Array(70_000));
      operation['set']?.([], 1);
      return commit(operation);
    },
    'no commit': () => atomic(),
    'no selector': () => call('list', {}),
    'a start alone': () => call('list', { start: ['a'] }),
    'a prefix with two boundaries': () =>
      call('list', { prefix: ['a'], start: ['a', 1], end: ['a', 2] }),
    'a start that is the prefix': () => listed({ prefix: ['a'], start: ['a'] }),
    'a start outside of the prefix': () => listed({ prefix: ['a'], start: ['b'] }),
    'an end outside of the prefix': () => listed({ prefix: ['a'], end: ['b'] }),
    'an end that is the prefix': () => listed({ prefix: ['a'], end: ['a'] }),
    'a start after the end': () => listed({ start: ['b'], end: ['a'] }),
    'null in a prefix': () => listed({ prefix: [null] }),
    'a prefix of 2048 bytes': () => listed({ prefix: [text(2046)] }),
    'a prefix of 2049 bytes': () => listed({ prefix: [text(2047)] }),
    'a limit of 0': () => call('list', { prefix: [] }, { limit: 0 }),
    'a limit of 1.5': () => call('list', { prefix: [] }, { limit: 1.5 }),
    'a limit that is a string': () => call('list', { prefix: [] }, { limit: '5' }),
    'a limit of null': () => call('list', { prefix: [] }, { limit: null }),
    'a batch of 0': () => call('list', { prefix: [] }, { batchSize: 0 }),
    'a batch of 1001': () => listed({ prefix: [] }, { batchSize: 1001 }),
    'an unknown consistency of a list': () => listed({ prefix: [] }, { consistency: 'x' }),
    'a cursor without padding': () => listed({ prefix: [] }, { cursor: 'Jw' }),
    'a cursor that is a number': () => listed({ prefix: [] }, { cursor: 5 }),
    'a cursor before the first entry': () => (call('list', { prefix: [] }) as Untyped).cursor,
    'the cursor that was given': () =>
      (call('list', { prefix: [] }, { cursor: 'AmIA' }) as Untyped).cursor,
    'a watch of no key': async () => await watched([]),
    'a watch of a string': async () => await watched('ab'),
    'a watch of strings': async () => await watched(['ab']),
    'a watch with null in a key': async () => await watched([[null]]),
    'a message that is a function': () => call('enqueue', Math.max),
    'a message of 65 537 bytes': () => call('enqueue', new Uint8Array(65_536)),
    'a delay of -1': () => call('enqueue', 1, { delay: -1 }),
    'a delay of NaN': () => call('enqueue', 1, { delay: Number.NaN }),
    'a delay of more than 30 days': () => call('enqueue', 1, { delay: 2_592_000_001 }),
    'a delay that is a string': () => call('enqueue', 1, { delay: '5' }),
    'six intervals': () => call('enqueue', 1, { backoffSchedule: [1, 1, 1, 1, 1, 1] }),
    'an interval of -1': () => call('enqueue', 1, { backoffSchedule: [1, -1] }),
    'an interval of NaN': () => call('enqueue', 1, { backoffSchedule: [Number.NaN] }),
    'an interval of more than an hour': () => call('enqueue', 1, { backoffSchedule: [3_600_001] }),
    'a string as intervals': () => call('enqueue', 1, { backoffSchedule: 'a' }),
    'a string as a key if undelivered': () => call('enqueue', 1, { keysIfUndelivered: ['a'] }),
    'null in a key if undelivered': () => call('enqueue', 1, { keysIfUndelivered: [[null]] }),
    'a number as keys if undelivered': () => call('enqueue', 1, { keysIfUndelivered: 5 }),
    'a commit with a delay of -1': () => atomic()['enqueue']?.(1, { delay: -1 }),
    'a KvU64 of a number': () => new KvU64(1 as unknown as bigint),
    'a KvU64 below 0': () => new KvU64(-1n),
    'a KvU64 of 2^64': () => new KvU64(2n ** 64n),
    'a KvU64 as string': () =>
      `${String(new KvU64(5n))} ${Object.prototype.toString.call(new KvU64(5n))}`,
    'a versionstamp as the whole key': set([stamp]),
    'a versionstamp in the middle of a key': set(['a', stamp, 1]),
    'a versionstamp in a key to read': () => call('get', ['a', stamp]),
    'a versionstamp in a key to delete': () => call('delete', ['a', stamp]),
    'a versionstamp in a key to sum': () => commit(atomic()['sum']?.(['a', stamp], 1n)),
    'a sum on a string': async () => {
      await set(['text'], 'x')();
      return await commit(atomic()['sum']?.(['text'], 1n));
    },
    'a sum of a string': () => mutated({ type: 'sum', key: ['text'], value: 'x' }),
    'a sum of bytes': () => mutated({ type: 'sum', key: ['text'], value: new Uint8Array(8) }),
    'a min of a plain number': () => mutated({ type: 'min', key: ['text'], value: 1 }),
  };
}

/** Returns calls to make after `close`. */
function callsAfterClose(kv: Untyped, list: Untyped): Readonly<Record<string, () => unknown>> {
  return {
    'a read after close': () => kv['get']?.(['a']),
    'a set after close': () => kv['set']?.(['a'], 1),
    'a list after close': () => list['next']?.(),
    'a commit after close': () => (kv['atomic']?.() as Untyped | undefined)?.['commit']?.(),
    'a watch after close': () => kv['watch']?.([['a']]),
    'a message after close': () => kv['enqueue']?.(1),
    'listening after close': () => kv['listenQueue']?.(Math.max),
    'a second close': () => kv['close']?.(),
  };
}

/** Makes every call in order and returns the outcomes. */
export async function makeMistakes({ open, KvU64 }: Runtime): Promise<readonly Refusal[]> {
  const refusals: Refusal[] = [];
  const kv = (await open()) as unknown as Untyped;
  const all = Object.entries(mistakesOf(kv, KvU64));
  for (const [mistake, make] of all) refusals.push(await refusalOf(mistake, make));
  const list = kv['list']?.({ prefix: [] }) as Untyped;
  kv['close']?.();
  for (const [mistake, make] of Object.entries(callsAfterClose(kv, list))) {
    refusals.push(await refusalOf(mistake, make));
  }
  return refusals;
}

async function refusalOf(mistake: string, make: () => unknown): Promise<Refusal> {
  let when: Refusal['when'] = 'sync';
  try {
    const result = make();
    when = 'async';
    const value = await result;
    return { mistake, when: 'none', what: describe(value) };
  } catch (error) {
    const { name, message } = error as Error;
    return { mistake, when, what: `${(error as Error).constructor.name} ${name}: ${message}` };
  }
}

/** Serializes a result, masking versionstamps, which differ between databases. */
function describe(value: unknown): string {
  return JSON.stringify({ value }, (name, part: unknown) =>
    name === 'versionstamp' && part !== null ? 'stamp' : part,
  );
}
