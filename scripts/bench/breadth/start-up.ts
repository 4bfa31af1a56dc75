/** Times the start of programs: importing the client, and opening a database in memory. */
import { join } from 'node:path';
import { median, print, table, type Target as Bar } from '../../lib/report.ts';
import { runProgram } from '../deno.ts';
import { timeOf } from '../load/kv-load.ts';
import { runKv, type Target } from './interfaces.ts';

const rounds = 15;
const client = JSON.stringify(join(import.meta.dirname, '../../../client/index.js'));

/** Returns the milliseconds that the statements take in a new process. */
function timeInside(statements: string): Promise<number> {
  const program = `const from = performance.now(); ${statements}; console.log(performance.now() - from);`;
  return runProgram([process.execPath, '--input-type=module', '--eval', program], {});
}

export async function measureStartUp(target: Target): Promise<Bar[]> {
  const pg = JSON.stringify(import.meta.resolve('pg'));
  await runKv(target, 'set', 'greeting', '1');
  const pairs = [
    {
      names: ['importing the main client', 'importing pg'],
      ours: () => timeInside(`await import(${client})`),
      theirs: () => timeInside(`await import(${pg})`),
      ratioMax: 2,
    },
    {
      names: ['importing it and opening :memory:', 'a whole kvorum kv get'],
      ours: () => timeInside(`await (await import(${client})).openKv(':memory:')`),
      theirs: () => timeOf(() => runKv(target, 'get', 'greeting')),
      ratioMax: 1.5,
    },
  ];
  const [rows, bars]: [string[][], Bar[]] = [[], []];
  for (const { names, ours, theirs, ratioMax } of pairs) {
    const times: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round += 1) {
      times[0].push(await ours());
      times[1].push(await theirs());
    }
    const [oursMs = 0, theirsMs = 0] = times.map((each) => median(each) ?? 0);
    const [name = '', other = ''] = names;
    const ratio = oursMs / theirsMs;
    rows.push([name, oursMs.toFixed(0), other, theirsMs.toFixed(0), ratio.toFixed(2)]);
    bars.push({ text: `${name}: at most ${ratioMax} times ${other}`, isMet: ratio <= ratioMax });
  }
  print(`${table(['start', 'ms', 'compared with', 'ms', 'ratio'], rows)}\n`);
  return bars;
}
