import { expect, test } from 'vitest';
import { encodeKey, type Mutation } from '../../../../api/model/index.ts';
import { asLogIndex, asTerm } from '../../../../base/brand.ts';
import { MemoryEngine } from '../../../../storage/engine/memory-engine.ts';
import { isBulkOfSets } from '../../../../storage/kv/load/bulk-sets.ts';
import type { AtomicCommand, Command } from '../../../../storage/kv/model/command.ts';
import { seededRandom } from '../../../../verify/sim/seeded-random.ts';
import { immediateClock } from '../../../support/immediate-clock.ts';
import { atomic, entryOf, openMachine } from '../../../support/storage/kv-fixture.ts';

/** Commits of many sets, between expiring sets and deleted ranges on the same keys. */
function drawCommits(seed: number, hasRanges: boolean): readonly AtomicCommand[] {
  const random = seededRandom(seed);
  const below = (limit: number) => Math.floor(random.next() * limit);
  const set = (key: number) => {
    const bytes = new Uint8Array([0, 1, 101, 300, 2047, 2048, 9000][below(7)] ?? 0).fill(
      below(256),
    );
    return { kind: 'set', key: encodeKey([key]), value: { bytes, encoding: 'bytes' } } as const;
  };
  return Array.from({ length: 120 }, (_, at) => {
    const first = below(60);
    const key = encodeKey([first]);
    if (at % 2 === 0) {
      const mutations = Array.from({ length: 20 }, (__, n) => set((first + 7 * n) % 60));
      return atomic({
        checks: below(3) === 0 ? [{ key, versionstamp: undefined }] : [],
        mutations,
      });
    }
    const other: Mutation =
      hasRanges && below(3) === 0
        ? { kind: 'deleteRange', key, end: encodeKey([first + 20]) }
        : { ...set(first), expiry: { kind: 'in', ms: 1 + below(9) } };
    return atomic({ mutations: [other] });
  });
}

async function applyAll(version: number, commits: readonly Command[]) {
  const machine = await openMachine(new MemoryEngine(), immediateClock);
  const commands = [{ kind: 'raiseClusterVersion', term: asTerm(1), version } as const, ...commits];
  const results = machine.apply(commands.map((command, at) => entryOf(at + 1, command)));
  const entries = Array.from({ length: 60 }, (_, key) => machine.get(0, encodeKey([key])));
  return { results, entries, hash: machine.hashAt(asLogIndex(commands.length)) };
}

/** Changes no effect, but needs the general path. */
function withRepeatedSet(commit: AtomicCommand): AtomicCommand {
  return { ...commit, mutations: [...commit.mutations, ...commit.mutations.slice(1, 2)] };
}

test.each([1, 2, 3])('has the effects of the general path in version %i', async (version) => {
  const commits = drawCommits(version, version > 1);
  const general = commits.map(withRepeatedSet);
  expect([commits, general].map((each) => each.filter(isBulkOfSets).length)).toEqual([60, 0]);
  const fast = await applyAll(version, commits);
  expect(fast.hash).toHaveLength(16);
  expect(fast.results.map(({ result }) => result?.kind)).toContain('conflict');
  // From version 3 the hash has the count of mutations, which the repeated set raises.
  const hash = version < 3 ? {} : { hash: fast.hash };
  expect(fast).toEqual({ ...(await applyAll(version, general)), ...hash });
});

test('any other mutation needs the general path', () => {
  const commits = drawCommits(1, true);
  const key = encodeKey(['other']);
  const others = commits.flatMap(({ mutations }) => (mutations.length === 1 ? mutations : []));
  for (const other of others) {
    const mutations = [...(commits[0]?.mutations ?? []), { ...other, key }];
    expect(isBulkOfSets(atomic({ mutations }))).toBe(false);
  }
});
