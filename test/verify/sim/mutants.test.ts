/** Every mutant of the simulator still applies to the sources. `mutants.long.test.ts` runs some of them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { simMutants } from '../../support/sim/mutants.ts';

const root = join(import.meta.dirname, '../../..');

it.each(simMutants)('$rule: matches the source exactly once', (mutant) => {
  for (const { file, find } of mutant.also ? [mutant, mutant.also] : [mutant]) {
    expect(readFileSync(join(root, `${file}.ts`), 'utf8').split(find)).toHaveLength(2);
    // The compiler moves the body of a one-line `if` to its own line, so such a text would not match the build.
    expect(find).not.toMatch(/\) (return|throw|continue|break)\b/);
  }
});
