/** The consumer thread's program. `npm run gen` bundles it into a string, so that it needs no file and no permission. */
import { parentPort } from 'node:worker_threads';
import { SystemClock } from '../../base/system.ts';
import { KvorumCallError, notApplied } from '../core/errors.ts';
import { consume, type TokenRefusal } from '../core/queue/listen.ts';
import { countDown } from './exit.ts';
import type { Addressed, Members, NewToken, Probe, Report, Request, Start } from './messages.ts';
import { Relay } from './relay.ts';
import { channelsTo, reaches } from './target.ts';

type Incoming = Probe | Start | NewToken | Members | Request;

const clock = new SystemClock();
const relays = new Map<number, Relay>();
const members = new Map<number, readonly string[]>();
const awaitingToken = new Map<number, (response: NewToken) => void>();

const send = (report: Addressed<Report>): void => parentPort?.postMessage(report, []);

async function probe(id: number, { target }: Probe): Promise<void> {
  send([id, { kind: 'probed', isReached: await reaches(target, clock) }]);
}

async function askForToken(consumer: number, refusal?: TokenRefusal): Promise<string> {
  send([consumer, { kind: 'needsToken', refusal }]);
  const { token } = await new Promise<NewToken>((resolve) => {
    awaitingToken.set(consumer, resolve);
  });
  awaitingToken.delete(consumer);
  if (token === undefined) throw notApplied('TOKEN_UNAVAILABLE', 'the program has no token');
  return token;
}

async function run(consumer: number, { target, ...start }: Start): Promise<void> {
  const report = (body: Report): void => send([consumer, body]);
  const { endpoints } = target;
  const openChannel = channelsTo(target, clock);
  const relay = new Relay(start, { clock, report });
  const nextToken = start.asksForTokens ? askForToken.bind(undefined, consumer) : undefined;
  relays.set(consumer, relay);
  try {
    await consume(relay.handlers, {
      endpoints,
      members: () => members.get(consumer) ?? [],
      onOutage: (attempt) => report({ kind: 'outage', attempt }),
      timeoutMs: Infinity,
      clock,
      openChannel,
      nextToken,
    });
    report({ kind: 'ended' });
  } catch (error) {
    if (!(error instanceof KvorumCallError)) throw error;
    // oxlint-disable-next-line typescript/no-misused-spread -- a cloned error loses its fields
    report({ kind: 'ended', failure: [error.message, { ...error }] });
  } finally {
    members.delete(consumer);
    relays.delete(consumer);
    if (relay.countdown) countDown(relay.countdown);
  }
}

parentPort?.on('message', ([consumer, body]: Addressed<Incoming>) => {
  if (body.kind === 'start') void run(consumer, body);
  else if (body.kind === 'probe') void probe(consumer, body);
  else if (body.kind === 'members') {
    if (relays.has(consumer)) members.set(consumer, body.members);
  } else if (body.kind === 'token') awaitingToken.get(consumer)?.(body);
  else if (body.kind === 'exit' && !relays.has(consumer)) countDown(body.countdown);
  else relays.get(consumer)?.take(body);
});
parentPort?.postMessage('ready', []);
