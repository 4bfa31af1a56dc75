/** Runs the examples of the guide to testing, and runner-cases.ts, in four test runners with the packed package. */
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { denoPath, root } from '../clients/client-process.ts';
import { clusterToken, slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { makeKey } from '../../support/signing.ts';
import { examplesOf } from './examples.ts';
import { Project, setUpMsMax } from './project.ts';
import { runnerCases } from './runner-cases.ts';

const guide = readFileSync(join(root, 'docs/guide/testing.md'), 'utf8');
const exampleOf = (heading: string): string =>
  new RegExp(`# ${heading}\n.*?^\`{3}[jt]s\n(.*?)^\`{3}`, 'ms').exec(guide)?.[1] ?? 'missing';
const first = exampleOf('Test your application').replaceAll(/^import .*\n/gm, '');

const imports = `import assert from 'node:assert/strict'; const load = (name) => import(name);`;
const fakesOf = (runner: string): string => `function fake() {
  ${runner}.useFakeTimers();
  return { tick: (ms) => ${runner}.advanceTimersByTime(ms), restore: () => ${runner}.useRealTimers() };
}`;

/** The flags only allow for a slow machine, and keep the files from using the cluster at the same time. */
const runners = [
  {
    name: 'Jest',
    suffix: 'js',
    command: ['jest', '--detectOpenHandles', '--testTimeout=120000'],
    passed: /Tests: +11 passed/,
    head: `const assert = require('node:assert/strict'); const load = require; ${fakesOf('jest')}`,
  },
  {
    name: 'Vitest',
    suffix: 'mjs',
    command: [
      'node',
      'node_modules/vitest/vitest.mjs',
      'run',
      '--maxWorkers=1',
      '--testTimeout=120000',
    ],
    passed: /Tests +11 passed/,
    head: `${imports} import { test, vi } from 'vitest'; ${fakesOf('vi')}`,
  },
  {
    name: 'node:test',
    suffix: 'mjs',
    command: ['node', '--test', '--test-concurrency=1'],
    passed: /pass 11/,
    head: `${imports} import { mock, test } from 'node:test';
      function fake(name) {
        mock.timers.enable(name === 'kvorum/web' ? { apis: ['Date', 'setTimeout'] } : undefined);
        return { tick: (ms) => mock.timers.tick(ms), restore: () => mock.timers.reset() };
      }`,
  },
  {
    name: 'deno test',
    suffix: 'ts',
    command: [denoPath, 'test', '-A', '--no-remote', '--no-check'],
    passed: /11 passed/,
    // FakeTime is only on JSR. Sinon replaces the same globals, and more.
    head: `${imports} import sinon from '@sinonjs/fake-timers';
      const test = (name, fn) => Deno.test({ name, fn, sanitizeOps: true, sanitizeResources: true });
      function fake() {
        const { tick, uninstall } = sinon.install({ now: Date.now(), toNotFake: ['nextTick', 'queueMicrotask'] });
        return { tick, restore: uninstall };
      }`,
  },
];

const project = new Project({});
let cluster: Awaited<ReturnType<typeof startKvCluster>>;

beforeAll(async () => {
  cluster = await startKvCluster({ ...slowElections, count: 1 });
  await project.install(
    'kvorum',
    'jest@30.5.2',
    '@sinonjs/fake-timers@15.5.0',
    'kvorum-web',
    'jest-environment-jsdom@30.5.2',
  );
  for (const name of ['vitest', 'happy-dom', 'react', 'react-dom', '@testing-library'])
    symlinkSync(join(root, 'node_modules', name), project.file(`node_modules/${name}`));
}, setUpMsMax);

afterAll(async () => {
  await cluster.close();
  project.remove();
});

test.each(runners)(
  '$name runs the examples, and every kind of database under fake timers',
  { timeout: setUpMsMax },
  async ({ name, suffix, command: [command = '', ...args], passed, head }) => {
    const fileOf = (part: string): string => `${name.replace(/\W/, '-')}/${part}.test.${suffix}`;
    const open = `const openKv = async (path) => (await load('kvorum')).openKv(path);`;
    const files = {
      [fileOf('first')]: `${head} ${open} ${first}`,
      [fileOf('own')]: exampleOf(name),
      [fileOf('before')]: `${head} const fakesFirst = true; ${runnerCases}`,
      [fileOf('after')]: `${head} const fakesFirst = false; ${runnerCases}`,
    };
    project.write(files);
    const { endpoint, httpUrl } = cluster.node('n1');
    const env = { GRPC: endpoint, HTTP: httpUrl, TOKEN: clusterToken, DENO_NO_UPDATE_CHECK: '1' };
    const output = await project.run(command, [...args, ...Object.keys(files)], env);
    expect(output).toMatch(passed);
    expect(output).not.toMatch(/open handle|torn down|did not exit|cannot use a thread/);
  },
);

const inPage = `test('a user of both clients', async () => {
  const [{ openKv }, web, { signToken }] = await Promise.all(['kvorum', 'kvorum-web', 'kvorum/token'].map(load));
  const kv = await openKv(':memory:');
  const own = ['users', 'é'];
  const ada = await kv.asUser(await signToken(${makeKey('any').privateKey}, { database: 'a', subject: 'ada', expireIn: 6e5, read: [own], write: [own] }));
  const value = { at: new Date(1), bytes: Uint8Array.of(1), list: ['é'] };
  await ada.set([...own, 1], value);
  await ada.transaction(async (tx) => tx.set([...own, 2], (await tx.get([...own, 1])).value));
  for await (const page of ada.watchList({ prefix: own }, { signal: new AbortController().signal })) {
    expect(page.map((entry) => entry.value)).toStrictEqual([value, value]);
    break;
  }
  await expect(ada.get(['other'])).rejects.toBeInstanceOf(web.KvorumCallError);
  kv.close();
});`;

test.each(['jsdom', 'happy-dom'])(
  "Vitest with %s runs the guide's test of a component",
  async (environment) => {
    const examples = {
      ...examplesOf('', guide),
      ...examplesOf('', readFileSync(join(root, 'docs/guide/react.md'), 'utf8')),
    };
    project.write({
      [`${environment}/board.tsx`]: examples['/board.tsx'],
      [`${environment}/board.test.tsx`]: examples['/board.test.tsx']
        .replace('jsdom', environment)
        .replace("findByText('Buy tea'", '$&, {}, { timeout: 60000 }'),
      [`${environment}/user.test.mjs`]: `${imports} import { expect, test } from 'vitest'; ${inPage}`,
      'tsconfig.json': JSON.stringify({ compilerOptions: { jsx: 'react-jsx' } }),
    });
    const [command, ...args] = runners[1].command;
    expect(
      await project.run(command, [...args, `--environment=${environment}`, `${environment}/`]),
    ).toMatch(/Tests +2 passed/);
  },
);

test('Jest with jsdom loads both clients', async () => {
  project.write({ 'jest-page/user.test.js': `const load = (name) => require(name); ${inPage}` });
  expect(await project.run('jest', ['--env=jsdom', '--testTimeout=120000', 'jest-page/'])).toMatch(
    /Tests: +1 passed/,
  );
});
