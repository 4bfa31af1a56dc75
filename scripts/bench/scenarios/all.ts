/** Runs `etcd`, `embedded` and `scale` with their defaults, and draws the plot of the README. */
import { writeFileSync } from 'node:fs';

import { Command } from 'commander';

import { print } from '../../lib/report.ts';
import { plotRatios } from '../ratio-plot.ts';
import { command as embedded, compareEmbedded } from './embedded.ts';
import { command as etcd, compareWithEtcd } from './etcd.ts';
import { command as scale, measureScale } from './scale.ts';

async function main({ plot }: { readonly plot: string }): Promise<void> {
  const rows = [...(await compareWithEtcd(etcd.opts()))];
  print('');
  rows.push(...(await compareEmbedded(embedded.opts())));
  writeFileSync(plot, plotRatios(rows));
  print('');
  await measureScale(scale.opts());
}

export const command = new Command()
  .option('--plot <file>', 'where to draw the ratios, as SVG', 'docs/reference/bench-etcd.svg')
  .action(main);
