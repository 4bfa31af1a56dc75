/** Deno and Bun have writers of their own. test/client/native/own-contents.test.ts has the same cases for Node.js. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { bunEnv, findBun } from '../../support/runtimes.ts';
import { denoPath, root } from './client-process.ts';

const program = `
  const { Buffer } = await import('node:buffer');
  const load = (path) => import(${JSON.stringify(root)} + '/' + path);
  const { viewTypes } = await load('api/values/index.ts');
  const { nativeRuntime: { codec } } = await load('client/native/runtime.ts');
  const { lossyValues, places, viewsAmidSecrets } = await load('test/support/awkward-contents.ts');
  const outcomesOf = (items) => [...new Set(items.flatMap((item) => places.map((place) => {
    try {
      const stored = Buffer.from(codec.serialize(place(item)));
      return stored.includes('secret') ? 'other bytes' : stored.includes('0123456789abcdef') ? 'own bytes' : 'lost';
    } catch (error) {
      return error.name;
    }
  })))];
  console.log(JSON.stringify([outcomesOf(viewsAmidSecrets(viewTypes)), outcomesOf(lossyValues())]));`;

test.each([
  ['Deno', denoPath, ['eval', '--no-config', program]],
  ['Bun', findBun(), ['--eval', program]],
])('%s stores only the bytes of a view, and refuses what it would lose', (_, command, args) => {
  const output = execFileSync(command, args, { cwd: root, env: bunEnv });
  expect(JSON.parse(String(output))).toEqual([['own bytes'], ['TypeError']]);
});
