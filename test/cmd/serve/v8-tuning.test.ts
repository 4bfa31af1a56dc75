import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { pinGlobals, tuneV8 } from '../../../cmd/serve/v8-tuning.ts';

function flagsFor(version: string): readonly string[] {
  const flags: string[] = [];
  tuneV8(version, (flag) => flags.push(flag));
  return flags;
}

test('a flag is set only on V8 versions known to have it', () => {
  const noReducer = '--memory-reducer-gc-count=0';
  expect(flagsFor('11.3.244.8-node.33')).toHaveLength(4);
  expect(flagsFor('13.6.233.10-node.28')).toEqual(['--heap-growing-percent=200', noReducer]);
  expect(flagsFor('14.6.202.33-node.19')).toEqual(['--heap-growing-percent=200', noReducer]);
  expect(flagsFor('15.0.1')).toEqual([]);
});

test('the running V8 accepts its flags', () => {
  const ran = spawnSync(process.execPath, [...flagsFor(process.versions.v8), '--eval', '']);
  expect([ran.status, ran.stderr.toString()]).toEqual([0, '']);
});

test('globals behind getters become plain properties with the same values', () => {
  const scope = {
    get Buffer() {
      return Buffer;
    },
    get process() {
      return process;
    },
  };
  pinGlobals(scope);
  const found = Object.getOwnPropertyDescriptors(scope);
  expect(found.Buffer.value).toBe(Buffer);
  expect(found.process.value).toBe(process);
});
