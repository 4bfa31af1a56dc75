/**
 * The process that runs the proxies of a chaos run. In the workload's event loop, every message between nodes would wait
 * for the clients. A thread would not do: Linux can share the CPU by session, and each node has its own.
 */
import { SystemClock } from '../../../base/system.ts';
import { Link, LinkState } from '../../../tools/launcher/index.ts';
import { streamOf } from '../../sim/index.ts';
import { watchStalls } from '../stalls.ts';
import type { ProxyEvent, ProxyRequest } from './network.ts';

const clock = new SystemClock();
const states = new Map<string, LinkState>();
const links: { readonly parties: readonly string[]; readonly link: Link }[] = [];

function stateOf(from: string, to: string): LinkState {
  return states.getOrInsertComputed(`${from} ${to}`, () => new LinkState());
}

function emit(event: ProxyEvent): void {
  if (process.connected) process.send?.(event);
}

async function handle(request: ProxyRequest): Promise<void> {
  const { from, to } = request;
  if (request.kind === 'faults') stateOf(from, to).faults = request.faults;
  else if (request.kind === 'reset') {
    for (const { parties, link } of links) {
      if (parties.includes(from) && parties.includes(to)) link.reset();
    }
  } else {
    const link = await Link.open({
      target: request.target,
      forward: stateOf(from, to),
      back: stateOf(to, from),
      random: streamOf(request.seed, `link ${from} ${to} ${links.length}`),
    });
    links.push({ parties: [from, to], link });
    emit({ kind: 'opened', port: link.port });
  }
}

process.on('message', (request: ProxyRequest) => void handle(request));
process.on('disconnect', () => process.exit());
// The runner may have died while this process was loading.
if (!process.connected) process.exit();
watchStalls(clock, (stallMs) => emit({ kind: 'stall', stallMs, endedAt: clock.wall() }));
