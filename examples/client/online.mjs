/**
 * Prints who is online whenever that changes. Each user's program keeps rewriting an entry, which expires once the
 * program stops.
 *
 *   npx kvorum kv set online/ada true --expire-in 10s
 */
import { openKv } from 'kvorum';

const kv = await openKv(process.env.KVORUM_ENDPOINT ?? '127.0.0.1:4513');
const range = { prefix: ['online'] };

async function readNames() {
  const names = [];
  for await (const { key } of kv.listKeys(range)) names.push(key[1]);
  return names.join(', ') || 'nobody';
}

let shown;
// An event arrives immediately, then for each commit that changes the range, and every few seconds when idle.
for await (const _event of kv.changes(range)) {
  const names = await readNames();
  if (names !== shown) console.log('online:', names);
  shown = names;
}
