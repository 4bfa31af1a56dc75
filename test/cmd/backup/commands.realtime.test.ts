import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { writeFull } from '../../../storage/backup/format/write-archive.ts';
import { SystemClock } from '../../../base/system.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { runProgram } from '../../../cmd/program.ts';
import type { ProgramDeps } from '../../../cmd/program.ts';
import {
  bytesOf,
  clusterId,
  flipped,
  fullHeader,
  read,
  records,
  temporaryDirectory,
} from '../../storage/backup/samples.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';
import { addressOf, sampleStatus } from '../node-status.ts';

const archive = await bytesOf(writeFull(fullHeader(), [records]));

let [io, client, directory, file] = [new FakeIo(), new FakeClient(), '', ''];
let asked: string[] = [];
/** By node name: runs when most of the archive has been sent. */
let midway: Record<string, () => void> = {};

beforeEach(() => {
  [io, client, directory, asked, midway] = [
    new FakeIo(),
    new FakeClient(),
    temporaryDirectory(),
    [],
    {},
  ];
  file = join(directory, 'x.kvbackup');
  for (const name of ['n1', 'n2', 'n3'])
    client.statuses.set(
      addressOf(name),
      sampleStatus(name, name === 'n1' ? { role: 'leader' } : {}),
    );
  client.streamBackup = async function* (endpoint) {
    asked.push(endpoint.slice(0, 2));
    yield await Promise.resolve(archive.subarray(0, -9));
    midway[endpoint.slice(0, 2)]?.();
    yield archive.subarray(-9);
  };
});

/** Knows only the leader's endpoint. Returns the exit code and what this command printed. */
async function backup(...args: readonly string[]) {
  const [outAt, errorAt] = [io.stdout.length, io.stderr.length];
  const deps = { io, clock: new SystemClock(), version: '0', openClient: () => client };
  const code = await runProgram(
    ['backup', ...args, '--endpoint', addressOf('n1')],
    deps as unknown as ProgramDeps,
  );
  return { code, out: io.stdout.slice(outAt), error: io.stderr.slice(errorAt) };
}

const containing = (text: string): unknown => expect.stringContaining(text);

function failing(code: string) {
  return () => {
    throw new KvorumCallError('gone', {
      code,
      retryable: true,
      outcome: 'not-applied',
      grpcCode: 14,
      endpoint: 'n2',
    });
  };
}

test('save finds a follower, and verify and list describe the file', async () => {
  const described = {
    location: file,
    clusterId,
    database: null,
    versionstamp: '00000000000000070000',
  };
  const saved = await backup('save', file, '--output', 'json');
  expect(JSON.parse(saved.out)).toMatchObject({
    ...described,
    bytes: archive.length,
    endpoint: 'n2:4513',
  });
  expect(readFileSync(file)).toEqual(archive);
  expect(JSON.parse((await backup('verify', file, '--output', 'json')).out)).toMatchObject({
    ...described,
    count: 3,
  });
  expect((await backup('list', file)).out).toBe(
    `cluster ${clusterId} as of 2030-01-31T18:00:07.500Z (00000000000000070000)\n`,
  );
});

test('save starts again on other nodes, the leader last', async () => {
  midway = { n2: failing('GRPC'), n3: failing('VIEW_ENDED') };
  expect(await backup('save', file)).toMatchObject({
    code: 0,
    error: containing('n2:4513 failed (gone); starting again'),
  });
  expect(asked).toEqual(['n2', 'n3', 'n1']);
  expect(readFileSync(file)).toEqual(archive);
});

test.each([
  ['every node fails', 6, failing('GRPC')],
  ['the token is revoked', 5, failing('UNAUTHENTICATED')],
  ['the target is too slow', 6, failing('SLOW_READER')],
  ['the user interrupts', 130, () => io.interrupt()],
])('the old file stays if %s', async (_, code, fault) => {
  writeFileSync(file, 'kvorum-backup\nold');
  midway = { n1: fault, n2: fault, n3: fault };
  expect(await backup('save', file)).toMatchObject({ code, out: '' });
  expect(readFileSync(file, 'utf8')).toBe('kvorum-backup\nold');
  expect(readdirSync(directory)).toEqual(['x.kvbackup']);
});

test('a save without a key warns of the name .age, and keeps an encrypted file', async () => {
  expect(await backup('save', `${file}.age`, '--quiet')).toMatchObject({
    code: 0,
    error: containing('is not encrypted'),
  });
  writeFileSync(file, 'age-encryption.org/v1\n');
  expect(await backup('save', file)).toMatchObject({ code: 2, error: containing('--encrypt-to') });
  expect(readFileSync(file, 'utf8')).toBe('age-encryption.org/v1\n');
});

