import { expect, test } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { kvorumDialect } from '../../../cmd/bench/kvorum-dialect.ts';
import { formatRegions, measureRegions } from '../../../cmd/bench/region-latency.ts';
import { ConnectError } from '../../../net/index.ts';
import type { LoadClient } from '../../../net/index.ts';
import { seededRandom } from '../../support/seeded-random.ts';

const node = (name: string, region: string, knowsLeader: boolean) => ({
  name,
  region,
  knowsLeader,
  grpcAddress: name,
  isLeader: false,
  holdsReadLease: knowsLeader,
  cpuUs: 0,
  memoryBytes: 0,
});

const call: LoadClient['call'] = (path, _message, handler) => {
  const isWrite = path.endsWith('/Atomic');
  if (!isWrite) handler.onMessage(new Uint8Array(100));
  handler.onEnd(
    isWrite ? { kind: 'unsent', message: '' } : { kind: 'responded', code: 0, message: '' },
  );
};

test('a region that is down and calls that fail are shown as such', async () => {
  const closed: string[] = [];
  const connect = async (endpoint: string) => {
    if (endpoint === 'n3') throw new ConnectError('refused');
    return await Promise.resolve({ call, close: () => void closed.push(endpoint) });
  };
  const nodes = [node('n1', 'us', false), node('n2', 'us', true), node('n3', 'eu', true)];
  const results = await measureRegions(
    { keys: 100, valueBytes: 1, durationMs: 1, regions: ['us', 'eu', 'asia'], nodes },
    {
      connect,
      dialect: kvorumDialect(1),
      clock: new SystemClock(),
      random: seededRandom(1),
      signal: new AbortController().signal,
    },
  );
  const [, , asia, eu, us] = formatRegions(results).split('\n');
  expect(asia).toMatch(/^asia +no node responds(?: +–){5}$/);
  expect(eu).toMatch(/^eu +no node responds/);
  expect(us).toMatch(/^us +n2 \(read lease\)(?: +[\d.]+ \/ [\d.]+){3} +UNSENT +UNSENT$/);
  expect(closed).toEqual(['n2']);
});
