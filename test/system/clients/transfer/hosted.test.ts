/** Plain imports and exports from a hosted database. */
import { expect, test } from 'vitest';
import { sourceToken } from '../../../support/transfer/hosted-source.ts';
import { shareMoving } from '../../../support/transfer/moving.ts';
import { runTransfer } from '../../../support/transfer/run-command.ts';

const start = shareMoving();

test.each([[['--keep-versionstamps']], [['--keep-versionstamps', '--map-versionstamps', 'log/']]])(
  'an import with the flags %j resumes after the last key, although the source has changed',
  async (flags) => {
    const { hosted, kv, run } = await start();
    for (let id = 0; id < 5000; id += 1) hosted.set(['log', hosted.nextStamp], id);
    hosted.onRead = () => (hosted.seen.entries > 3000 ? 503 : undefined);
    expect(await run('import', hosted.url, ...flags, '--source-wait', '0')).toMatch(
      /^exit 6: .*running the import again resumes it/,
    );
    hosted.onRead = () => undefined;
    hosted.seen.entries = 0;
    hosted.set(['before'], 1);
    expect(await run('import', hosted.url, ...flags)).toContain('imported 5000 entries');
    expect(hosted.seen.entries).toBeLessThan(2500);
    expect(await kv.count({ prefix: [] })).toBe(5000);
  },
);

test.each(['saved.sqlite3', 'saved.ndjson.gz'])('%s needs no cluster', async (name) => {
  const { hosted, run, path, stored, wanted } = await start();
  for (const value of [{ at: new Date(5) }, 7n, Uint8Array.of(1)])
    hosted.set([value.constructor.name], value);
  const args = ['export', path(name), '--from', hosted.url, '--output', 'json'];
  const printed = await runTransfer(args, { environment: { KVORUM_SOURCE_TOKEN: sourceToken } });
  expect(JSON.parse(printed.trim().split('\n').at(-1))).toMatchObject({
    entries: 3,
    read: { entries: 3, readUnits: 2 },
  });
  expect(await run('import', path(name))).toContain('imported 3 entries');
  expect(await stored()).toEqual(wanted());
  // Deno writes a later version of V8's format than a text file gets back.
  hosted.entries.find(({ encoding }) => encoding === 1).value[1] ^= 15 ^ 16;
  expect(await run('import', hosted.url, '--verify')).toContain('equals');
});

test('a plain import gives expiries by prefix', async () => {
  const { hosted, kv, run } = await start();
  for (const name of ['sessions', 'users']) hosted.set([name, 1], 1);
  await run('import', hosted.url, '--expire', 'sessions/=1h');
  const entries = await kv.getMany(
    [
      ['sessions', 1],
      ['users', 1],
    ],
    { withExpiry: true },
  );
  expect(
    entries.map(({ expireAt }) => expireAt && Math.round((expireAt - Date.now()) / 60_000)),
  ).toEqual([60, null]);
});

async function startChat() {
  const moving = await start();
  const { hosted, kv } = moving;
  const post = (text) => {
    const stamp = hosted.nextStamp;
    hosted.set(['chat', 'lobby', stamp], text);
    hosted.set(['last'], { stamp, text: 'ő' });
  };
  for (let id = 0; id < 2000; id += 1) post(id);
  for (let id = 0; id < 2000; id += 1) hosted.set(['before the chat', id], id);
  hosted.set(['ids', '0100aaaaaaaaaaaaaaaa'], 'a random id');
  const log = async () =>
    (await Array.fromAsync(kv.list({ prefix: ['chat'] }))).map(({ value }) => value);
  return { ...moving, post, log };
}

test('nothing is imported from a URL or its export until the keys with versionstamps are mapped or kept', async () => {
  const { hosted, run, path, stored, wanted } = await startChat();
  await run('export', path('chat.sqlite3'), '--from', hosted.url);
  for (const source of [hosted.url, path('chat.sqlite3')])
    for (const flags of [[], ['--sync'], ['--dry-run']])
      expect(await run('import', source, ...flags)).toMatch(
        /^exit 4: .*add --map-versionstamps chat\/, .*add --keep-versionstamps$/,
      );
  expect(await stored()).toEqual([]);
  expect(await run('import', hosted.url, '--map-versionstamps', 'chat/', '--dry-run')).toContain(
    'stay unchanged: 1, as under the key ["last"]',
  );
  await run('import', hosted.url, '--sync', '--keep-versionstamps');
  expect(await stored()).toEqual(wanted());
  expect(await run('import', hosted.url, '--verify')).toContain('equals');
});

test('mapped keys keep their order, in repeats too, and new keys come after them', async () => {
  const { hosted, kv, sync, verify, post, log } = await startChat();
  const flags = ['--map-versionstamps', 'chat/'];
  expect(await sync(...flags)).toContain('mapped from 0100… to 0001…: 2000');
  post(2000);
  expect(await sync('--delete')).toContain('1 added, 1 changed, 0 deleted');
  hosted.set(['chat', 'lobby', '007'], 'between the two forms');
  expect(await sync(...flags, '--delete')).toContain('1 added, 0 changed, 0 deleted');
  hosted.delete(['chat', 'lobby', '007']);
  expect(await sync(...flags, '--delete')).toContain('1 deleted');
  expect(await verify(...flags)).toContain('equals');
  await kv.set(['chat', 'lobby', kv.commitVersionstamp()], 2001);
  expect(await log()).toEqual(Array.from({ length: 2002 }, (_, id) => id));
  expect((await kv.get(['ids', '0100aaaaaaaaaaaaaaaa'])).value).toBe('a random id');
  hosted.set(['chat', '01ffffffffffffff0000'], 0);
  expect(await verify(...flags)).toMatch(/^exit 4: .*cannot be mapped/);
});

test('a verification prints each rule with its count, and refuses an expiry from another rule', async () => {
  const { hosted, run, verify } = await start();
  for (const name of ['sessions', 'users']) hosted.set([name, 1], 1);
  await run('import', hosted.url, '--expire', 'users/=1h');
  expect(await verify('--expire', 'users/=1h', '--expire', 'codes/=1h')).toMatch(
    /equals.*\n--expire users\/=1h: 1 entry, expiring at .*\n--expire codes\/=1h: 0 entries\nnot compared: .*renewed.*\nnot compared: .*expiries.*\nnot compared: .*messages/,
  );
  for (const flags of [[], ['--expire', 'sessions/=1h'], ['--expire', 'users/=7d']])
    expect(await verify(...flags)).toMatch(/^exit 4: .*expiry .*\["users",1\]/);
});

test('a verification finds a login that the source has renewed since the last pass', async () => {
  const { hosted, sync, verify } = await start();
  for (const id of [1, 2]) hosted.set(['sessions', id], 'ada');
  await sync('--expire', 'sessions/=1h');
  hosted.set(['sessions', 1], 'ada');
  expect(await verify()).toMatch(/^exit 4: .*the expiry is outdated.* the key \["sessions",1\]$/);
  await sync();
  expect(await verify()).toMatch(/equals.*\n--expire sessions\/=1h: 2 entries/);
});
