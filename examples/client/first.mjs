/** A first program: stores one entry per person, and counts them. */
import { openKv } from 'kvorum';

// Connects to any node. openKv('./data') runs an embedded node instead.
const kv = await openKv(process.env.KVORUM_ENDPOINT ?? '127.0.0.1:4513');

/** Adds a person, unless the name is taken. */
async function add(name, born) {
  const key = ['people', name];
  const { ok } = await kv
    .atomic()
    .check({ key, versionstamp: null })
    .set(key, { born })
    .sum(['count'], 1n)
    .commit();
  return ok;
}

console.log('added:', await add('Ada', 1815), await add('Grace', 1906), await add('Ada', 1994));

const ada = await kv.get(['people', 'Ada']);
console.log('Ada was born in', ada.value.born);

for await (const { key, value } of kv.list({ prefix: ['people'] })) {
  console.log(key[1], value);
}
console.log('people:', (await kv.get(['count'])).value.value);

kv.close();
