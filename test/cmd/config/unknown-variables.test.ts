import { expect, test } from 'vitest';
import { findUnknownVariables } from '../../../cmd/config/unknown-variables.ts';
import { readTree } from '../../support/read-tree.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';
import { runCommand } from '../run-command.ts';

const warningsOf = (environment: Record<string, string>) =>
  findUnknownVariables(environment).map(({ warning }) => warning);

test.each([
  ['KVORUM_ADMIN_TOKEN', 'KVORUM_ADMIN_TOKEN_FILE'],
  ['KVORUM_CLUSTER_SECRET', 'KVORUM_CLUSTER_SECRET_FILE'],
  ['KVORUM_TOKEN', 'KVORUM_TOKEN_FILE'],
  ['KVORUM_DATA_DIR', 'KVORUM_DATA'],
  ['KVORUM_NMAE', 'KVORUM_NAME'],
  ['KVORUM_ENDPOINTS', 'KVORUM_ENDPOINT'],
  ['KVORUM_LOGLEVEL', 'KVORUM_LOG_LEVEL'],
  ['kvorum_region', 'KVORUM_REGION'],
  ['KVORUM_HTTP_PORT', 'KVORUM_HTTP'],
])('%s is taken for %s', (typed, name) => {
  expect(warningsOf({ [typed]: 'secret' })).toEqual([
    `${typed} is unknown, and has no effect; did you mean ${name}?`,
  ]);
});

async function runWith(variable: string, line: string) {
  const io = new FakeIo();
  io.environment = { [variable]: 'shop' };
  let isOpened = false;
  const openClient = () => {
    isOpened = true;
    return new FakeClient();
  };
  const { code, stderr } = await runCommand(line.split(' '), { io, openClient });
  return { code, stderr, isOpened };
}

test.each(['KVORUM_DB', 'KVORUM_DATABASE', 'KVORUM_DATABSE', 'KVORUM_DB_NAME', 'kvorum_db'])(
  '%s ends a command that lacks --db',
  async (typed) => {
    for (const line of ['kv delete --all --yes', 'kv get a --quiet', 'queue purge --yes', 'bench'])
      expect(await runWith(typed, line)).toEqual({
        code: 2,
        stderr: expect.stringContaining('choose a database with --db'),
        isOpened: false,
      });
    for (const line of ['kv set a 1 --db shop', 'db list'])
      expect(await runWith(typed, line)).toMatchObject({ code: 0, stderr: '' });
  },
);

test.each([
  'KVORUM_ENDPOINTS',
  'KVORUM_NMAE',
  'kvorum_region',
  'KVOURM_ENDPOINT',
  'KVORUM_TOKENFILE',
])('the misspelling %s ends a command and a node, but not the help', async (typed) => {
  for (const line of ['db list --quiet', 'kv set a 1 --db shop', 'start --name n1 --data d'])
    expect(await runWith(typed, line)).toEqual({
      code: 2,
      stderr: expect.stringMatching(/did you mean KVORUM_\w+\?\nCorrect or unset/),
      isOpened: false,
    });
  for (const line of ['help', 'completion bash'])
    expect(await runWith(typed, line)).toMatchObject({ code: 0, stderr: '' });
});

test.each([
  'KVORUM_VERSION',
  'KVORUM_HOME',
  'KVORUM_NODE',
  'KVORUM_JSON',
  'KVORUM_URL',
  'KVORUM_TOKEN',
  'KV_DATA',
  'QUORUM_DB',
])('%s ends no command', async (variable) => {
  expect(await runWith(variable, 'kv set a 1')).toMatchObject({ code: 0 });
});

test.each(['KVORUM', 'KVORUM_PEER', 'KVORUM_G2_READ_REPLICAS'])(
  'what Kubernetes adds for the service %s is silent',
  (service) => {
    const address = 'tcp://10.0.0.1:4512';
    const added = Object.entries({
      SERVICE_HOST: '10.0.0.1',
      SERVICE_PORT: '4512',
      SERVICE_PORT_HTTP: '4512',
      PORT: address,
      PORT_4512_TCP: address,
      PORT_4512_TCP_PROTO: 'tcp',
      PORT_4512_TCP_PORT: '4512',
      PORT_4512_TCP_ADDR: '10.0.0.1',
    }).map(([name, value]) => [`${service}_${name}`, value]);
    expect(warningsOf(Object.fromEntries(added))).toEqual([]);
  },
);

test('every variable of the clients, scripts and charts is silent', () => {
  // Only the gRPC examples read KVORUM_TOKEN, so a command warns of that variable.
  const names = [...readTree()]
    .filter(([path]) => !/^test\b|^examples.grpc\b|\.md$/.test(path))
    .flatMap(([, text]) => text.match(/KVORUM_[A-Z][A-Z_]*/g) ?? []);
  expect(names).toContain('KVORUM_CRON_ONCE');
  expect(warningsOf(Object.fromEntries(names.map((name) => [name, '1'])))).toEqual([]);
});

test.each([
  ['db list', 1],
  ['db list --quiet', 0],
  ['start --print-config --name n1 --data d', 1],
  ['start --name n1', 1],
])('%s prints %i warnings, and none for an empty or a foreign variable', async (line, count) => {
  const io = new FakeIo();
  io.environment = { KVORUM_ADMIN_TOKEN: 'secret', KVORUM_ZONES: '', KVORUM_HOME: '/opt' };
  const { stderr } = await runCommand(line.split(' '), { io, openClient: () => new FakeClient() });
  expect(stderr.match(/warning: .*/g) ?? []).toEqual(
    Array(count).fill(expect.stringContaining('did you mean KVORUM_ADMIN_TOKEN_FILE?')),
  );
});
