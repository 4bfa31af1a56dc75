import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { compileEarly } from '../../cmd/early-compilation.ts';

function flagsFor(version: string): readonly string[] {
  const flags: string[] = [];
  compileEarly(version, (flag) => flags.push(flag));
  return flags;
}

test('only the V8 that has the flag is given it', () => {
  expect(flagsFor('11.3.244.8-node.33')).toHaveLength(1);
  expect(flagsFor('12.4.254.21-node.33')).toEqual([]);
});

test('the V8 that runs this knows what it is given', () => {
  const ran = spawnSync(process.execPath, [...flagsFor(process.versions.v8), '--eval', '']);
  expect([ran.status, ran.stderr.toString()]).toEqual([0, '']);
});
