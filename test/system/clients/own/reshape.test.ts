/** Runs the code of docs/guide/reshape.md against a program that writes between the script's reads and commits. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openKv, type Kv } from '../../../../client/index.ts';
import { SingleNode } from '../../../cmd/single-node.ts';
import { findBlocks } from '../../../support/manual.ts';
import { seededRandom } from '../../../support/seeded-random.ts';
import { stripTypes } from '../../../support/strip-types.ts';
import { root } from '../client-process.ts';

const page = readFileSync(join(root, 'docs/guide/reshape.md'), 'utf8');
const [program = '', script = ''] = findBlocks(page, 'ts');
const userCount = 250;
const files = [1000, 800_000].map((size) => new Uint8Array(size).fill(7));

let node: SingleNode;
beforeAll(async () => {
  node = await SingleNode.start();
});
afterAll(async () => await node[Symbol.asyncDispose]());

const open = async () => await openKv({ endpoints: [node.endpoint], timeoutMs: 60_000 });

/** Returns `result`, or else what the code prints. */
async function run(kv, code: string, result = 'printed') {
  const body = `let printed; const console = { log: (value) => { printed = value; } }; ${stripTypes(code.replaceAll(/^import .*/gm, ''))}`;
  const source = encodeURIComponent(
    `import { isDeepStrictEqual } from 'node:util'; export default async (kv) => {${body}; return ${result}}`,
  );
  return await (await import(`data:text/javascript,${source}`)).default(kv);
}

const watching = (target, name: string, wrap) =>
  new Proxy(target, {
    get: (_, field) => (field === name ? wrap : target[field].bind(target)),
  });

/** Awaits `afterRead` between each read of an entry and the use of its result. */
function interleaved(kv: Kv, afterRead: (key) => Promise<void>) {
  const reading = (reader) =>
    watching(reader, 'get', async (key, options) => {
      const entry = await reader.get(key, options);
      await afterRead(key);
      return entry;
    });
  return watching(reading(kv), 'transaction', (callback) =>
    kv.transaction((tx) => callback(reading(tx))),
  );
}

/** Returns the names of the promises that the script broke. */
async function findFaults(code: string, shape: 'moved' | 'inPlace' = 'moved'): Promise<string[]> {
  await using kv = await open();
  const home = shape === 'moved' ? 'people' : 'users';
  const index = `${home}_by_email`;
  await kv.deleteRange({ prefix: [] });
  await kv.createIndex(index, { on: [home], fields: ['email'], unique: true });
  const app =
    shape === 'moved'
      ? await run(kv, program, '{ load, save, remove }')
      : {
          load: async (id) => {
            const { value } = await kv.get(['users', id]);
            return value && { email: value.email ?? value.mail };
          },
          save: async (id, person) => await kv.set(['users', id], person),
          remove: async (id) => await kv.delete(['users', id]),
        };
  const model = new Map<number, { email: string; expireAt: number | null }>();
  await Promise.all(
    Array.from({ length: userCount }, async (_, id) => {
      const email = `${id}@old.example`;
      await kv.set(['users', id], { mail: email }, id % 3 === 0 ? { expireIn: 3_600_000 } : {});
      const { expireAt } = await kv.get(['users', id], { withExpiry: true });
      model.set(id, { email, expireAt });
    }),
  );
  const fileExpiries = [];
  for (const [at, file] of files.entries()) {
    await kv.setBlob(['users', `file${at}`], file, { expireIn: 3_600_000 });
    fileExpiries.push((await kv.get(['users', `file${at}`], { withExpiry: true })).expireAt);
  }

  const faults = new Set<string>();
  const random = seededRandom(1);
  const rivals = new Map(Array.from({ length: userCount }, (_, id) => [id, random.next()]));
  const compete = async ([first, id]) => {
    const draw = rivals.get(id);
    if (first !== 'users' || draw === undefined) return;
    rivals.delete(id);
    if ((await app.load(id))?.email !== model.get(id)?.email) faults.add('a read was wrong');
    if (draw < 0.2) {
      await app.save(id, { email: `${id}@new.example` });
      model.set(id, { email: `${id}@new.example`, expireAt: null });
    } else if (draw < 0.4) {
      await app.remove(id);
      model.delete(id);
    }
  };

  // The first run loses its client in the middle of its second page, with commits in flight.
  const doomed = await open();
  const competing: Promise<void>[] = [];
  const dying = interleaved(doomed, async (key) => {
    if (key[1] === 150 && key[0] === home) doomed.close();
    competing.push(compete(key));
    await competing.at(-1);
  });
  await run(dying, code).catch(() => undefined);
  await Promise.all(competing);
  expect(rivals.size, 'the entries that the first run did not reach').toBeGreaterThan(0);

  await using second = await open();
  try {
    await run(interleaved(second, compete), code);
    const { changed } = await run(second, code);
    if (changed !== 0) faults.add('the script does not end');
  } catch {
    faults.add('the script failed');
  }

  for (let id = 0; id < userCount; id += 1) {
    const { value, expireAt = null } = await kv.get([home, id], { withExpiry: true });
    const wanted = model.get(id);
    if (wanted === undefined) {
      if (value !== null) faults.add('a delete came back');
    } else if (!isDeepStrictEqual(value, { email: wanted.email })) faults.add('a write was lost');
    else if (expireAt !== wanted.expireAt) faults.add('an expiry changed');
    else if ((await kv.get([index, wanted.email])).value === null)
      faults.add('the index lacks one');
  }
  for (const [at, file] of files.entries()) {
    const { value, expireAt } = await kv
      .getBlob([home, `file${at}`], { withExpiry: true })
      .catch(() => ({ value: null }));
    if (value === null || Buffer.compare(value, file) !== 0) faults.add('a file was lost');
    else if (expireAt !== fileExpiries[at]) faults.add("a file's expiry changed");
  }
  const counts = await Promise.all([[], [index]].map((prefix) => kv.count({ prefix })));
  if (faults.size === 0 && !isDeepStrictEqual(counts, [model.size + files.length, model.size]))
    faults.add('entries are left over');
  return [...faults].toSorted();
}

