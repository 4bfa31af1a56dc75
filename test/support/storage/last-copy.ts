/** A data directory with a seeded history in every kind of file, and its salvage inside the test's process. */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { encodeKey, latestClusterVersion } from '../../../api/model/index.ts';
import { serialize } from '../../../api/values/index.ts';
import { silentLogger } from '../../../base/logger.ts';
import { SystemClock } from '../../../base/system.ts';
import { Channel, KvorumClient, QueueCalls } from '../../../client/core/index.ts';
import { startServices } from '../../../node/embedded/embedded-services.ts';
import { DataDirectory, OpenResources, systemStats } from '../../../node/index.ts';
import {
  entryChecksum,
  NodeDisk,
  openStores,
  stateMachineDefaults,
} from '../../../storage/index.ts';
import { readIntact } from '../../../tools/transfer/index.ts';
import { seededRandom } from '../seeded-random.ts';
import { CLUSTER_ID } from '../wal/log-fixtures.ts';
import { idOf } from './every-record.ts';
import { atomic, entryOf, setOf, u64 } from './kv-fixture.ts';

const keyCount = 500;
/** By database, then by the number in the key `[number]`: the value in hex, and the log time of the last change. */
type Model = Map<number, { value: string | undefined; at: number }>[];

const clock = new SystemClock();
const deps = { disk: new NodeDisk(), clock, random: seededRandom(1), logger: silentLogger };
const hexOf = (value) => value && Buffer.from(value.bytes).toString('hex');

/**
 * Writes nine rounds to the databases `default` and `shop`. Rounds 1 and 2 are in a compacted table, 3 and 4 in a table
 * each, 5 to 7 in LevelDB's log, and 8 and 9 only in the Raft log, which begins after round `logBase`.
 */
export async function writeLastCopy(directory: string, logBase: number): Promise<Model> {
  const random = seededRandom(logBase);
  const below = (end: number) => Math.floor(random.next() * end);
  const model: Model = [new Map(), new Map()];
  const opened = new OpenResources();
  const dataDir = await DataDirectory.open({ directory, name: 'n1' }, { ...deps, opened });
  const { nodeId, incarnation } = dataDir.identity;
  const members = new Map([[nodeId, { name: 'n1', peerAddress: 'n1:1', grpcAddress: 'n1:2' }]]);
  const membership = { voters: [nodeId], learners: [], members };
  await dataDir.adopt({ clusterId: CLUSTER_ID, stampedAt: 1, membership });
  const owner = { clusterId: CLUSTER_ID, nodeId, incarnation };
  const stateMachine = { ...stateMachineDefaults, checkpointIntervalMs: 3_600_000 };
  const { log, stateMachine: machine } = await openStores(
    {
      ...owner,
      logDirectory: join(directory, 'wal'),
      stateMachine,
      replaysLog: true,
      segmentBytes: 256 * 1024,
    },
    { ...deps, directory: dataDir.generations, onFatal: () => undefined },
  );
  const write = async (command, isApplied = true) => {
    const entry = entryOf(log.lastIndex + 1, command);
    const entries = [{ ...entry, crc: entryChecksum(entry) }];
    await log.append({
      seq: entry.index,
      mustSync: true,
      entries,
      hardState: { term: 1, commitIndex: entry.index },
    });
    if (isApplied) machine.apply(entries);
  };
  const reading = { clockMs: 2 ** 41, random: 1 };
  await write({ kind: 'raiseClusterVersion', term: 1, version: latestClusterVersion, reading });
  await machine.checkpoint();
  while (machine.format !== 'checked') await new Promise((resolve) => clock.soon(resolve));
  await write({ kind: 'createDatabase', id: idOf(1), name: 'shop' });
  const message = { payload: serialize(1), deadlineMs: 2 ** 42, delayMs: 0, topic: 'mail' };
  await write({ ...atomic({}), enqueues: [{ ...message, keysIfUndelivered: [], backoffMs: [] }] });
  const { engine } = dataDir.generations;
  for (let round = 1; round <= 9; round += 1) {
    for (const [database, entries] of model.entries()) {
      const at = entryOf(log.lastIndex + 1, atomic({})).stampedAt;
      // The counter shows an entry that is applied twice.
      const noBounds = { min: new Uint8Array(), max: new Uint8Array(), clamp: false };
      const mutations = [{ kind: 'sum', key: encodeKey([0]), value: u64(1n), ...noBounds }];
      entries.set(0, { value: hexOf(u64(BigInt(round))), at });
      // If the checked entry is lost, a replay does not write the other keys either.
      const checked = encodeKey([keyCount / 2]);
      const { versionstamp } = machine.get(database, checked) ?? {};
      const checks = round === 8 ? [{ key: checked, versionstamp }] : [];
      for (let number = 1; number < keyCount; number += 1) {
        if (round > 1 && below(round < 5 ? 3 : 12) > 0) continue;
        const bytes = Buffer.alloc(below(20) === 0 ? 3000 : below(300), `${round} ${number} `);
        const value = below(6) === 0 ? undefined : { bytes, encoding: 'bytes' };
        mutations.push(
          value ? setOf([number], value) : { kind: 'delete', key: encodeKey([number]) },
        );
        entries.set(number, { value: hexOf(value), at });
      }
      await write(atomic({ database, checks, mutations }), round <= 7);
    }
    await machine.checkpoint();
    if (round === 2) await engine.compact({ first: 'a', last: 'z' });
    else if (round < 5) await engine.endTable();
    if (round === logBase)
      await log.compact({ index: log.lastIndex, membership: { index: 1, membership } });
  }
  await machine.close();
  await log.close();
  await opened.close();
  return model;
}

