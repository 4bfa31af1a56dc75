/**
 * Mirrors all users to a file. After a restart it resumes where it stopped and misses nothing. The same pattern keeps a
 * search index or another database up to date.
 */
import { readFile, rename, writeFile } from 'node:fs/promises';
import { openKv } from 'kvorum';

const kv = await openKv(process.env.KVORUM_ENDPOINT ?? '127.0.0.1:4513');
const range = { prefix: ['users'] };
const file = 'users.json';

async function load() {
  try {
    return JSON.parse(await readFile(file, 'utf8'));
  } catch (error) {
    if (error.code !== 'ENOENT') throw error;
    // Start from the first commit.
    return { since: '0'.repeat(20), users: {} };
  }
}

/** Writes the copy and its position in the change feed atomically, so that they always match. */
async function save(copy) {
  await writeFile(`${file}.new`, JSON.stringify(copy));
  await rename(`${file}.new`, file);
}

const copy = await load();
for await (const event of kv.changes(range, { since: copy.since })) {
  if (event.kind === 'resync') {
    // The cluster no longer has the changes that were missed, so read all users again.
    copy.users = {};
    for await (const { key, value } of kv.list(range)) copy.users[key[1]] = value;
  }
  if (event.kind === 'commit') {
    for (const { kind, key, value } of event.changes) {
      if (kind === 'set') copy.users[key[1]] = value;
      else delete copy.users[key[1]];
    }
  }
  copy.since = event.versionstamp;
  await save(copy);
}