function edited(code: string, old: string | RegExp, replacement: string): string {
  const result = code.replace(old, replacement);
  expect(result).not.toBe(code);
  return result;
}

const inPlace = (code: string): string =>
  edited(
    code,
    /const newKey.*\nconst newValue.*/,
    "const newKey = (key) => key, newValue = (user) => 'mail' in user ? { email: user.mail } : undefined;",
  );

test('the script moves entries through rival writes and an interruption', async () => {
  expect(await findFaults(script)).toEqual([]);
});

test('the script rewrites entries in place', async () => {
  expect(await findFaults(inPlace(script), 'inPlace')).toEqual([]);
});

test('a plain get and set loses writes, expiries and files, and brings back deletes', async () => {
  const naive = `
    let changed = 0;
    for await (const { key } of kv.listKeys({ prefix: ['users'] })) {
      const { value } = await kv.get(key);
      if (value === null || 'email' in value) continue;
      await kv.set(key, { email: value.mail });
      changed += 1;
    }
    console.log({ changed });`;
  expect(await findFaults(naive, 'inPlace')).toEqual([
    'a delete came back',
    'a file was lost',
    'a write was lost',
    'an expiry changed',
  ]);
});

test.each([
  [/.*tx\.setExpiry.*/, 'an expiry changed'],
  [/.*return 'file'.*/, 'a file was lost'],
])('the script needs its line %s', async (line, fault) => {
  expect(await findFaults(edited(script, line, ''))).toEqual([fault]);
});

test.each([
  ['is replaced', (kv) => kv.setBlob(['users', 'file'], files[0]), 1],
  ['is deleted', (kv) => kv.delete(['users', 'file']), 0],
  ['loses its new key', (kv) => kv.set(['people', 'file'], 'taken'), 2],
])('a file that %s during its move is not moved', async (_, compete, count) => {
  await using kv = await open();
  await kv.deleteRange({ prefix: [] });
  await kv.setBlob(['users', 'file'], files[1]);
  const moving = kv.moveBlob(['users', 'file'], ['people', 'file']);
  await compete(kv);
  expect(await moving).toMatchObject({ ok: false });
  expect(await kv.count({ prefix: [] })).toBe(count);
});

test('the script stops at a new key that is taken, and keeps both entries', async () => {
  await using kv = await open();
  await kv.deleteRange({ prefix: [] });
  await kv.atomic().set(['users', 1], { mail: 'a' }).set(['people', 1], { email: 'b' }).commit();
  await expect(run(kv, script)).rejects.toThrow('people,1 already exists');
  const entries = await Array.fromAsync(kv.list({ prefix: [] }), ({ value }) => value);
  expect(entries).toEqual([{ email: 'b' }, { mail: 'a' }]);
});