/** Returns a copy that is marked for a salvage. */
export function copyForSalvage(original: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-salvage-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  cpSync(original, directory, { recursive: true });
  writeFileSync(join(directory, 'salvage'), '');
  return directory;
}

/** Starts a node, and exports `default`. A client in the process has no other database, so `shop` is read directly. */
export async function exportLastCopy(directory: string, change = {}) {
  const opened = new OpenResources();
  try {
    const own = { ...deps, ...change, opened };
    const dataDir = await DataDirectory.open({ directory, name: 'n1', ...change }, own);
    const { server, parts } = await startServices(
      {},
      { ...own, dataDir, stats: systemStats, end: () => undefined },
    );
    const dial = async () => await Promise.resolve(server.connect());
    const openChannel = (endpoint: string) => new Channel(endpoint, {}, { clock, dial });
    const kv = new KvorumClient({ endpoints: ['n1'], timeoutMs: 30_000 }, { clock, openChannel });
    opened.add(() => kv.close());
    const machine = parts.stores.stateMachine;
    const keys = Array.from({ length: keyCount }, (_, number) => encodeKey([number]));
    const name = machine.catalog.find(1)?.name;
    const shop = keys.map((key) => {
      try {
        return name && hexOf(machine.get(1, key)?.value);
      } catch (error) {
        if (error.code !== 'CORRUPTION') throw error;
      }
    });
    const salvage = { isOn: () => parts.isSalvaged, report: () => parts.scrub.progress };
    const [notes, items] = [new Set<string>(), []];
    const database = { kv, queues: new QueueCalls(kv), salvage };
    for await (const page of readIntact(database, new Uint8Array(), notes)) items.push(...page);
    const found = new Map(items.map(({ key = [], value }) => [key.join(), hexOf(value)]));
    return {
      values: [keys.map((key) => found.get(key.join())), shop],
      name,
      hasMessage: items.some(({ kind }) => kind === 'message'),
      losses: [...notes].filter((note) => note.startsWith('lost to damage')),
      lacksAdminToken: dataDir.losses?.lacksAdminToken,
    };
  } finally {
    await opened.close();
  }
}

/** Counts the keys that differ from the model, and lists those that no note accounts for. */
export function compare(model: Model, { values, losses, hasMessage }) {
  const text = losses.join('\n');
  const times = [...text.matchAll(/writes after (an unknown time|\S+Z)/g)];
  const lostAfter = Math.min(...times.map(([, time]) => Date.parse(time) || 0));
  const lastRounds = Math.max(...model.map((entries) => entries.get(0).at)) - 4;
  const since = text.includes('applied log index') ? Math.min(lostAfter, lastRounds) : lostAfter;
  const unnamed = hasMessage || since === 0 || /damage: .*queue/.test(text) ? [] : ['the message'];
  let wrongCount = 0;
  for (const [database, entries] of model.entries()) {
    const own = losses.filter((note) => note.includes(' in database ') === (database === 1));
    const ranges = own.flatMap((note) => {
      const [, only] = /: the key \[(\d+)\]/.exec(note) ?? [];
      const range =
        /entries from the (?:first key|key \[(\d+)\]) to the (?:last key|key \[(\d+)\])/.exec(note);
      return only ? [[only, only]] : range ? [[range[1] ?? 0, range[2] ?? Infinity]] : [];
    });
    for (const [number, { value, at }] of entries) {
      if (values[database][number] === value) continue;
      wrongCount += 1;
      if (at <= since && !ranges.some(([first, last]) => first <= number && number <= last))
        unnamed.push(`key ${number} of database ${database}`);
    }
  }
  return { wrongCount, unnamed };
}
