/** What a pass remembers, and the forms of `--expire`. */
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { shareMoving } from '../../support/transfer/moving.ts';

const start = shareMoving();
const at = new Date('2099-01-31T18:00:00Z');

const expiryOf = async (kv, ...key) => (await kv.get(key, { withExpiry: true })).expireAt;

test('a pass remembers --expire until it is replaced or forgotten, but never --delete', async () => {
  const { hosted, kv, sync, verify } = await start();
  for (const name of ['codes', 'gone', 'sessions']) hosted.set([name, 1], 1);
  expect(await sync('--delete', '--expire', 'sessions/=7d')).toContain(
    'later passes and --verify remember --expire sessions/=7d\n',
  );
  hosted.set(['sessions', 2], 1);
  hosted.delete(['gone', 1]);
  expect(await sync()).toMatch(
    /last pass: --expire sessions\/=7d;.*1 added, 0 changed, 0 deleted/s,
  );
  expect(await expiryOf(kv, 'sessions', 2)).not.toBeNull();
  await sync('--delete');
  expect(await verify()).toContain('equals');
  expect(await sync('--expire', 'codes/=1h', '--dry-run')).toContain('would remember');
  expect(await sync('--expire', 'codes/=1h')).toContain(
    'remember --expire codes/=1h, instead of --expire sessions/=7d',
  );
  expect(await expiryOf(kv, 'sessions', 2)).toBeNull();
  expect(await sync('--forget', 'delete')).toMatch(/^exit 2: .*is not all, or one of/);
  expect(await sync('--forget', 'expire')).toContain('remember no options');
  expect(await expiryOf(kv, 'codes', 1)).toBeNull();
  expect(await sync()).not.toContain('remember');
});

test('the options of a file are remembered for that file and prefix, unless the pass is refused', async () => {
  const { run, path, kv } = await start();
  const names = Array.from({ length: 150 }, (_, id) => `column${id}`);
  const table = (count) => `id,${names.join()}\n1,${names.map(() => count).join()}\n`;
  const types = names.map((name) => `${name}=number`).join();
  const sync = (file, ...flags) => run('import', path(file), '--sync', '--delete', ...flags);
  writeFileSync(path('a.csv'), table(1));
  await sync('a.csv', '--key', 'items/{id}', '--type', types);
  writeFileSync(path('a.csv'), table(2));
  expect(await sync('a.csv', '--key', 'wrong/{id}')).toMatch(/^exit 4: .*--allow-mass-delete$/);
  expect(await sync('a.csv')).toContain('0 added, 1 changed');
  expect((await kv.get(['items', '1'])).value.column149).toBe(2);
  expect(await run('import', path('a.csv'), '--verify')).toContain('equals');
  writeFileSync(path('b.csv'), table(2));
  expect(await sync('b.csv', '--discard-changes')).toMatch(/^exit 2: .*--key/);
  expect(await sync('a.csv', '--prefix', 'items/')).toMatch(/^exit 2: .*--key/);
  expect(await sync('a.csv', '--key', 'other/{id}', '--allow-mass-delete')).toContain('1 deleted');
});

test('an empty prefix gets a note', async () => {
  const { hosted, run } = await start();
  hosted.set(['users', 1], 1);
  expect(await run('import', hosted.url, '--expire', '=7d')).toContain(
    'note: --expire =7d has an empty prefix',
  );
});

test.each([[[]], [['--sync']]])('an import with %j takes expiries from a field', async (flags) => {
  const { hosted, kv, run } = await start();
  const times = [at, at.toISOString(), '2099-01-31 19:00:00+01', +at, at / 1000, BigInt(+at)];
  const nevers = [undefined, null, '', 0, -1, Infinity];
  for (const [id, until] of [...times, ...nevers].entries()) hosted.set(['links', id], { until });
  hosted.set(['links', 'plain'], 'https://example.com');
  hosted.set(['links', 'past'], { until: new Date(0) });
  hosted.set(['links', 'own', 1], { cookie: { end: '2099-01-31 19:00' } });
  hosted.set(['users', 1], { until: at });
  const rules = ['links/={until}', 'links/own/={cookie.end:Europe/Berlin}', 'users/={typo}'];
  const expire = rules.flatMap((rule) => ['--expire', rule]);
  expect(await run('import', hosted.url, ...flags, ...expire)).toContain('has the field "typo"');
  const entries = await Array.fromAsync(kv.list({ prefix: [] }, { withExpiry: true }));
  expect(entries.map(({ expireAt }) => expireAt && new Date(expireAt))).toEqual([
    at,
    null,
    ...times.map(() => at),
    ...nevers.map(() => null),
    null,
  ]);
  expect(await run('import', hosted.url, '--verify', ...expire)).toContain('equals');
});

test.each([
  [3600, 'name its unit'],
  [253_402_300_799, '{until:unix-seconds}'],
  ['2099-01-31 18:00', '{until:UTC}'],
  [{ day: 1 }, 'it must be a Date'],
])('a file with the time %j is refused, and writes nothing', async (until, advice) => {
  const { hosted, run, path, stored } = await start();
  for (let id = 0; id < 2100; id += 1) hosted.set(['links', id], { until: id < 2099 ? at : until });
  await run('export', path('old.sqlite3'), '--from', hosted.url);
  const load = (...flags) => run('import', path('old.sqlite3'), '--keep-versionstamps', ...flags);
  for (const flags of [[], ['--sync']]) {
    const result = await load(...flags, '--expire', 'links/={until}');
    expect(result).toMatch(/^exit 2: .*the key \["links",2099\]/);
    expect(result).toContain(advice);
  }
  expect(await stored()).toEqual([]);
});