test('standard output gets the archive alone', async () => {
  expect(await backup('save', '-')).toMatchObject({ code: 0, error: containing('saved cluster') });
  expect(io.stdoutBytes).toEqual(archive);
  expect((await backup('save', '-', '--output', 'json')).code).toBe(2);
  io.breakPipe();
  expect(await backup('save', '-')).toMatchObject({
    code: 1,
    error: containing('did not take the whole'),
  });
  io.stdoutIsTerminal = true;
  expect((await backup('save', '-')).code).toBe(2);
});

test('a save to standard output cannot start again, and what it wrote is refused', async () => {
  midway = { n2: failing('GRPC') };
  expect((await backup('save', '-')).code).toBe(6);
  expect(asked).toEqual(['n2']);
  await expect(read(io.stdoutBytes)).rejects.toThrow('incomplete');
});

test('a key from keygen encrypts and decrypts a repository', async () => {
  const key = join(directory, 'key');
  const recipient = (await backup('keygen', key)).out.trim();
  expect(statSync(key).mode & 0o777).toBe(0o600);
  io.files.set(key, readFileSync(key, 'utf8').replaceAll('\n', '\r\n'));
  expect(await backup('keygen', key)).toMatchObject({
    code: 2,
    error: containing('already exists'),
  });
  const repository = join(directory, 'repository/');
  for (const given of [recipient, key]) {
    expect((await backup('save', repository, '--encrypt-to', given)).out).toMatch(
      /\.kvbackup\.age\n$/,
    );
    expect((await backup('verify', repository, '--identity', key)).out).toContain('is intact');
  }
  expect(await backup('verify', repository)).toMatchObject({
    code: 2,
    error: containing('pass --identity'),
  });
  expect(JSON.parse((await backup('list', repository, '--output', 'json')).out)).toMatchObject({
    clusters: [
      {
        clusterId,
        fulls: [{ encrypted: true }],
        restorable: [{ to: { time: '2030-01-31T18:00:07.500Z' } }],
        gaps: [],
        indexOnly: [containing('.kvbackup.age')],
      },
    ],
  });
  expect((await backup('list', repository)).out).toContain('shows a log index in place of');
  expect((await backup('list', repository, '--identity', key)).out).not.toContain('note:');
});

test('bad keys are refused before anything is saved, and never quoted if private', async () => {
  io.files.set('empty', '# nothing\n').set('damaged', 'AGE-SECRET-KEY-1SECRET\n');
  for (const given of [
    'empty',
    'damaged',
    'absent',
    `age1${'q'.repeat(58)}`,
    'AGE-SECRET-KEY-1SECRET',
  ]) {
    expect((await backup('save', file, '--encrypt-to', given)).code).toBe(2);
    expect((await backup('verify', file, '--identity', given)).code).toBe(2);
  }
  expect(io.stderr).not.toContain('1SECRET');
  expect(asked).toEqual([]);
});

test('verify exits with 9 for damage, and with 3 if there is nothing', async () => {
  writeFileSync(file, flipped(archive, 300));
  expect(await backup('verify', file)).toMatchObject({ code: 9, error: containing('is damaged') });
  expect((await backup('verify', `${file}.absent`)).code).toBe(3);
  expect((await backup('verify', directory)).code).toBe(3);
});

test('keygen hides its key from git, and nothing else', async () => {
  const git = (...args: string[]) =>
    execFileSync('git', args, { cwd: directory, encoding: 'utf8' });
  git('init', '--quiet');
  writeFileSync(join(directory, 'a.key'), '');
  for (const name of ['*.key', '[a].key '])
    expect((await backup('keygen', join(directory, name))).error).toContain('added its name');
  expect(git('ls-files', '--others', '--exclude-standard')).toBe('.gitignore\na.key\n');
});

test.each([
  ['repository/', 'repository/'],
  ['repository/', 'repository/clear.kvbackup'],
  ['secret.kvbackup.age', 'clear.kvbackup'],
  ['secret.kvbackup', './'],
])('beside the encrypted %s, a save to %s asks whether to encrypt', async (first, second) => {
  const recipient = (await backup('keygen', join(directory, 'key'))).out.trim();
  expect((await backup('save', join(directory, first), '--encrypt-to', recipient)).code).toBe(0);
  const before = readdirSync(directory, { recursive: true });
  expect(await backup('save', join(directory, second))).toMatchObject({
    code: 2,
    error: containing('--encrypt-to or --no-encrypt'),
  });
  expect(readdirSync(directory, { recursive: true })).toEqual(before);
  expect((await backup('save', join(directory, second), '--no-encrypt')).code).toBe(0);
});
