import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Backend } from '../../../../tools/console/index.ts';
import type { CommandCall, CommandResult } from '../../../../tools/console/server/command.ts';
import type { Undo } from '../../../../tools/console/server/history/types.ts';
import { collectGarbage } from '../../../support/collect-garbage.ts';
import { openMemoryBackend, openTestConsole } from '../server/test-console.ts';

const none = { count: 0, examples: [] };
const effects = { restored: none, reverted: none, removed: none };
const restored = { count: 1, examples: [{ key: ['a', { $bigint: '7' }] }] };
const report = {
  database: 'shop',
  commits: 1,
  alreadyUndone: 0,
  expired: 0,
  inside: { ...effects, restored },
  outside: effects,
  left: { writtenSince: none, tied: none, refused: none, tooLarge: none },
};
const body = { prefix: '["--yes"]', fromMs: 1000, toMs: 2000, only: 'deletes', isPartial: false };

/** A console whose commands end when the test says so. */
async function open() {
  const calls: (CommandCall & { signal: AbortSignal; end: (result: CommandResult) => void })[] = [];
  const run = async (call: CommandCall, signal: AbortSignal) => {
    // A real command listens too. In Node.js 26.1, a combined signal without a listener forgets a collected source.
    signal.addEventListener('abort', () => undefined);
    return await new Promise((end) => calls.push({ ...call, signal, end }));
  };
  const memory = await openMemoryBackend();
  const cluster = { catalog: { databases: async () => [] }, backups: { run, source: '/backups' } };
  const database = () => memory.database(undefined);
  const backend = { ...memory, database, cluster: () => cluster } as unknown as Backend;
  const { request } = await openTestConsole(backend);
  const send = async (method: string, path: string, json?: unknown) => {
    const response = await request(method, `/api/history/undo${path}`, json);
    return { status: response.status, ...((await response.json()) as { id: string; undo: Undo }) };
  };
  const latest = async () => {
    await setImmediate();
    return (await send('GET', '')).undo;
  };
  return { calls, send, latest };
}

test('writes only after a finished preview, with the same options, and once', async () => {
  const { calls, send, latest } = await open();
  const { id } = await send('POST', '?db=shop', body);
  expect((await send('POST', `/${id}/confirm`, {})).status).toBe(409);
  calls[0]?.end({ json: report });
  const key = [{ segment: 'a' }, { segment: '7n' }];
  expect(await latest()).toMatchObject({
    outcome: { inside: { restored: { examples: [{ key }] } } },
  });
  expect((await send('POST', `/${id}/confirm`, {})).status).toBe(202);
  const options = [
    '--prefix=%2D-yes/',
    '--from=1970-01-01T00:00:01.000Z',
    '--to=1970-01-01T00:00:02.000Z',
    '--only=deletes',
    '--db=shop',
    '--source=/backups',
  ];
  expect(calls.map((call) => call.options)).toEqual([
    [...options, '--dry-run'],
    [...options, '--yes'],
  ]);

  expect((await send('POST', '', body)).status).toBe(409);
  await send('DELETE', `/${id}`, {});
  expect(calls[1]?.signal.aborted).toBe(false);
  calls[1]?.end({ json: { ...report, left: {} } });
  expect(await latest()).toMatchObject({ state: 'failed', isPreview: false });
  expect((await send('POST', `/${id}/confirm`, {})).status).toBe(409);
});

test('a new preview stops the one before, and a span ends in the past', async () => {
  const { calls, send, latest } = await open();
  const first = await send('POST', '', body);
  const { id } = await send('POST', '', { ...body, toMs: Date.now() + 60_000 });
  calls[0]?.end({ json: report });
  expect(await latest()).toMatchObject({ id, state: 'running' });
  expect((await latest()).request.toMs).toBeLessThanOrEqual(Date.now());
  expect((await send('POST', `/${first.id}/confirm`, {})).status).toBe(409);
  await send('DELETE', `/${id}`, {});
  collectGarbage();
  expect(calls.map(({ signal }) => signal.aborted)).toEqual([true, true]);
  expect((await send('POST', '', { ...body, fromMs: 2000 })).status).toBe(400);
});
