/** Sandboxes, test runners and polyfills replace globals, and pass in objects of another realm. */
import { runInNewContext } from 'node:vm';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { codeOf, reasonOf } from '../../base/errors.ts';
import { openKv } from '../../client/index.ts';
import { deserializeV8 } from '../../client/native/v8-reader.ts';
import { serializeV8 } from '../../client/native/v8-writer.ts';
import { codec } from '../../client/web/runtime.ts';

const foreign = (source: string, globals = {}) => runInNewContext(source, globals) as never;

afterEach(() => void vi.unstubAllGlobals());

describe.each([
  ['web', codec],
  ['native', { serialize: serializeV8, deserialize: deserializeV8 }],
])('the %s codec', (_, { serialize, deserialize }) => {
  test('reads boxed values where Object is a proxy', () => {
    const values = [true, 1.5, 'a', 2n];
    const bytes = serialize(values.map((value): unknown => Object(value)));
    vi.stubGlobal('Object', new Proxy(Object, {}));
    expect((deserialize(bytes) as object[]).map((boxed) => boxed.valueOf())).toEqual(values);
  });

  test('writes a real date where Date is a subclass', () => {
    const date = new Date(5);
    vi.stubGlobal('Date', class FakeDate extends Date {});
    expect(Number(deserialize(serialize(date)))).toBe(5);
  });

  test.each(['Promise.resolve(1)', 'new WeakMap()', 'new Map([[1, url]])', 'new Set([url])'])(
    'refuses %s of another realm',
    (source) => {
      const value = foreign(source, { url: new URL('http://127.0.0.1/') });
      expect(() => serialize(value)).toThrow(TypeError);
    },
  );

  test.each(['new Map([[1, bytes]])', 'new Set([bytes])'])(
    'leaves out the pool of a Buffer in %s of another realm',
    (source) => {
      expect(serialize(foreign(source, { bytes: Buffer.from('a') })).length).toBeLessThan(30);
    },
  );

  test('writes the cause of a foreign error last, where Deno reads it', () => {
    const bytes = Buffer.from(serialize(foreign('new Error("a", { cause: "its cause" })')));
    expect(bytes.indexOf('its cause')).toBeGreaterThan(bytes.indexOf('    at '));
  });
});

test('bytes of another realm are a value and a blob, unless they are shared', async () => {
  await using kv = await openKv(':memory:');
  const bytes: Uint8Array = foreign('new Uint8Array(100_000).fill(7).subarray(0, 2)');
  await kv.set(['value'], bytes);
  await kv.setBlob(['small'], bytes);
  await kv.setBlob(['streamed'], foreign('(async function* () { yield bytes; })()', { bytes }));
  const entries = [kv.get(['value']), kv.getBlob(['small']), kv.getBlob(['streamed'])];
  for (const { value } of await Promise.all(entries)) expect(value).toEqual(Uint8Array.of(7, 7));
  await expect(kv.get([foreign('new Uint8Array(new SharedArrayBuffer(1))')])).rejects.toThrow(
    TypeError,
  );
});

test('a date of another realm is an expiry', async () => {
  await using kv = await openKv(':memory:');
  await kv.set(['a'], 1);
  expect(await kv.setExpiry(['a'], { expireAt: foreign('new Date(4e12)') })).toMatchObject({
    ok: true,
  });
});

test('an error of another realm keeps its message, its code and its identity', async () => {
  const error: Error = foreign('Object.assign(new Error("gone"), { code: "ENOENT" })');
  expect([reasonOf(error), codeOf(error)]).toEqual(['gone', 'ENOENT']);
  await using kv = await openKv(':memory:');
  await expect(kv.get(['a'], { signal: AbortSignal.abort(error) })).rejects.toBe(error);
});

test.each([
  ['Promise', class extends Promise<unknown> {}],
  ['Uint8Array', foreign('Uint8Array')],
])('an embedded database works where %s is replaced', async (name, replacement) => {
  await using kv = await openKv(':memory:');
  vi.stubGlobal(name, replacement);
  const { versionstamp } = await kv.set(['a'], 1);
  expect(await kv.get(['a'])).toMatchObject({ value: 1, versionstamp });
  await kv.enqueue(7, { topic: 'orders' });
  expect(await kv.queue('orders').peek()).toMatchObject([{ value: 7 }]);
});
