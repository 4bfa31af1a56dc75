/** Feeds random frame sequences to the HTTP/2 server in this process, seed after seed. A violation throws. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Command } from 'commander';
import { converse, decodeNoise, emptyCount } from '../support/net/http2-fuzz.ts';
import { print } from '../../scripts/lib/report.ts';
import { integer } from '../../scripts/lib/runner.ts';

export const command = new Command()
  .option('--from <seed>', 'first seed', integer(0), 1)
  .option('--seeds <n>', 'number of seeds', integer(), 10_000)
  .action(async ({ from, seeds }: { readonly from: number; readonly seeds: number }) => {
    const count = emptyCount();
    for (let seed = from; seed < from + seeds; seed += 1) {
      await converse(seed, count, { carries: seed % 2 === 0 ? 'grpc' : 'plain' });
      decodeNoise(seed);
      // Runs the work that the server defers to the end of an event loop turn.
      if (seed % 100 === 0) await nextTurn();
    }
    print(`${seeds} connections: ${JSON.stringify(count)}`);
  });
