/** Mutants of a move between groups. */
import type { SimMutant } from './apply-mutant.ts';

const steps = 'storage/kv/groups/move-steps';

export const groupMutants: readonly SimMutant[] = [
  {
    rule: 'Z-1: a group applies a write after its seal',
    file: 'storage/kv/groups/ownership',
    find: `directory.serves(command.database ?? 0)`,
    replace: `directory.residenceOf(command.database ?? 0).group === directory.ownNumber || directory.serves(command.database ?? 0)`,
    groups: true,
    seedsMax: 100,
    knownSeed: 1,
  },
  {
    rule: 'Z-5: the source unseals on a timeout',
    file: 'service/groups/mover',
    find: `held.state === 'sealed' ? await asked :`,
    replace: `held.state === 'sealed' ? await asked.catch(() => ({ outcome: 'done' })) :`,
    groups: true,
    seedsMax: 1000,
    knownSeed: 1,
  },
  {
    rule: 'Z-5: the target confirms an abort after it has activated',
    file: steps,
    find: `ended('exists')`,
    replace: `ended('done')`,
    groups: true,
    seedsMax: 100,
    knownSeed: 1,
  },
  {
    rule: 'Z-6: the database gets no offset',
    file: steps,
    find: `Math.max(0, lastIndex + 1 - since)`,
    replace: `0`,
    groups: true,
    seedsMax: 100,
    knownSeed: 1,
  },
  {
    rule: 'Z-7: the target activates before the time of the seal',
    file: steps,
    find: `this.#at.now < sealedMs`,
    replace: `false`,
    also: { file: 'service/groups/receiver', find: `earlyMs > 0`, replace: `false` },
    groups: true,
    seedsMax: 100,
    knownSeed: 1,
  },
  {
    rule: 'Z-8: idempotency keys stay behind',
    file: 'storage/kv/groups/database-records',
    find: `idempotencyPrefix + textOfWord(database),`,
    replace: ``,
    groups: true,
    seedsMax: 100,
    knownSeed: 1,
  },
  {
    rule: 'Z-10: a seal touches no read',
    file: 'storage/kv/commands/groups',
    find: `wholeDatabase(step.database)`,
    replace: `nothing`,
    groups: true,
    seedsMax: 400,
    knownSeed: 1,
  },
];
