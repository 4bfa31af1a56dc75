import { expect, test } from 'vitest';
import { requireSockets } from '../../../client/native/runtime.ts';

test.each(['1.46.3', '2.5.7', '2.7.14'])('Deno %s is told the version needed', (version) => {
  expect(() => requireSockets(version)).toThrow('Deno 2.8 or later');
});

test.each([undefined, '2.8.0', '2.10.1', '3.0.0'])('the version %s is accepted', (version) => {
  expect(() => requireSockets(version)).not.toThrow();
});
