/** `flood-main.js FLOOD DATABASE ENDPOINT...` runs until it is killed, and keeps printing its total. */
import { openKv } from '../../../client/index.ts';
import { print } from '../../lib/report.ts';
import { floodNamed } from './floods.ts';
import { keepCalling } from './kv-load.ts';

const [name = '', database = '', ...endpoints] = process.argv.slice(2);
const { callers, open, call } = floodNamed(name);
const kv = await openKv({ endpoints, database, timeoutMs: 60_000 });
await kv.get(['flood', 0]);
let units = 0;
setInterval(() => print(`progress ${units}`), 20);
open?.(kv, () => void (units += 1));
await keepCalling(
  callers,
  () => false,
  async (turn) => {
    const done = await call(kv, turn);
    units += done;
  },
);
