import { expect, test } from 'vitest';
import { planNodes } from '../../../tools/launcher/index.ts';
import type { NodePlan } from '../../../tools/launcher/index.ts';
import {
  describeEvent,
  describeLoad,
  describeRefusal,
  describeFault,
  welcome,
} from '../../../cmd/up/screen.ts';

function plansFrom(basePort: number, nodes = 3): readonly NodePlan[] {
  return planNodes({ nodes, basePort }, './kvorum-data');
}

const shown = {
  upCount: 3,
  leader: 'n2',
  directory: './kvorum-data',
  tookMs: 1_440,
  hasKeys: true,
  hasLinks: false,
  platform: 'linux',
};

test('the first screen says what runs where, and what to try', () => {
  expect(welcome({ ...shown, plans: plansFrom(4512) })).toBe(
    `✔ 3 nodes up in 1.4 s   leader n2   data in ./kvorum-data
  gRPC  127.0.0.1:4513,127.0.0.1:4523,127.0.0.1:4533
  logs  kvorum-data/n1/log kvorum-data/n2/log kvorum-data/n3/log
  app   npx kvorum connect DIRECTORY --db NAME
  env   give deno or node --env-file=kvorum-data/kvorum.env
  try this in another terminal:
    npx kvorum kv set users/ada "{'name':'Ada'}"
    npx kvorum kv get users/ada
    npx kvorum status
  keys: [k]ill leader  [p]ause leader  [l]oad  [s]tatus  [h]eal  [q]uit`,
  );
});

test('a cluster with links offers the key that partitions the leader', () => {
  expect(welcome({ ...shown, plans: plansFrom(4512), hasLinks: true })).toContain(
    '[p]ause leader  [c]ut leader off  [l]oad',
  );
});

test('non-default ports come with the variable that commands need', () => {
  const text = welcome({ ...shown, upCount: 1, plans: plansFrom(20_000, 1), hasKeys: false });
  expect(text).toContain('✔ 1 node up');
  expect(text).toContain('    export KVORUM_ENDPOINT=127.0.0.1:20001\n');
  expect(text).toMatch(/ {2}stop it with SIGTERM or Ctrl-C$/);
});

test('every suggestion has the command that runs this build', () => {
  const text = welcome({ ...shown, command: '/opt/kvorum/bin/kvorum', plans: plansFrom(4512) });
  expect(text).toContain('  app   /opt/kvorum/bin/kvorum connect ');
  expect(text).not.toContain('npx');
});

test('on Windows, the suggestions have flags instead of variables', () => {
  const onWindows = { platform: 'win32', directory: 'my data', hasKeys: false };
  expect(
    welcome({ ...shown, ...onWindows, plans: plansFrom(20_000, 2) })
      .split('\n')
      .slice(3),
  ).toEqual([
    '  app   npx kvorum connect DIRECTORY --db NAME --endpoint "127.0.0.1:20001,127.0.0.1:20011"',
    '  env   give deno or node "--env-file=my data/kvorum.env"',
    '  try this in another terminal:',
    `    npx kvorum kv set users/ada "{'name':'Ada'}" --endpoint "127.0.0.1:20001,127.0.0.1:20011"`,
    '    npx kvorum kv get users/ada --endpoint "127.0.0.1:20001,127.0.0.1:20011"',
    '    npx kvorum status --endpoint "127.0.0.1:20001,127.0.0.1:20011"',
    '  stop it with Ctrl-C',
  ]);
});

test('a NO_PROXY that wins over the file is named', () => {
  const environment = { HTTP_PROXY: 'http://127.0.0.1:3128', NO_PROXY: '*.example' };
  expect(welcome({ ...shown, environment, platform: 'win32', plans: plansFrom(4512) })).toContain(
    'add 127.0.0.1 to NO_PROXY',
  );
});

