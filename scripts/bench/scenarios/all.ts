/** Runs the main cases of `etcd`, then `embedded` and `scale`, and draws the plot of the README. */
import { writeFileSync } from 'node:fs';

import { Command } from 'commander';

import { print } from '../../lib/report.ts';
import { chooseCases } from '../cases.ts';
import { plotRatios } from '../ratio-plot.ts';
import { command as embedded, compareEmbedded } from './embedded.ts';
import { command as etcd, compareWithEtcd } from './etcd.ts';
import { command as scale, measureScale } from './scale.ts';

const cases = chooseCases(
  'get-uncached:64,list-uncached:64,ycsb-a:64,ycsb-b:64,ycsb-e:64,ycsb-f:64,put-4k:64,put-60k:16,' +
    'put:1,put:64,put:256,get:64,mixed:64,atomic:64,prefix-watch:100,restart:1,first-second:64,' +
    'first-put:64,cas:64,catch-up:1,catch-up-default:1,cold-put:64,cold-cas:64',
);

async function main({ plot }: { readonly plot: string }): Promise<void> {
  const options = { cases, grpcOnly: true, writeDuration: 4000 } as const;
  const rows = [...(await compareWithEtcd({ ...etcd.opts(), ...options }))];
  print('');
  rows.push(...(await compareEmbedded(embedded.opts())));
  writeFileSync(plot, plotRatios(rows));
  print('');
  await measureScale(scale.opts());
}

export const command = new Command()
  .option('--plot <file>', 'where to draw the ratios, as SVG', 'docs/reference/bench-etcd.svg')
  .action(main);
