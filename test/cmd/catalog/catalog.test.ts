/** Tests the `db` and `token` commands through the command line. */
import { describe, expect, test } from 'vitest';
import type { KvorumClientOptions } from '../../../client/core/index.ts';
import { exitCodes } from '../../../cmd/exit-codes.ts';
import { runProgram } from '../../../cmd/program.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { hashOf, tokenIdOf, uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';

const unusedCommand = async (): Promise<number> => await Promise.resolve(0);

class Run {
  readonly io = new FakeIo();
  readonly client = new FakeClient();
  opened: KvorumClientOptions | undefined;

  constructor() {
    const createdMs = 1_700_000_000_000;
    this.client.databaseList = [
      { name: 'default', id: uuidOf(9), createdMs: 0 },
      { name: 'shop', id: uuidOf(1), createdMs },
    ];
    this.client.tokenList = [
      { id: tokenIdOf(1), kind: 'admin', database: undefined, label: 'Ada', createdMs },
      { id: tokenIdOf(2), kind: 'readOnly', database: 'shop', label: '', createdMs },
    ];
    this.io.files.set('admin', 'the-admin-token\n');
    this.io.files.set('new', 'correct-horse-battery\n');
  }

  async program(line: string): Promise<number> {
    return await runProgram(line.split(' '), {
      io: this.io,
      clock: immediateClock,
      version: '1.2.3',
      randomBytes: (count) => new Uint8Array(count).fill(0xff),
      openClient: (options) => {
        this.opened = options;
        return this.client;
      },
      serve: unusedCommand,
      up: unusedCommand,
      bench: unusedCommand,
      sim: unusedCommand,
      chaos: unusedCommand,
    });
  }
}

const generated = Buffer.alloc(32, 0xff).toString('base64url');

describe('kvorum db', () => {
  test('creates a database with a client-generated id', async () => {
    const run = new Run();
    expect(await run.program('db create blog')).toBe(exitCodes.done);
    const id = 'ffffffff-ffff-4fff-bfff-ffffffffffff';
    expect(run.client.databaseList.at(-1)).toMatchObject({ name: 'blog', id });
    expect(run.io.stdout).toBe(`created blog (${id})\n`);
  });

  test('lists databases as a table, as JSON and as raw names', async () => {
    const table = new Run();
    await table.program('db list');
    expect(table.io.stdout).toBe(
      `NAME     ID                                    CREATED
default  ${uuidOf(9)}  –
shop     ${uuidOf(1)}  2023-11-14T22:13:20Z
`,
    );
    const json = new Run();
    await json.program('db list --output json');
    expect(JSON.parse(json.io.stdout)).toMatchObject([{ name: 'default', createdMs: null }, {}]);
    const raw = new Run();
    await raw.program('db list --output raw');
    expect(raw.io.stdout).toBe('default\nshop\n');
  });

  test('does not call a database full by a size that may be outdated', async () => {
    const run = new Run();
    const size = { entries: 1, bytes: 200, measuredMs: immediateClock.wall() - 1 };
    const usage = { reads: 0, writes: 0, messages: 0, size };
    const quota = { bytes: 100, readsPerSecond: 0, writesPerSecond: 0 };
    run.client.databaseList = [{ name: 'shop', id: uuidOf(1), createdMs: 1, usage, quota }];
    expect(await run.program('db quota shop')).toBe(exitCodes.done);
    expect(run.io.stdout).toContain('200 B');
    expect(run.io.stderr).not.toContain('has reached its limit');
  });

  test('previews a drop, and drops a database only after confirmation', async () => {
    const dry = new Run();
    expect(await dry.program('db drop shop --dry-run')).toBe(exitCodes.done);
    expect(dry.io.stdout).toContain(
      `would permanently drop database shop (${uuidOf(1)}) with all its data and 1 token`,
    );
    expect(dry.client.databaseList).toHaveLength(2);

    const silent = new Run();
    expect(await silent.program('db drop shop')).toBe(exitCodes.usage);
    expect(silent.io.stderr).toContain('pass --yes');

    for (const [typed, code, left] of [
      ['y', exitCodes.done, 1],
      ['', exitCodes.otherError, 2],
    ] as const) {
      const prompted = new Run();
      prompted.io.stdinIsTerminal = true;
      prompted.io.typed = typed;
      expect(await prompted.program('db drop shop')).toBe(code);
      expect(prompted.client.databaseList).toHaveLength(left);
    }
    const sure = new Run();
    expect(await sure.program('db drop shop --yes')).toBe(exitCodes.done);
    expect(sure.client.databaseList.map(({ name }) => name)).toEqual(['default']);
    expect(await sure.program('db drop nope --yes')).toBe(exitCodes.notFound);
  });
});

