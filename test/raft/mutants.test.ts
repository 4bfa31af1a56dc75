/** Every mutant of the core still applies to the sources. `mutants.slow.test.ts` runs them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { mutate, scriptMutants, walkMutants } from '../support/raft/mutants.ts';
import {
  membershipScriptMutants,
  membershipWalkMutants,
} from '../support/raft/mutants-of-membership.ts';
import {
  readLeaseScriptMutants,
  readLeaseWalkMutants,
} from '../support/raft/mutants-of-read-leases.ts';

const core = join(import.meta.dirname, '../../raft/core');

it.each([
  ...walkMutants,
  ...membershipWalkMutants,
  ...scriptMutants,
  ...membershipScriptMutants,
  ...readLeaseWalkMutants,
  ...readLeaseScriptMutants,
])('$rule: applies to the source', (mutant) => {
  const text = readFileSync(join(core, mutant.file), 'utf8');
  expect(mutate(mutant, text)).not.toBe(text);
});

describe('applying a mutant', () => {
  const mutant = { rule: 'a rule', file: 'core.ts', find: 'one', replace: 'two' };

  it.each([
    ['is missing', 'nothing'],
    ['occurs twice', 'one one'],
  ])('throws when the text to replace %s', (_, text) => {
    expect(() => mutate(mutant, text)).toThrow('matches in core.ts');
  });

  it('changes only the matched text', () => {
    expect(mutate(mutant, 'a one b')).toBe('a two b');
  });
});
