/** The client oracle on the responses of a holder, whose versionstamp may be below the commit index. */
import { expect, test } from 'vitest';
import { asLogIndex, asTerm, asWallMs } from '../../../../base/brand.ts';
import { ClientOracle } from '../../../../verify/sim/oracle/client-oracle.ts';
import { textOf, versionstampAt } from '../../../../verify/sim/oracle/model/model-key.ts';
import { bytesOf } from '../../../../verify/sim/workload/client.ts';
import { Findings } from '../../../../verify/sim/world/findings.ts';
import { encodeCommand } from '../../../../storage/index.ts';
import { encodeKey } from '../../../../api/model/index.ts';

const keyOf = (name: string): string => textOf(encodeKey([name]));

/** Entry n sets the nth of `keys` to n. The read finds the value of entry 1 under `a`. */
function makeOracle(keys: readonly string[]) {
  const findings = new Findings(() => 0);
  const oracle = new ClientOracle(
    findings,
    () => 0,
    () => keys.length,
  );
  const apply = (index: number): void => {
    const value = { encoding: 'bytes', bytes: bytesOf(`${index}`) } as const;
    const mutations = [{ kind: 'set', key: bytesOf(keyOf(keys[index - 1] ?? '')), value } as const];
    const command = encodeCommand({ kind: 'atomic', database: 0, checks: [], mutations });
    oracle.onApplied(
      'n1',
      {
        kind: 'normal',
        index: asLogIndex(index),
        term: asTerm(1),
        stampedAt: asWallMs(0),
        crc: 0,
        command,
      },
      { result: { kind: 'committed', versionstamp: versionstampAt(index) } },
    );
  };
  const read = (readAt: number): void => {
    const operation = { kind: 'get', keys: [keyOf('a')], consistency: 'strong' } as const;
    oracle.check(
      { client: 1, node: 2, operation, invokedAt: 0, floor: oracle.floorOf(operation) },
      { kind: 'read', entries: [{ key: keyOf('a'), value: '1', index: 1 }], readAt },
    );
  };
  return { oracle, apply, read, findings };
}

test.each([
  ['b', undefined],
  ['a', 'I-14'],
])('a read below a committed write to %s that no node has applied yet: %s', (key, rule) => {
  const { apply, read, findings } = makeOracle(['a', key]);
  apply(1);
  read(1);
  expect(findings.first).toBeUndefined();
  apply(2);
  expect(findings.first?.rule).toBe(rule);
});

test('a current value with the versionstamp of a state that lacks it is a violation', () => {
  const { apply, read, findings } = makeOracle(['a']);
  apply(1);
  read(0);
  expect(findings.first?.message).toContain('that state does not match');
});

test.each([
  ['a revoked token', undefined, 'G-7'],
  ['the drop of its database', 0, 'G-7'],
  ['the drop of another database', 1, undefined],
])('a read from before %s', (_, database, rule) => {
  const { oracle, apply, read, findings } = makeOracle(['a', 'b']);
  apply(1);
  apply(2);
  oracle.access.onLost(2, database);
  read(2);
  expect(findings.first).toBeUndefined();
  read(1);
  expect(findings.first?.rule).toBe(rule);
});
