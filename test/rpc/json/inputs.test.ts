import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { InvalidRequestError } from '../../../api/index.ts';
import { membersOf } from '../../../rpc/json/body.ts';
import * as input from '../../../rpc/json/inputs.ts';

const shape = input.object({
  a: input.list(input.object({ b: input.text })),
  c: input.list(input.flag),
});
const samples = fc.record({
  a: fc.array(fc.record({ b: fc.string() }), { maxLength: 2 }),
  c: fc.array(fc.boolean(), { maxLength: 2 }),
});

function read(json: string): unknown {
  const steps = shape.fromJson(json, 'body');
  try {
    for (;;) {
      const { done, value } = steps.next();
      if (done === true) return value;
    }
  } catch (error) {
    if (error instanceof InvalidRequestError) return undefined;
    throw error;
  }
}

test('an array splits into the texts of its items', async () => {
  await fc.assert(
    fc.property(fc.array(fc.json()), fc.constantFrom(',', ' ,\r\n\t'), (items, comma) => {
      expect([...membersOf(`[ ${items.join(comma)} ]`, 'body')]).toEqual(items);
    }),
    { seed: 1 },
  );
});

test('a body with a typo is refused, or read as JSON.parse reads it', async () => {
  const typos = fc.constantFrom('', ',', '"', '\\', '[', ']', '{', '}', ':', ' ');
  await fc.assert(
    fc.property(samples, fc.nat(), fc.nat(1), typos, (sample, position, removed, typo) => {
      const json = JSON.stringify(sample);
      expect(read(json)).toEqual(sample);
      const at = position % json.length;
      const changed = json.slice(0, at) + typo + json.slice(at + removed);
      const found = read(changed);
      expect(found).toEqual(found && JSON.parse(changed));
    }),
    { seed: 1, numRuns: 2000 },
  );
});
