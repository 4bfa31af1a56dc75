/** Measures a snapshot: reads a large state from one LevelDB chunk by chunk, then receives, verifies and installs it in another. */
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Command } from 'commander';
import { asLogIndex, asNodeId } from '../../../base/brand.ts';
import type { Entry, SnapshotMeta } from '../../../raft/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import type { KvStateMachine } from '../../../storage/index.ts';
import { print, table } from '../../lib/report.ts';
import { integer } from '../../lib/runner.ts';
import { timeOf } from '../load/kv-load.ts';
import { Processes, residentMiB } from '../processes.ts';
import { entryWith, openStateMachine } from '../state-machine.ts';

const keysPerEntry = 100;

const rows: string[][] = [];

function report(what: string, value: number, unit: string): void {
  rows.push([what, `${value.toFixed(2)} ${unit}`]);
}

/** Spreads consecutive numbers over the key space. */
function scatter(number: number): number {
  return Math.imul(number, 0x9e_37_79_b1) >>> 0;
}

/** Returns an entry that sets `keysPerEntry` keys to 100 bytes each. */
function entryOf(index: number): Entry {
  const mutations = Array.from({ length: keysPerEntry }, (_, at) => {
    const number = index * keysPerEntry + at;
    const value = { bytes: new Uint8Array(100).fill(number), encoding: 'bytes' } as const;
    return { kind: 'set', key: encodeKey(['bench', scatter(number)]), value } as const;
  });
  return entryWith(index, mutations);
}

async function fill(machine: KvStateMachine, keyCount: number): Promise<void> {
  for (let index = 1; index <= keyCount / keysPerEntry; index += 1) {
    while (machine.isFull) await machine.whenDrained();
    machine.apply([entryOf(index)]);
    await nextTurn();
  }
}

function metaOf(machine: KvStateMachine): SnapshotMeta {
  const node = asNodeId('00000000000000a1');
  const member = { name: 'n1', peerAddress: '127.0.0.1:1', grpcAddress: '127.0.0.1:2' };
  return {
    id: 'bench-1-1',
    last: { index: machine.lastApplied, term: machine.lastAppliedTerm },
    membership: {
      index: asLogIndex(1),
      membership: { voters: [node], learners: [], members: new Map([[node, member]]) },
    },
  };
}

/** Reports the duration of `work`, the growth of anonymous memory, and the longest event loop delay. */
async function measure(what: string, work: () => Promise<void>): Promise<void> {
  globalThis.gc?.();
  const before = residentMiB(process.pid, 'RssAnon');
  let peak = before;
  const sampler = setInterval(() => {
    peak = Math.max(peak, residentMiB(process.pid, 'RssAnon'));
  }, 20);
  const delay = monitorEventLoopDelay({ resolution: 1 });
  delay.enable();
  report(`${what}, time`, (await timeOf(work)) / 1000, 's');
  delay.disable();
  clearInterval(sampler);
  report(`${what}, growth of memory`, peak - before, 'MiB');
  report(`${what}, longest event loop delay`, delay.max / 1e6, 'ms');
}

async function main({ keys }: { readonly keys: number }): Promise<void> {
  await using processes = new Processes();
  const source = await openStateMachine(processes.folder('source'));
  await fill(source, keys);
  await measure('reading', async () => {
    const snapshot = source.openSnapshot(metaOf(source));
    let bytes = 0;
    for (let number = 0; ; number += 1) {
      const chunk = await snapshot.read(number);
      if (chunk === undefined) break;
      bytes += chunk.bytes.length;
    }
    snapshot.close();
    report('size of the snapshot', bytes / 2 ** 20, 'MiB');
  });
  const target = await openStateMachine(processes.folder('target'));
  await measure('reading and receiving', async () => {
    const snapshot = source.openSnapshot(metaOf(source));
    const sink = await target.receiveSnapshot(snapshot.meta);
    for (;;) {
      const chunk = await snapshot.read(sink.next);
      if (chunk === undefined) break;
      await sink.write(chunk);
    }
    snapshot.close();
    report('of that, verifying and syncing', (await timeOf(() => sink.finish())) / 1000, 's');
    await sink.install();
  });
  if (target.lastApplied !== source.lastApplied)
    throw new Error('the installed state differs from its source');
  print(table([`${keys} keys`, 'seen'], rows));
  await source.close();
  await target.close();
}

export const command = new Command()
  .option('--keys <n>', 'keys in the state', integer(keysPerEntry), 1_000_000)
  .action(main);
