import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { UsageError } from '../../../cmd/common/errors.ts';
import type { NodeConfig } from '../../../cmd/config/config.ts';
import { start } from '../../../cmd/serve/start.ts';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FakeIo } from '../fake-io.ts';

const certificates = join(import.meta.dirname, '../../support/tls');
const cert = readFileSync(join(certificates, 'localhost-cert.pem'), 'utf8');
const key = readFileSync(join(certificates, 'localhost-key.pem'), 'utf8');

const given: Parameters<typeof start>[0] = {
  flags: new Map<string, string>(),
  configPath: undefined,
  printConfig: false,
  excess: [],
};

function run(
  options: Partial<Parameters<typeof start>[0]>,
  io = new FakeIo(),
): { readonly code: Promise<number>; readonly served: readonly NodeConfig[]; readonly io: FakeIo } {
  const served: NodeConfig[] = [];
  const serve = async (config: NodeConfig): Promise<number> => {
    served.push(config);
    return await Promise.resolve(7);
  };
  return {
    code: start({ ...given, ...options }, { io, clock: new SystemClock(), serve }),
    served,
    io,
  };
}

const complete = new Map([
  ['name', 'n1'],
  ['data', '/d'],
]);

test("a valid configuration starts the node, and start returns the node's exit code", async () => {
  const { code, served } = run({ flags: complete });
  expect(await code).toBe(7);
  expect(served).toMatchObject([{ name: 'n1', dataDirectory: '/d' }]);
});

test('--print-config shows each value and where it comes from, and starts nothing', async () => {
  const io = new FakeIo();
  io.environment = { KVORUM_HEARTBEAT: '20ms' };
  io.files.set('c.yaml', 'log-level: debug\n');
  const { code, served } = run({ flags: complete, configPath: 'c.yaml', printConfig: 'table' }, io);
  expect(await code).toBe(0);
  expect(served).toEqual([]);
  expect(io.stdout).toMatch(/^name +n1 +\(--name\)$/m);
  expect(io.stdout).toMatch(/^heartbeat +20ms +\(KVORUM_HEARTBEAT\)$/m);
  expect(io.stdout).toMatch(/^log-level +debug +\(file c\.yaml\)$/m);
  expect(io.stdout).toMatch(/^election-timeout +500ms +\(default\)$/m);
});

test('--print-config supports JSON', async () => {
  const { code, io } = run({ flags: complete, printConfig: 'json' });
  expect(await code).toBe(0);
  const settings: unknown = JSON.parse(io.stdout);
  expect(settings).toContainEqual({ name: 'name', value: 'n1', source: '--name' });
});

test('--print-config prints an invalid configuration too, followed by its errors', async () => {
  const { code, io } = run({ flags: new Map([['name', 'n 1']]), printConfig: 'table' });
  await expect(code).rejects.toThrow('the configuration has 2 errors:\n  name (--name)');
  expect(io.stdout).toMatch(/^name +n 1 +\(--name\)$/m);
});

test('KVORUM_CONFIG names the file if no flag does', async () => {
  const io = new FakeIo();
  io.environment = { KVORUM_CONFIG: 'c.yaml' };
  io.files.set('c.yaml', 'name: from-file\ndata: /d\n');
  const { code, served } = run({}, io);
  await code;
  expect(served).toMatchObject([{ name: 'from-file' }]);
});

test('an unreadable configuration file is a usage error', async () => {
  const { code } = run({ configPath: 'nowhere.yaml' });
  await expect(code).rejects.toThrow(UsageError);
  await expect(code).rejects.toThrow("config: nowhere.yaml can't be read");
});

test('unknown arguments are reported with the other errors', async () => {
  const { code, served } = run({ flags: new Map([['name', 'n1']]), excess: ['--bogus', 'word'] });
  await expect(code).rejects.toThrow(
    'the configuration has 3 errors:\n' +
      '  --bogus: unknown option; see kvorum start --help\n' +
      '  word: unknown option; see kvorum start --help\n' +
      '  data: is required; pass --data',
  );
  expect(served).toEqual([]);
});

test('the certificate and key are loaded, and their errors are reported with the others', async () => {
  const io = new FakeIo();
  io.files.set('cert.pem', cert);
  io.files.set('key.pem', key);
  const flags = new Map([...complete, ['tls-cert', 'cert.pem'], ['tls-key', 'key.pem']]);
  const { code, served } = run({ flags }, io);
  expect(await code).toBe(7);
  expect(Buffer.from(served[0]?.tls?.cert ?? []).toString()).toBe(cert);
  expect(Buffer.from(served[0]?.tls?.key ?? []).toString()).toBe(key);
  const wrong = run({ flags: new Map([...flags, ['tls-key', 'none.pem'], ['name', 'n 1']]) }, io);
  await expect(wrong.code).rejects.toThrow(/2 errors:\n {2}name .*\n {2}tls-key: .*none\.pem/);
  expect(wrong.served).toEqual([]);
});

test('the node receives only the hash of the token in its token file', async () => {
  const io = new FakeIo();
  io.files.set('/secret', 'correct-horse-battery\n');
  const { code, served } = run({ flags: new Map([...complete, ['token-file', '/secret']]) }, io);
  expect(await code).toBe(7);
  expect(served[0]?.tokenHashes).toEqual([
    createHash('sha256').update('correct-horse-battery').digest('hex'),
  ]);
  expect(JSON.stringify(served)).not.toContain('horse');
});

test('a short or missing token is an error that does not quote the token', async () => {
  const io = new FakeIo();
  io.files.set('/short', 'horse\n');
  const flags = new Map([...complete, ['token-file', '/short']]);
  await expect(run({ flags }, io).code).rejects.toThrow(
    'token-file: /short: a token must have 12 to 512 characters, but this one has 5',
  );
  await expect(run({ flags }, io).code).rejects.not.toThrow('horse');
  const missing = run({ flags: new Map([...complete, ['token-file', '/none']]) });
  await expect(missing.code).rejects.toThrow("token-file: /none can't be read");
});
