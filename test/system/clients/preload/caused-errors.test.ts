import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { serializeV8 } from '../../../../client/native/v8-writer.ts';
import { denoPath } from '../client-process.ts';

const program = `
const { deserialize } = await import('node:v8');
const { failure } = deserialize(Uint8Array.fromHex(Deno.args[0]));
const chain = [failure, failure.cause].map(({ name, message, stack }) => ({ name, message, stack }));
console.log(JSON.stringify([chain, [...failure.cause.cause.salt]]));`;

test('Deno reads errors with causes that the client wrote on Node.js', () => {
  const cause = new RangeError('5 €', { cause: { salt: Buffer.of(1, 2) } });
  const failure = Object.freeze(new TypeError('outer', { cause }));
  const hex = Buffer.from(serializeV8({ failure })).toString('hex');
  const output = execFileSync(denoPath, ['run', '--no-config', '-', hex], { input: program });
  const chain = [failure, cause].map(({ name, message, stack }) => ({ name, message, stack }));
  expect(JSON.parse(String(output))).toEqual([chain, [1, 2]]);
});