test('a cluster that lacks a node is not called complete', () => {
  const text = welcome({ ...shown, upCount: 2, plans: plansFrom(4512) });
  expect(text).toMatch(/^only 2 of 3 nodes up in 1.4 s {3}leader n2/);
});

const [node] = plansFrom(4512);

test('a node that exited on its own is shown with its last log lines', () => {
  if (node === undefined) throw new Error('no node was planned');
  const exit = { code: 1, signal: null };
  expect(describeEvent({ kind: 'died', node, exit, restartInMs: 500 }, '\n    last')).toBe(
    'n1 ended (exit code 1); it is started again in 0.5 s. Its last lines in kvorum-data/n1/log:\n    last',
  );
});

test('a node killed by a signal is shown without log lines', () => {
  if (node === undefined) throw new Error('no node was planned');
  const exit = { code: null, signal: 'SIGKILL' } as const;
  expect(describeEvent({ kind: 'died', node, exit, restartInMs: 500 }, '\n    last')).toBe(
    'n1 ended (signal SIGKILL); it is started again in 0.5 s. Its log is kvorum-data/n1/log',
  );
});

test('a failed spawn is shown with its reason, not with old log lines', () => {
  if (node === undefined) throw new Error('no node was planned');
  const exit = { code: null, signal: null, reason: 'EMFILE: too many open files' };
  expect(describeEvent({ kind: 'died', node, exit, restartInMs: 500 }, '\n    last')).toBe(
    'n1 ended (it could not be started: EMFILE: too many open files); it is started again in 0.5 s. Its log is kvorum-data/n1/log',
  );
});

test('a rejected token gets different advice than a missing one', () => {
  expect(describeRefusal({ hasToken: false })).toContain(
    'start kvorum up again with --token-file FILE',
  );
  expect(describeRefusal({ hasToken: true })).toContain('or without one if they have none');
});

test('a node that cannot run comes with advice that fits', () => {
  if (node === undefined) throw new Error('no node was planned');
  const gaveUp = (code: number): string | undefined =>
    describeEvent({ kind: 'gaveUp', node, exit: { code, signal: null } }, '');
  expect(gaveUp(2)).toContain('Correct what its log names');
  expect(gaveUp(9)).toContain('Its data in kvorum-data/n1 are damaged');
});

test('a start needs no line, a late stop does', () => {
  if (node === undefined) throw new Error('no node was planned');
  expect(describeEvent({ kind: 'started', node, pid: 5 }, '')).toBeUndefined();
  expect(describeEvent({ kind: 'stopIsLate', node }, '')).toContain('n1 did not stop in time');
});

test('a fault is described with its consequence', () => {
  const injected = { fault: 'kill', name: 'n2', hasQuorum: true } as const;
  expect(describeFault(injected)).toBe(
    'killed n2, the leader; the others elect a new one; press h to heal it',
  );
  expect(describeFault({ ...injected, fault: 'cut off' })).toBe(
    'cut n2, the leader, off from the other nodes; the others elect a new one; press h to heal it',
  );
  expect(describeFault({ ...injected, fault: 'pause', hasQuorum: false })).toBe(
    'paused n2, the leader; no majority is left, so nothing can be written; press h to heal',
  );
});

test('the load line begins with what fits a narrow terminal', () => {
  const summary = { perSecond: 842, errors: 0, recent: { write: 12.4, read: 3 } };
  expect(describeLoad({ ...summary, sinceFault: undefined }, undefined)).toBe(
    'load 842/s  errors 0  leader –  worst wait: write 12 ms, read 3 ms (last 5 s)',
  );
  const sinceFault = { fault: 'kill n2', worst: { write: 1_240, read: 999.7 } };
  expect(describeLoad({ ...summary, sinceFault }, 'n3')).toBe(
    'load 842/s  errors 0  leader n3  worst wait: write 1.2 s, read 1.0 s (kill n2); ' +
      'write 12 ms, read 3 ms (last 5 s)',
  );
});
