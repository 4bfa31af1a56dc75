/** Makes the invalid calls on the database in its argument, or in memory, and prints the outcomes as JSON. */
import process from 'node:process';
import { makeMistakes } from './mistakes.ts';

const refusals = await makeMistakes({
  open: async () => await Deno.openKv(Deno.args[0] ?? ':memory:'),
  KvU64: Deno.KvU64,
});
process.stdout.write(JSON.stringify(refusals));
