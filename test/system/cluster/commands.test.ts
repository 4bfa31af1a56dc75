/** Runs the compiled CLI against a real cluster: every value type, output format and exit code. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  program,
  TestCluster,
  TestProcess,
  waitFor,
} from '../../support/cluster/cluster-process.ts';

type Ended = {
  readonly code: number | null;
  readonly stdout: Buffer;
  readonly stderr: string;
};

let cluster: TestCluster;
let directory = '';
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'kvorum-commands-'));
  cluster = await TestCluster.start();
  await output(['kv', 'set', 'words', '"text"']);
});
afterAll(async () => {
  await cluster.close();
  rmSync(directory, { recursive: true, force: true });
});

function endpoints(): string {
  return cluster.nodes.map(({ endpoint }) => endpoint).join(',');
}

/** Runs the CLI with `args`, and writes `input` to its standard input. */
async function kvorum(args: readonly string[], input: Uint8Array | string = ''): Promise<Ended> {
  const child = spawn(process.execPath, [program, ...args], {
    env: { KVORUM_ENDPOINT: endpoints() },
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  const out: Uint8Array[] = [];
  let stderr = '';
  child.stdout.on('data', (chunk: Uint8Array) => out.push(chunk));
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
  });
  // A program that does not read its input closes it early.
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  return { code, stdout: Buffer.concat(out), stderr };
}

/** Returns the standard output of a command that must succeed. */
async function output(args: readonly string[], input: Uint8Array | string = ''): Promise<string> {
  const { code, stdout, stderr } = await kvorum(args, input);
  expect({ args, code, stderr }).toEqual({ args, code: 0, stderr: '' });
  return stdout.toString('utf8');
}

const everyByte = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));

test('bytes from a file and from standard input are read back unchanged', async () => {
  const path = join(directory, 'bytes');
  writeFileSync(path, everyByte);
  await output(['kv', 'set', 'from/file', '--type', 'file', path]);
  await output(['kv', 'set', 'from/stdin', '--type', 'file', '-'], everyByte);
  for (const key of ['from/file', 'from/stdin']) {
    expect((await kvorum(['kv', 'get', key, '--output', 'raw'])).stdout).toEqual(everyByte);
  }
});

test.each([
  ['ünï/日本/🎉', 'text', 'héllo', 'héllo'],
  [':empty', 'json', '{"a":[1,null]}', '{"a":[1,null]}'],
  ['["x/y",42,true]', 'u64', '18446744073709551615', '18446744073709551615'],
  ['#-1.5/42n/0xff', 'bigint', '-12345678901234567890', '-12345678901234567890'],
])('the entry %s of type %s is stored and read', async (key, type, text, raw) => {
  expect(await output(['kv', 'set', key, text, '--type', type])).toMatch(/^[0-9a-f]{20}\n$/);
  expect(await output(['kv', 'get', key, '--output', 'raw'])).toBe(`${raw}\n`);
});

test('a blob is stored, given an expiry, read back and deleted with its range', async () => {
  const blob = Buffer.alloc(1_000_000, everyByte);
  const path = join(directory, 'blob');
  await output(['kv', 'blob', 'put', 'blobs/a', '-'], blob);
  await output(['kv', 'expiry', 'blobs/a', '--expire-at', '2999-01-01']);
  expect(await output(['kv', 'list', 'blobs', '--with-expiry'])).toContain('2999-01-01T00:00');
  const since = (await output(['kv', 'blob', 'get', 'blobs/a', path])).trim();
  expect(readFileSync(path).equals(blob)).toBe(true);
  await output(['kv', 'delete', '--prefix', 'blobs/', '--yes']);
  expect((await kvorum(['kv', 'expiry', 'blobs/a', '--clear'])).code).toBe(3);
  const watch = ['kv', 'watch', '--prefix', '', '--since', since, '--output', 'ndjson'];
  const watcher = spawn(process.execPath, [program, ...watch, '--endpoint', endpoints()]);
  const [line] = (await once(watcher.stdout, 'data')) as unknown[];
  watcher.kill();
  expect(JSON.parse(String(line))).toMatchObject({
    resync: 'rangeDeleted',
    range: { prefix: ['blobs'] },
  });
});

