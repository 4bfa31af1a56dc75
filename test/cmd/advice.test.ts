/** Flags that work everywhere, the advice after a failure, and the names that completion offers. */
import { beforeEach, expect, test } from 'vitest';
import { encodeKey } from '../../api/model/index.ts';
import { KvorumCallError } from '../../client/core/errors.ts';
import { pathOf } from '../../cmd/common/hints.ts';
import { immediateClock } from '../support/immediate-clock.ts';
import { SampleCluster } from '../tools/doctor/sample-cluster.ts';
import { declareCommands, descendantsOf } from './command-tree.ts';
import type { FakeClient } from './fake-client.ts';
import { FakeIo } from './fake-io.ts';
import { runCommand } from './run-command.ts';

let client: FakeClient;
let environment = {};
beforeEach(() => {
  const cluster = new SampleCluster().kill('n1');
  ({ client } = cluster);
  environment = { KVORUM_ENDPOINT: cluster.endpoints.join(',') };
  client.databaseList = ['shop', '$(date)'].map((name) => ({ name, id: name, createdMs: 0 }));
});

function kvorum(line: string) {
  const io = Object.assign(new FakeIo(), { environment });
  io.files.set('new', 'a-token-of-my-own');
  return runCommand(line.split(' '), { io, clock: immediateClock, openClient: () => client });
}

function failWith(code: string, outcome: 'not-applied' | 'unknown' = 'not-applied'): void {
  const fields = { code, outcome, retryable: true, grpcCode: 14, endpoint: 'h:1' };
  client.failure = new KvorumCallError('no leader', fields);
}

test.each(['status', 'db list', 'members', 'kv list', 'kv get a', 'queue stats'])(
  '--json is --output json, before or after %s',
  async (line) => {
    const expected = await kvorum(`${line} --output json`);
    expect(() => JSON.parse(expected.stdout)).not.toThrow();
    expect(await kvorum(`${line} --json`)).toEqual(expected);
    expect(await kvorum(`--json ${line}`)).toEqual(expected);
  },
);

test('every command knows --json, and reports a usage error in JSON', async () => {
  for (const command of descendantsOf(declareCommands())) {
    const { stderr } = await kvorum(`${pathOf(command)} --json --bogus`);
    expect(JSON.parse(stderr).error.message).not.toContain('--json');
  }
  expect((await kvorum('kv set -- --json')).stderr).toMatch(/^error: /);
});

test('--prefix selects the same range as the argument', async () => {
  for (const line of ['list a/', 'list --prefix a/', 'count --prefix a/'])
    await kvorum(`kv ${line}`);
  expect(client.lists).toMatchObject([0, 1, 2].map(() => ({ prefix: encodeKey(['a']) })));
  for (const name of ['list', 'count', 'watch-list'])
    expect((await kvorum(`kv ${name} a --prefix b`)).stderr).toContain('either as an argument');
});

test.each([
  'kv set a 1',
  'kv delete a',
  'kv incr a',
  'queue send 1',
  'db create a',
  'db drop shop --yes',
])('without a leader, %s says that nothing was written', async (line) => {
  failWith('NO_LEADER');
  expect(await kvorum(line)).toEqual({
    code: 6,
    stdout: '',
    stderr: 'error: no leader; nothing was written; to find the cause, run kvorum doctor\n',
  });
  expect(JSON.parse((await kvorum(`${line} --json`)).stderr).error.message).toBe('no leader');
});

test.each([
  ['kv get a', 'not-applied'],
  ['kv set a 1', 'unknown'],
  ['db replace shop --with copy', 'not-applied'],
] as const)('%s with the outcome %s only names doctor', async (line, outcome) => {
  failWith('NO_LEADER', outcome);
  const { stderr } = await kvorum(line);
  expect(stderr).toContain('run kvorum doctor');
  expect(stderr).not.toContain('nothing was written');
});

test.each([
  ['kv get --db ', 'shop'],
  ['status --db=', 'shop'],
  ['db quota ', 'shop'],
  ['db replace shop --with ', 'shop'],
  ['backup restore --replace ', 'shop'],
  ['db create ', ''],
  ['db drop shop ', ''],
  ['cluster safe-to-stop ', 'n1 n2 n3'],
  ['cluster replace n1 ', 'n1 n2 n3'],
  ['cluster add h:1 --replaces ', 'n1 n2 n3'],
])('completion of %j offers %j', async (line, names) => {
  const { stdout } = await kvorum(`__complete ${line}`);
  expect(stdout.split(/\s+/).slice(1, -1).join(' ')).toBe(names);
});

test('completion offers topics, and is silent if the cluster fails', async () => {
  expect((await kvorum('__complete help no')).stdout).toContain('\nno-leader\t');
  failWith('NO_LEADER');
  expect(await kvorum('__complete db drop ')).toEqual({ code: 0, stdout: 'words\n', stderr: '' });
});
