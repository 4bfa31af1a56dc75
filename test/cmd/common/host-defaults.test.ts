import { expect, test } from 'vitest';
import type { KvorumClientOptions } from '../../../client/core/index.ts';
import { readHostDefaults } from '../../../cmd/common/host-defaults.ts';
import { nodeConfig, serverConfig } from '../../../cmd/init/templates.ts';
import { identity } from '../../support/tls/identities.ts';
import { FakeIo } from '../fake-io.ts';
import { runCommand } from '../run-command.ts';

const own = { name: 'n2', host: 'fd00::2' };
const members = [{ name: 'n1', host: 'a.example' }, own];
const config = nodeConfig(own, { members, extraNames: [] });
const endpoint = 'https://[fd00::2]:4513';
const tlsCa = '/etc/kvorum/ca.pem';
const tokenFile = '/etc/kvorum/admin-token';

function hostWith(text = config): FakeIo {
  const io = new FakeIo();
  io.files.set('/etc/kvorum/kvorum.yaml', text);
  io.files.set(tlsCa, String(identity.cert));
  io.files.set(tokenFile, 'the-admin-token\n');
  return io;
}

test.each([
  [{}, {}, { endpoint, tlsCa, tokenFile }],
  [{ endpoint: 'other' }, {}, {}],
  [{}, { KVORUM_ENDPOINT: 'other' }, {}],
  [{ tlsCa: 'own' }, {}, {}],
  [{}, { KVORUM_TLS_CA: '' }, {}],
  [{ tokenFile: 'own' }, {}, {}],
  [{}, { KVORUM_TOKEN_FILE: '' }, {}],
  [{}, { DENO_KV_ACCESS_TOKEN: 'own' }, {}],
])('with the flags %j and the variables %j, a host adds %j', async (given, variables, added) => {
  const io = hostWith();
  io.environment = variables;
  expect(await readHostDefaults(given, io)).toEqual(added);
});

test.each([
  ['no TLS', config.replace(/^tls-cert.*/m, ''), undefined],
  ['broken YAML', `${config}[`, undefined],
  ['another port', config.replace(':4513', ':5513'), 'https://[fd00::2]:5513'],
  ['an unknown setting', `${config}newer: true\n`, endpoint],
])('settings with %s', async (_, text, expected) => {
  expect((await readHostDefaults({}, hostWith(text))).endpoint).toBe(expected);
});

test('the node of kvorum setup is reached on loopback, with its token', async () => {
  const defaults = await readHostDefaults({}, hostWith(serverConfig));
  expect(defaults).toEqual({ endpoint: '127.0.0.1:4513', tokenFile });
});

test('without the file of a CA, the public CAs apply', async () => {
  const io = hostWith();
  io.files.delete(tlsCa);
  expect(await readHostDefaults({}, io)).toEqual({ endpoint, tokenFile });
});

test('if the node is down, the nodes that it began with or joined are asked', async () => {
  for (const first of [members, members.slice(0, 1)]) {
    const io = hostWith(nodeConfig(own, { members: first, extraNames: [] }));
    io.deadHosts.add(own.host);
    expect((await readHostDefaults({}, io)).endpoint).toBe(`${endpoint},https://a.example:4513`);
  }
});

test.each([['status'], ['token', 'create', '--from-file', 'the-new-token']])(
  "kvorum %s authenticates with the host's token",
  async (...args) => {
    let opened: KvorumClientOptions | undefined;
    const openClient = (options: KvorumClientOptions): never => {
      opened = options;
      throw new Error('no connection is wanted');
    };
    await runCommand(args, { io: hostWith(), openClient });
    expect(opened).toMatchObject({ endpoints: [endpoint], token: 'the-admin-token' });
  },
);