test('every node accepts a value of the maximum size', async () => {
  const value = Buffer.alloc(65_536, 7);
  for (const { endpoint, name } of cluster.nodes) {
    const key = `great/${name}`;
    await output(['--endpoint', endpoint, 'kv', 'set', key, '--type', 'file', '-'], value);
    const { stdout } = await kvorum(['--endpoint', endpoint, 'kv', 'get', key, '--output', 'raw']);
    expect(stdout).toEqual(value);
  }
});

test('a listener lets its command finish on the first SIGTERM, and ends it on the second', async () => {
  const queue = ['--topic', 'stopped', '--endpoint', endpoints()];
  for (const isGraceful of [true, false]) {
    const gate = join(directory, `gate-${isGraceful}`);
    const ended = join(directory, `ended-${isGraceful}`);
    const exec = `trap 'touch ${ended}; exit 1' TERM; echo begun; until [ -e ${gate} ]; do sleep 0.05; done`;
    const listening = new TestProcess(['queue', 'listen', '--exec', exec, ...queue]);
    await output(['queue', 'send', '1', ...queue]);
    const sees = async (text: string): Promise<void> => {
      await waitFor(text, () => (listening.output.includes(text) ? true : undefined));
    };
    await sees('begun');
    listening.signal('SIGTERM');
    await sees('waiting for 1 running command');
    if (isGraceful) writeFileSync(gate, '');
    else listening.signal('SIGTERM');
    expect((await listening.exited).code).toBe(130);
    const left: unknown = JSON.parse(await output(['queue', 'peek', '--output', 'json', ...queue]));
    expect(left).toHaveLength(isGraceful ? 0 : 1);
    if (!isGraceful)
      await waitFor('the command to end', () => (existsSync(ended) ? true : undefined));
  }
});