describe('kvorum token', () => {
  test('creates a token, prints it once and sends only its hash', async () => {
    const raw = new Run();
    expect(await raw.program('token create --db shop --read-only --label ci --output raw')).toBe(0);
    expect(raw.io.stdout).toBe(`${generated}\n`);
    expect(raw.io.stderr).toBe('');
    expect(raw.client.tokenRequests).toEqual([
      {
        id: 'f'.repeat(16),
        hash: hashOf(generated),
        tokenKind: 'readOnly',
        database: 'shop',
        label: 'ci',
      },
    ]);
    const table = new Run();
    await table.program('token create --admin');
    expect(table.io.stdout).toBe(`${generated}\n`);
    expect(table.io.stderr).toContain('grants admin access; save it now');
    expect(table.client.tokenRequests).toMatchObject([{ tokenKind: 'admin', database: undefined }]);
    const json = new Run();
    await json.program('token create --output json');
    expect(JSON.parse(json.io.stdout)).toEqual({
      id: 'f'.repeat(16),
      kind: 'full',
      database: 'default',
      token: generated,
    });
  });

  test("creates a token from a file without printing it, and takes the caller's token from the environment", async () => {
    const run = new Run();
    run.io.environment = { KVORUM_TOKEN_FILE: 'admin' };
    expect(await run.program('token create --from-file new')).toBe(exitCodes.done);
    expect(run.opened?.token).toBe('the-admin-token');
    expect(run.client.tokenRequests).toMatchObject([{ hash: hashOf('correct-horse-battery') }]);
    expect(run.io.stdout + run.io.stderr).not.toContain('horse');
    run.io.files.set('new', 'too-short');
    expect(await run.program('token create --from-file new')).toBe(exitCodes.usage);
    expect(run.io.stderr).not.toContain('too-short');
  });

  test("takes the caller's token from --token-file if --from-file has the new one", async () => {
    const run = new Run();
    await run.program('token create --from-file new --token-file admin');
    expect(run.opened?.token).toBe('the-admin-token');
    expect(run.client.tokenRequests).toMatchObject([{ hash: hashOf('correct-horse-battery') }]);
  });

  test("takes a lone --token-file as the caller's token, and generates the new one", async () => {
    const run = new Run();
    expect(await run.program('token create --admin --token-file new')).toBe(exitCodes.done);
    expect(run.opened?.token).toBe('correct-horse-battery');
    expect(run.client.tokenRequests).toMatchObject([{ hash: hashOf(generated) }]);
  });

  test('rejects --admin with --db or --read-only', async () => {
    for (const more of ['--db shop', '--read-only']) {
      expect(await new Run().program(`token create --admin ${more}`)).toBe(exitCodes.usage);
    }
  });

  test('lists tokens without their secrets', async () => {
    const run = new Run();
    await run.program('token list');
    expect(run.io.stdout).toBe(
      `ID                KIND       DATABASE  CREATED               LABEL
${tokenIdOf(1)}  admin      –         2023-11-14T22:13:20Z  Ada
${tokenIdOf(2)}  read-only  shop      2023-11-14T22:13:20Z
`,
    );
  });

  test('revokes by id, and never prints an argument that may be a token', async () => {
    const run = new Run();
    expect(await run.program(`token revoke ${tokenIdOf(2)}`)).toBe(exitCodes.done);
    expect(run.client.tokenList).toHaveLength(1);
    expect(await run.program(`token revoke ${tokenIdOf(3)}`)).toBe(exitCodes.notFound);
    expect(await run.program('token revoke correct-horse-battery')).toBe(exitCodes.usage);
    expect(run.io.stdout + run.io.stderr).not.toContain('horse');
  });
});

test.each(['', ' --yes'])('token revoke%s revokes the last admin token too', async (flag) => {
  const run = new Run();
  const revoke = `token revoke ${tokenIdOf(1)}${flag}`;
  expect(await run.program(`${revoke} --dry-run`)).toBe(exitCodes.done);
  expect(run.client.tokenList).toHaveLength(2);
  expect(await run.program(revoke)).toBe(exitCodes.done);
  expect(run.client.tokenList).toHaveLength(1);
});

test('commands pass --token-file and --db to the client', async () => {
  const run = new Run();
  await run.program('kv get a --token-file admin --db shop');
  expect(run.opened).toMatchObject({ token: 'the-admin-token', database: 'shop' });
  await run.program('db list --token-file admin');
  expect(run.opened).toMatchObject({ token: 'the-admin-token', database: undefined });
});

test.each(['UNAUTHENTICATED', 'PERMISSION_DENIED'])('%s exits with 5', async (code) => {
  const run = new Run();
  const fields = { code, retryable: false, outcome: 'not-applied', grpcCode: 16 } as const;
  run.client.failure = new KvorumCallError('no', { ...fields, endpoint: 'h:1' });
  expect(await run.program('kv get a')).toBe(exitCodes.notAllowed);
  expect(await run.program('db list')).toBe(exitCodes.notAllowed);
  run.client.statusFailure = run.client.failure;
  expect(await run.program('status')).toBe(exitCodes.notAllowed);
});

test('token list --db lists only the tokens of that database', async () => {
  const run = new Run();
  await run.program('token list --db shop --output raw');
  await run.program('token list --db default --output raw');
  expect([run.io.stdout, run.io.stderr]).toEqual([`${tokenIdOf(2)}\n`, '']);
  expect(await run.program('token list --db blog')).toBe(exitCodes.notFound);
});

test('a command that does not use --db warns, and runs', async () => {
  const run = new Run();
  expect(await run.program('db create blog --db shop')).toBe(exitCodes.done);
  expect(run.io.stderr).toBe('warning: --db has no effect on kvorum db create\n');
});
