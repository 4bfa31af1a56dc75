/** An export has the indexes and schedules, and an import creates them. */
import { readFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { encodeKey, encodeWhere } from '../../../api/model/index.ts';
import { serialize } from '../../../api/values/index.ts';
import { IndexCalls } from '../../../client/core/index.ts';
import { isDefinition } from '../../../tools/transfer/item.ts';
import { openMemoryDatabase } from './memory-database.ts';

const users = encodeKey(['users']);
const user = (id: number, email: string) =>
  `${JSON.stringify({ key: ['users', id], value: { email } })}\n`;
const byEmail = { name: 'by_email', prefix: users, fields: ['email'], unique: true };
const report = { name: 'report', cron: '0 3 29 2 *', payload: serialize('é') };
// The import gives new versionstamps, and a message that is overdue a new time.
const linesOf = (text: Buffer) =>
  text.toString().replaceAll(/"(?:versionstamp|dueAt)":"[^"]+"/g, '');

async function start() {
  const database = await openMemoryDatabase();
  const definitions = async () => (await database.items()).filter(isDefinition);
  const names = async () => (await definitions()).map(({ name }) => name);
  return { ...database, indexes: new IndexCalls(database.kv), definitions, names };
}

async function startSource() {
  const from = await start();
  await from.load(user(1, 'ada'));
  await from.indexes.create(byEmail);
  const selection = { depth: 2, leadingParts: 1, where: encodeWhere({ open: true, at: null }) };
  const prefix = encodeKey(['orders', 1n]);
  await from.indexes.create({ name: 'open', prefix, fields: ['tags[]', 'n'], ...selection });
  const message = { topic: 'mail', orderingKey: 'k', backoffSchedule: { intervalsMs: [] } };
  await from.queues.setSchedule({
    ...report,
    timeZone: 'Asia/Tokyo',
    skipIfQueued: true,
    ...message,
  });
  return from;
}

test.each([
  ['ndjson', 'load'],
  ['sqlite', 'load'],
  ['ndjson', 'sync'],
  ['sqlite', 'sync'],
] as const)('%s carries indexes and schedules to a %s', async (format, how) => {
  const [from, to] = [await startSource(), await start()];
  const file = await from.save(format);
  expect(await to[how](file, { isDryRun: true, mode: 'dryRun' })).toMatch(
    /would create.*\n.*would tick/,
  );
  expect(await to.items()).toEqual([]);
  expect(await to[how](file)).toBe(
    'created the index by_email, the index open, the schedule report\n' +
      'the imported schedules tick; to stop one, run kvorum queue schedule delete NAME',
  );
  expect(await to.definitions()).toEqual(await from.definitions());
  expect(await to.queues.schedules()).toEqual(await from.queues.schedules());
  expect(await to[how](file, { ifExists: 'skip' })).toBe('');
  expect((await to.kv.read([encodeKey(['by_email', 'ada'])])).entries[0]?.value).toBeDefined();
  await expect(to.load(user(2, 'ada'))).rejects.toThrow('by_email');
});

test('a prefix takes its indexes along, and no schedule', async () => {
  const [from, one, other] = [await startSource(), await start(), await start()];
  await one.load(await from.save('ndjson', users));
  const notes = await other.load(await from.save('sqlite'), { prefix: users });
  expect(notes).toContain('schedules were left out');
  expect([await one.names(), await other.names()]).toEqual([['by_email'], ['by_email']]);
});

test('another definition of a name is refused before any write, unless it is skipped', async () => {
  const [file, to] = [await (await startSource()).save('ndjson'), await start()];
  await to.indexes.create({ ...byEmail, unique: false });
  await to.queues.setSchedule(report);
  const before = await to.items();
  await expect(to.load(file, { ifExists: 'overwrite' })).rejects.toThrow('drop that index first');
  expect(await to.items()).toEqual(before);
  expect(await to.load(file, { ifExists: 'skip' })).toContain('the schedule report was skipped');
  expect(await to.items()).toEqual(expect.arrayContaining(before));
  await to.indexes.drop('by_email');
  await expect(to.load(file)).rejects.toThrow('delete that schedule first');
  await to.load(file, { ifExists: 'overwrite' });
  expect(await to.queues.schedules()).toMatchObject([{ topic: 'mail' }]);
});

test('an index that cannot be built fails the import, which succeeds after a correction', async () => {
  const [file, to] = [await (await startSource()).save('sqlite'), await start()];
  await to.load(user(2, 'ada'));
  await expect(to.load(file)).rejects.toThrow(/by_email, and so has the key \["users",2\]/);
  await to.kv.atomic({ checks: [], mutations: [{ kind: 'delete', key: encodeKey(['users', 2]) }] });
  await to.load(file);
  expect(await to.names()).toEqual(['by_email', 'open', 'report']);
});

test("ordinary keys under an index's name take the place of the index", async () => {
  const [file, to] = [await (await startSource()).save('ndjson'), await start()];
  const notes = await to.load(`${file.toString()}{"key":["by_email","ada"],"value":1}\n`);
  expect(notes).toContain('the index by_email was left out');
  expect(await to.names()).toEqual(['open', 'report']);
});

test.each([
  ['"unique":true', '"unique":"yes"', 'line 1: "yes" is not true or false'],
  ['"unique":true', '"unique":true,"sparse":true', 'the field sparse of a definition is unknown'],
  ['"fields":["email"]', '"fields":[]', 'line 1: an index has 1 to'],
  ['"name":"open"', '"name":"by_email"', 'two definitions of the index by_email'],
])('%s edited to %s writes nothing', async (text, edited, problem) => {
  const [file, to] = [await (await startSource()).save('ndjson'), await start()];
  await expect(to.load(file.toString().replace(text, edited))).rejects.toThrow(problem);
  expect(await to.items()).toEqual([]);
});

test('the tick of an imported schedule does not stop the next pass, which can delete the tick', async () => {
  const [file, to] = [await (await startSource()).save('sqlite'), await start()];
  await to.sync(file);
  const tick = { topic: '', delayMs: 0, deduplicationKey: new Uint8Array() };
  await to.queues.send({ ...tick, payload: report.payload });
  const pages = to.queues.pages.bind(to.queues);
  vi.spyOn(to.queues, 'pages').mockImplementation(async function* (topic) {
    for await (const page of pages(topic)) yield page.map((each) => ({ ...each, tickMs: 1 }));
  });
  await to.sync(file, { deletes: true });
  expect(await to.queues.length('')).toBe(0);
  expect(await to.sync(file)).toBe('');
});

test.each([
  ['0.6.0.ndjson', []],
  ['0.6.0.sqlite3.gz', []],
  ['0.7.0.ndjson', ['by_email', 'open', 'report']],
  ['0.7.0.sqlite3.gz', ['by_email', 'open', 'report']],
])('the export %s imports whole', async (name, names) => {
  const to = await start();
  await to.load(readFileSync(new URL(`golden/${name}`, import.meta.url)));
  expect(await to.names()).toEqual(names);
  const expected = readFileSync(new URL(`golden/${name.slice(0, 5)}.ndjson`, import.meta.url));
  expect(linesOf(await to.save('ndjson'))).toBe(linesOf(expected));
});