test('a list of many chunks is complete in every format, and its reader may exit early', async () => {
  const mutations = Array.from({ length: 1_000 }, (_, at) => {
    return { type: 'set', key: ['many', at], value: 'x'.repeat(500) };
  });
  await output(['kv', 'atomic', '--from', '-'], JSON.stringify({ mutations }));
  expect(await output(['kv', 'count', 'many'])).toBe('1000\n');
  const lines = (await output(['kv', 'list', 'many', '--output', 'ndjson'])).trimEnd().split('\n');
  expect(lines).toHaveLength(1_000);
  const document: unknown = JSON.parse(await output(['kv', 'list', 'many', '--output', 'json']));
  expect(document).toHaveProperty('entries.length', 1_000);
  const child = spawn(process.execPath, [program, 'kv', 'list', 'many'], {
    env: { KVORUM_ENDPOINT: endpoints() },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let stderr = '';
  child.stderr.on('data', (text: Buffer) => {
    stderr += text.toString();
  });
  child.stdout.once('data', () => {
    child.stdout.destroy();
  });
  const code = await new Promise((resolve) => {
    child.once('close', resolve);
  });
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
});

test('output that cannot be written is an error', async () => {
  const full = openSync('/dev/full', 'w');
  const child = spawn(process.execPath, [program, 'kv', 'count'], {
    env: { KVORUM_ENDPOINT: endpoints() },
    stdio: ['ignore', full, 'ignore'],
  });
  const code = await new Promise((resolve) => {
    child.once('close', resolve);
  });
  expect(code).toBe(1);
});

describe('exit codes', () => {
  test.each([
    [0, ['status']],
    [0, ['--version']],
    [0, ['help', 'kv', 'set']],
    [1, ['kv', 'sum', 'words', '1']],
    [2, []],
    [2, ['kv', 'gett', 'a']],
    [2, ['kv', 'get', '']],
    [2, ['kv', 'set', 'a', '{']],
    [2, ['kv', 'set', 'a', '--type', 'file', '/nowhere']],
    [2, ['start', '--name', 'no spaces']],
    [2, ['up', '--nodes', 'x']],
    [3, ['kv', 'get', 'nowhere']],
    [4, ['kv', 'atomic', '--check', 'words=absent', '--set', 'words=1']],
    [5, ['kv', 'get', 'words', '--token-file', 'WRONG']],
    [5, ['status', '--token-file', 'WRONG']],
    [6, ['--endpoint', '127.0.0.1:1', '--timeout', '300ms', 'kv', 'get', 'a']],
    [6, ['--endpoint', '127.0.0.1:1', '--timeout', '300ms', 'kv', 'set', 'a', '1']],
    [6, ['--endpoint', '127.0.0.1:1', 'status']],
    [8, ['kv', 'set', 'a', '--type', 'file', '/dev/zero']],
    [8, ['kv', 'set', 'k'.repeat(2047), '1']],
    [8, ['kv', 'get', 'k'.repeat(2047)]],
    [0, ['kv', 'set', 'k'.repeat(2046), '1']],
  ])('%i: kvorum %j', async (code, args) => {
    const wrongToken = join(directory, 'wrong-token');
    writeFileSync(wrongToken, 'not-a-token-of-this-cluster\n');
    const ended = await kvorum(args.map((arg) => (arg === 'WRONG' ? wrongToken : arg)));
    expect({ code: ended.code, stderr: ended.stderr }).toMatchObject({ code });
    expect(ended.stderr).toMatch(code === 0 ? /^$/ : /^(?:error|Usage): /);
  });

  test('7 for a write that was sent and got no response, 6 for a read', async () => {
    // The client identifies the cluster before it sends a write, so those calls get a response.
    const silent = createServer().on('stream', (stream, headers) => {
      stream.on('error', () => undefined);
      if (!/\/(Identify|Status)$/.test(headers[':path'] ?? '')) return;
      const unimplemented = { 'content-type': 'application/grpc', 'grpc-status': '12' };
      stream.respond(unimplemented, { endStream: true });
    });
    await new Promise<void>((resolve) => {
      silent.listen(0, '127.0.0.1', resolve);
    });
    const address = silent.address();
    const port = typeof address === 'object' ? address?.port : undefined;
    const options = ['--endpoint', `127.0.0.1:${port}`, '--timeout', '2s', '--output', 'json'];
    const write = await kvorum([...options, 'kv', 'set', 'k', '1']);
    expect(write.code).toBe(7);
    expect(JSON.parse(write.stderr)).toMatchObject({ error: { outcome: 'unknown', exitCode: 7 } });
    expect((await kvorum([...options, 'kv', 'get', 'k'])).code).toBe(6);
    silent.close();
  });

  test('6 or 7, never 0, without a quorum', async () => {
    await using minority = await TestCluster.start();
    const [survivor, ...others] = minority.nodes;
    await Promise.all(others.map(async (node) => await node.kill()));
    const options = ['--endpoint', survivor?.endpoint ?? '', '--timeout', '2s'];
    expect([6, 7]).toContain((await kvorum([...options, 'kv', 'set', 'k', '1'])).code);
    expect((await kvorum([...options, 'kv', 'get', 'k'])).code).toBe(6);
    const status = await kvorum([...options, 'status']);
    expect(status.code).toBe(6);
    expect(status.stdout.toString()).toContain('unavailable');
  });

  test('130 after Ctrl-C', async () => {
    const child = spawn(process.execPath, [program, 'kv', 'set', 'k', '-'], {
      env: { KVORUM_ENDPOINT: endpoints() },
      stdio: ['pipe', 'ignore', 'pipe'],
    });
    const code = new Promise((resolve) => {
      child.once('close', resolve);
    });
    // More than the pipe buffers: once the write completes, the program is running and waits for end of input.
    await new Promise((resolve) => child.stdin.write(Buffer.alloc(500_000, ' '), resolve));
    child.kill('SIGINT');
    expect(await code).toBe(130);
  });

  test('0 for a write applied once and 7 for an unknown outcome, while the leader is killed', async () => {
    await using failing = await TestCluster.start();
    const list = failing.nodes.map(({ endpoint }) => endpoint).join(',');
    const sums = 12;
    const add = async (): Promise<number | null> =>
      (await kvorum(['--endpoint', list, '--timeout', '10s', 'kv', 'sum', 'n', '1'])).code;
    const codes: (number | null)[] = [];
    for (let count = 0; count < sums; count++) {
      const adding = add();
      if (count === 2) await (await failing.waitForLeader()).kill();
      codes.push(await adding);
    }
    const done = codes.filter((code) => code === 0).length;
    const unknown = codes.filter((code) => code === 7).length;
    const read = await kvorum(['--endpoint', list, 'kv', 'get', 'n', '--output', 'raw']);
    const total = Number(read.stdout.toString());
    expect(done + unknown).toBe(sums);
    expect(unknown).toBeLessThan(2);
    expect(total).toBeGreaterThanOrEqual(done);
    expect(total).toBeLessThanOrEqual(done + unknown);
  });
});
