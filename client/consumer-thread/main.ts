/** The consumer thread's program. `npm run gen` bundles it into a string, so that it needs no file and no permission. */
import { parentPort } from 'node:worker_threads';
import { SystemClock } from '../../base/system.ts';
import { KvorumCallError } from '../core/errors.ts';
import { consume } from '../core/queue/listen.ts';
import type { Addressed, Probe, Report, Request, Start } from './messages.ts';
import { Relay } from './relay.ts';
import { channelsTo, reaches } from './target.ts';

const clock = new SystemClock();
const relays = new Map<number, Relay>();

const send = (report: Addressed<Report>): void => parentPort?.postMessage(report, []);

async function probe(id: number, { target }: Probe): Promise<void> {
  send([id, { kind: 'probed', isReached: await reaches(target, clock) }]);
}

async function run(consumer: number, { target, ...start }: Start): Promise<void> {
  const report = (body: Report): void => send([consumer, body]);
  const { endpoints } = target;
  const openChannel = channelsTo(target, clock);
  const relay = new Relay(start, { clock, report });
  relays.set(consumer, relay);
  try {
    await consume(relay.handlers, { endpoints, timeoutMs: Infinity, clock, openChannel });
    report({ kind: 'ended' });
  } catch (error) {
    if (!(error instanceof KvorumCallError)) throw error;
    // oxlint-disable-next-line typescript/no-misused-spread -- a cloned error loses its fields
    report({ kind: 'ended', failure: [error.message, { ...error }] });
  } finally {
    relays.delete(consumer);
  }
}

parentPort?.on('message', ([consumer, body]: Addressed<Probe | Start | Request>) => {
  if (body.kind === 'start') void run(consumer, body);
  else if (body.kind === 'probe') void probe(consumer, body);
  else relays.get(consumer)?.take(body);
});
parentPort?.postMessage('ready', []);
