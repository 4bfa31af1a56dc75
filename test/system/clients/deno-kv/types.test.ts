/** The declarations of `kvorum/deno-kv` are those that the installed Deno prints. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { denoPath, root } from '../client-process.ts';

/** Assignment alone would let a method accept less than Deno's does, or have further options. */
const helpers = `
type Both<A, B> = [A, B] extends [B, A] ? true : false;
type Shape<T> = T extends (...args: infer P) => infer R
  ? [P, { [I in keyof P]-?: keyof NonNullable<P[I]> }, R]
  : [T];
type Members<A, B> = { [K in keyof A & keyof B]-?: Both<Shape<A[K]>, Shape<B[K]>> }[keyof A & keyof B];
type Same<A, B> = false extends Both<A, B> | Both<keyof A, keyof B> | Members<A, B> ? false : true;
type IsAny<T> = 0 extends 1 & T ? true : false;
declare function same<A, B>(isSame: IsAny<A> | IsAny<B> extends false ? Same<A, B> : never): void;`;

test("a program for Deno's types compiles with the module's, and the reverse", () => {
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-types-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const declared = String(execFileSync(denoPath, ['types'], { maxBuffer: 2 ** 24 }));
  const types = [
    ...declared.matchAll(/export (?:class|interface|type) ((?:Kv|Atomic|Cron)\w*)(<T>)?/g),
  ].map(([, name, generic]) => `${name}${generic === undefined ? '' : '<Date>'}`);
  expect(types).toEqual(expect.arrayContaining(['Kv', 'KvEntry<Date>', 'CronSchedule']));

  const checks = [
    ...types.map((type) => `same<own.${type}, Deno.${type}>(true);`),
    'same<typeof own.cron, typeof Deno.cron>(true);',
    'same<ConstructorParameters<typeof own.KvU64>, ConstructorParameters<typeof Deno.KvU64>>(true);',
    // Programs use these only with `instanceof`.
    '[own.Kv, own.AtomicOperation, own.KvListIterator] satisfies Function[];',
    // The module's function also takes options.
    'own.openKv satisfies typeof Deno.openKv;',
    'same<ReturnType<typeof own.openKv>, Promise<Deno.Kv>>(true);',
    // The comparison notices a further member, a narrower parameter and a further option.
    'same<own.Kv, Deno.Kv & { count?: number }>(false);',
    'same<{ sum(n: 1n): void }, { sum(n: bigint): void }>(false);',
    'same<{ get(o?: { a?: 1 }): void }, { get(o?: { a?: 1; b?: 1 }): void }>(false);',
  ];
  const from = JSON.stringify(join(root, 'dist/client/deno-kv.js'));
  const compilerOptions = {
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    module: 'nodenext',
    lib: ['esnext'],
    types: [],
  };
  const files = {
    // The references name parts of this same text.
    'deno.d.ts': declared.replaceAll(/^\/\/\/ <reference.*/gm, ''),
    'main.mts': [`import * as own from ${from};`, helpers, ...checks].join('\n'),
    'tsconfig.json': JSON.stringify({ compilerOptions }),
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const tsc = join(root, 'node_modules/.bin/tsc');
  const { status, stdout } = spawnSync(tsc, ['--pretty'], { cwd: folder, encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
});
