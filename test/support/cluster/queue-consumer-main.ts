/**
 * A consumer process for the default queue. It acknowledges each message in a commit that adds 1 to the message's
 * counter. After SIGUSR2 it holds the next message forever, prints how many it holds, and waits to be killed.
 *
 *     node queue-consumer-main.js ENDPOINT,ENDPOINT CONCURRENCY
 */
import { openKv } from '../../../client/index.ts';

const [endpoints = '', concurrency = '1'] = process.argv.slice(2);
let keepsNext = false;
let held = 0;
process.on('SIGUSR2', () => {
  keepsNext = true;
});
const kv = await openKv(endpoints.split(','));
process.stdout.write('listening\n');
await kv.listenQueue<string>(
  async (text, message) => {
    held += 1;
    if (keepsNext) {
      keepsNext = false;
      process.stdout.write(`keeps one of ${held}\n`);
      await new Promise(() => undefined);
    }
    try {
      const commit = message.atomic().sum([`handled/${text}`], 1n);
      if (message.attempt > 1) commit.sum(['later'], 1n);
      await commit.commit();
    } finally {
      held -= 1;
    }
  },
  { concurrency: Number(concurrency) },
);
