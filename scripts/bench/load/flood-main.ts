/** `flood-main.js FLOOD DATABASE MILLISECONDS ENDPOINT...` prints a line when it starts, and its rate when it ends. */
import { openKv } from '../../../client/index.ts';
import { print } from '../../lib/report.ts';
import { floodNamed } from './floods.ts';
import { elapsed, keepCalling } from './kv-load.ts';

const [name = '', database = '', durationMs = '', ...endpoints] = process.argv.slice(2);
const { callers, open, call } = floodNamed(name);
const kv = await openKv({ endpoints, database, timeoutMs: 60_000 });
await kv.get(['flood', 0]);
print('started');
const startedAt = performance.now();
let units = 0;
open?.(kv, () => void (units += 1));
await keepCalling(callers, elapsed(Number(durationMs)), async (turn) => {
  const done = await call(kv, turn);
  units += done;
});
print(String(Math.round((1000 * units) / (performance.now() - startedAt))));
process.exit(0);
