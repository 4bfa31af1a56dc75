import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { deserializeOrThrow, PortableValues, serialize } from '../../../api/values/index.ts';
import { decodeJsonMessage, encodeJsonValue } from '../../../rpc/codec/json-codec.ts';
import { acceptedMutants, modestValues } from '../../api/values/mutated.ts';
import { observe, values } from '../../api/values/samples.ts';
import { denoPath } from './client-process.ts';

/** Runs `program` with the serializer of Deno's KV as `read` and `write`, and deserializes what it writes. */
function runInDeno(
  program: string,
  read: (bytes: Uint8Array) => unknown = deserializeOrThrow,
): unknown[] {
  const input = `
    const { core } = Deno[Deno.internal];
    const read = (hex) => core.deserialize(Uint8Array.fromHex(hex), { forStorage: true });
    const write = (value) => console.log(core.serialize(value, { forStorage: true }).toHex());
    ${program}`;
  const output = execFileSync(denoPath, ['run', '--no-config', '--ext=js', '-'], {
    input,
    maxBuffer: 2 ** 24,
  });
  return String(output)
    .trim()
    .split('\n')
    .map((hex) => read(Buffer.from(hex, 'hex')));
}

test('any value is the same after Deno has read and written it', async () => {
  const samples = await fc.sample(values, { seed: 3, numRuns: 300 });
  const lines = samples.map(
    (value) => `write(read('${Buffer.from(serialize(value)).toString('hex')}'));`,
  );
  expect(runInDeno(lines.join('\n')).map((value) => observe(value))).toEqual(
    samples.map((value) => observe(value)),
  );
});

test('Deno reads what is written as JSON', async () => {
  const texts = (await fc.sample(values, { seed: 4, numRuns: 100 })).map((value) =>
    encodeJsonValue({ encoding: 'v8', bytes: serialize(value) }),
  );
  const stored = [...texts, String.raw`{"__proto__":{"\ud800":1e300}}`].map((text) =>
    decodeJsonMessage(text),
  );
  const lines = stored.map((bytes) => `write(read('${Buffer.from(bytes).toString('hex')}'));`);
  expect(runInDeno(lines.join('\n')).map((value) => observe(value))).toEqual(
    stored.map((bytes) => observe(deserializeOrThrow(bytes))),
  );
});

test('a user may store what Deno writes, unchanged', async () => {
  const lines = (await fc.sample(modestValues, { seed: 5, numRuns: 200 })).map(
    (value) => `write(read('${Buffer.from(serialize(value)).toString('hex')}'));`,
  );
  lines.push(
    `write([new DOMException('late'), new AggregateError([], 'all', { cause: 1 }), [1, , 2.5], new Date(NaN)]);`,
  );
  const kept = runInDeno(
    lines.join('\n'),
    (bytes) => new PortableValues().require(bytes) === bytes,
  );
  expect(kept).toEqual(lines.map(() => true));
});

test('Deno reads whatever a user may store', async () => {
  const deepest = ['[', '{"a":'].map((open, at) =>
    serialize(JSON.parse(`${open.repeat(512)}1${']}'.charAt(at).repeat(512)}`)),
  );
  const stored = [...(await acceptedMutants(2, 300)), ...deepest].map((bytes) =>
    Buffer.from(bytes).toString('hex'),
  );
  const failed = runInDeno(
    `for (const hex of ${JSON.stringify([...stored, '7b7d'])}) try { read(hex); } catch { write(hex); }`,
  );
  expect(failed).toEqual(['7b7d']);
});

test("references to Deno's host object and past it are read", () => {
  const [value] = runInDeno(
    `const pair = [new DOMException('late', 'TimeoutError'), {}]; write([...pair, ...pair]);`,
  );
  const [error, object, sameError, sameObject] = value as unknown[];
  expect(String(error)).toBe('TimeoutError: late');
  expect(sameError).toBe(error);
  expect(sameObject).toBe(object);
});
