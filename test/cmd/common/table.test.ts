import { stripVTControlCharacters } from 'node:util';
import { expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { formatTable } from '../../../cmd/common/table.ts';
import { displayWidth } from '../../../cmd/common/terminal-text.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { SampleCluster } from '../../tools/doctor/sample-cluster.ts';
import { FakeClient } from '../fake-client.ts';
import { FakeIo } from '../fake-io.ts';
import { runCommand } from '../run-command.ts';

const header = ['NAME', 'ID', 'NOTE', 'VALUE'];
const rows = [
  ['reports/2030/january', '0123456789abcdef', 'is receiving a snapshot', `"${'日本'.repeat(20)}"`],
  ['b', 'fedcba9876543210', '', '1'],
];
const linesAt = (columns?: number) =>
  formatTable(header, rows, { color: false, columns }).split('\n');

function run(line: string, client: FakeClient, stdoutColumns?: number) {
  const io = Object.assign(new FakeIo(), {
    stdoutIsTerminal: stdoutColumns !== undefined,
    stdoutColumns,
  });
  return runCommand(line.split(' '), { io, clock: immediateClock, openClient: () => client });
}

test('a table shortens values, then wraps between words, and keeps names and ids whole', () => {
  expect(linesAt(72)).toEqual([
    'NAME                  ID                NOTE        VALUE',
    'reports/2030/january  0123456789abcdef  is          "日本日本日本日本日…',
    '                                        receiving',
    '                                        a snapshot',
    'b                     fedcba9876543210              1',
  ]);
});

test('a table fits every usual width, and is unchanged in a pipe or a wide terminal', () => {
  for (let columns = 40; columns <= 160; columns += 1)
    expect(Math.max(...linesAt(columns).map(displayWidth))).toBeLessThanOrEqual(columns);
  expect(linesAt()[1]).toBe(rows[0]?.join('  '));
  expect([linesAt(200), linesAt(Infinity)]).toEqual([linesAt(), linesAt()]);
  expect(linesAt(1).length).toBeGreaterThan(2);
});

test('a shortened address keeps its port', () => {
  const options = { color: false, columns: 20 };
  expect(formatTable(['NODE', 'GRPC'], [['n1', 'node1.example:4513']], options)).toBe(
    'NODE  GRPC\nn1    node1.ex…:4513',
  );
});

test('a list fits the terminal, and a later chunk may widen a column', async () => {
  const client = new FakeClient();
  for (const name of ['a', 'b', 'a-longer-key', 'd']) {
    const value = { encoding: 'bytes', bytes: Buffer.from(name.repeat(20)) } as const;
    client.add({ key: encodeKey([name]), value, versionstamp: new Uint8Array(10) });
  }
  const { stdout } = await run('kv list --no-color', client, 60);
  expect(Math.max(...stdout.split('\n').map(displayWidth))).toBe(60);
  expect(stdout).toMatch(/^a-longer-key {2}.*… {2}0{20}$/m);
  expect((await run('kv list', client)).stdout).not.toContain('…');
});

test('an empty list says so on a terminal only', async () => {
  const client = new FakeClient();
  expect(await run('kv list', client, 80)).toEqual({ code: 0, stdout: '', stderr: 'no entries\n' });
  expect((await run('token list', client, 80)).stdout).toMatch(/\nno entries\n$/);
  for (const [line, columns] of [['kv list'], ['token list'], ['kv list --json', 80]] as const)
    expect(JSON.stringify(await run(line, client, columns))).not.toContain('no entries');
});

test('status colors the health and the states, and stays aligned', async () => {
  const { client, endpoints } = new SampleCluster().kill('n3');
  const status = `status --endpoint ${endpoints.join(',')}`;
  const { stdout } = await run(status, client, 200);
  for (const text of [
    '\u001B[33mdegraded\u001B',
    '\u001B[31munreachable\u001B',
    '\u001B[32mok\u001B',
  ])
    expect(stdout).toContain(text);
  const plain = (await run(status, client)).stdout;
  expect(stripVTControlCharacters(stdout)).toBe(plain);
  expect((await run(`${status} --no-color`, client, 200)).stdout).toBe(plain);
  const narrow = (await run(status, client, 70)).stdout.split('\n');
  expect(Math.max(...narrow.map(displayWidth))).toBeLessThanOrEqual(70);
});
