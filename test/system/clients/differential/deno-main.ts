/** `deno-main.ts SEED STEPS PATH` prints the result of each step as JSON, to compare databases of different runtimes. */
import process from 'node:process';
import { execute } from './execution.ts';
import { generateSteps } from './generator.ts';
import { StampNames } from './rendering.ts';
import { clear, denoTarget } from './target.ts';

const [seed, count, path] = Deno.args;
const side = { target: denoTarget(await Deno.openKv(path)), names: new StampNames() };
await clear(side.target);
const results = [];
for (const step of generateSteps(Number(seed), Number(count))) {
  results.push(await execute(side, step));
}
side.target.close();
process.stdout.write(JSON.stringify(results));
