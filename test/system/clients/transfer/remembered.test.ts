/** What a pass remembers, and the forms of `--expire`. */
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { shareMoving } from '../../../support/transfer/moving.ts';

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

test('the options of a file are remembered for that file, unless the pass is refused', async () => {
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
  expect(await sync('a.csv', '--prefix', 'items/')).toMatch(/^exit 4: .*a shorter --prefix/);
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
  hosted.set(['links', 'past'], { until: new Date('2020-01-01') });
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

test('a pass and --verify count the entries whose time has passed', async () => {
  const { run, path } = await start();
  writeFileSync(path('a.csv'), 'id,created\n1,2020-01-01\n2,2020-01-02\n');
  const flags = ['--key', 'users/{id}', '--expiry-field', 'created'];
  expect(await run('import', path('a.csv'), '--sync', ...flags)).toContain('2 already expired');
  expect(await run('import', path('a.csv'), '--verify')).toContain(
    'not compared: 2 entries of the source, whose time has passed',
  );
});

test('a zero date means never, and is not taken for a time that has passed', async () => {
  const { hosted, kv, sync, run, path } = await start();
  const zeros = [new Date(0), '0001-01-01T00:00:00Z', '1970-01-01 00:00:00+00'];
  for (const [id, until] of zeros.entries()) hosted.set(['links', id], { until });
  expect(await sync('--expire', 'links/={until}')).toMatch(/zero date.*3 added/s);
  expect(await expiryOf(kv, 'links', 1)).toBeNull();
  hosted.set(['links', 3], { until: '1970-01-02T00:00:00Z' });
  expect(await sync()).toMatch(/^exit 2: .*after 2001/s);
  writeFileSync(path('a.csv'), 'id,until\n1,0001-01-01T00:00:00Z\n');
  expect(
    await run('import', path('a.csv'), '--key', 'users/{id}', '--expiry-field', 'until'),
  ).toContain('is not a time after 2001');
});

test('a pass over a part of the keys obeys the pass over all of them', async () => {
  const { hosted, kv, sync, verify } = await start();
  hosted.set(['codes', 'new', 1], 1);
  await sync('--expire', 'codes/=7d');
  expect(await verify('--prefix', 'codes/')).toContain('equals');
  await kv.delete(['codes', 'new', 1]);
  for (const prefix of ['codes/', 'codes/new/'])
    expect(await sync('--prefix', prefix)).toMatch(/^exit 4: .*a shorter --prefix, or none/s);
  expect((await kv.get(['codes', 'new', 1])).value).toBeNull();
});

test('another file does not switch off the limit on deletions', async () => {
  const { run, path } = await start();
  writeFileSync(path('mon.csv'), 'id,n\n1,1\n2,2\n');
  writeFileSync(path('tue.csv'), 'id,n\n');
  const flags = ['--sync', '--delete', '--key', 'users/{id}'];
  await run('import', path('mon.csv'), ...flags, '--type', 'n=number');
  expect(await run('import', path('tue.csv'), ...flags, '--discard-changes')).toMatch(
    /^exit 4: .*--allow-mass-delete$/,
  );
  expect(
    await run('import', path('tue.csv'), ...flags, '--discard-changes', '--allow-mass-delete'),
  ).toMatch(/not remembered for another file: --type n=number.*2 deleted/s);
});

test('--verify says when it cannot see renewals, and accepts an entry that was copied again', async () => {
  const { hosted, sync, verify, run } = await start();
  const flags = ['--expire', 'sessions/=7d'];
  hosted.set(['sessions', 1], 'ada');
  await run('import', hosted.url, ...flags);
  expect(await verify(...flags)).toContain('not compared: whether the source has renewed');
  await sync(...flags, '--discard-changes');
  expect(await verify()).not.toContain('renewed');
  hosted.set(['sessions', 1], 'ada');
  await run('import', hosted.url, ...flags, '--if-exists', 'overwrite');
  expect(await verify()).toContain('equals');
});
