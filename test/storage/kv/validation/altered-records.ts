/** Gives altered records of every kind to each command that carries records, and then uses what was accepted (N-9). */
import * as fc from 'fast-check';
import { expect, vi } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { GroupChange } from '../../../../protos/gen/groups.ts';
import { decodeForwarded } from '../../../../service/kv/proposal-outcomes.ts';
import {
  clusterVersionOf,
  encodeCommand,
  encodeDelivery,
  findChangeProblem,
  findCommandProblem,
  readAllMessages,
  readDeadLetters,
  readForLoad,
  toStoredRecords,
  versionOfChange,
} from '../../../../storage/index.ts';
import { DatabaseRecords } from '../../../../storage/kv/groups/database-records.ts';
import { isDirectoryKey } from '../../../../storage/kv/directory/group-records.ts';
import { kindOf } from '../../../../storage/kv/records/kinds.ts';
import { decodeChunk, encodeRecords } from '../../../../storage/kv/snapshot/snapshot-format.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import {
  change,
  fill,
  idOf,
  openGroups,
  storeOf,
  subject,
  sweep,
  unlimited,
} from '../../../support/storage/every-record.ts';
import { atomic, entryOf, setOf, u64 } from '../../../support/storage/kv-fixture.ts';

export const carriers = ['load', 'move', 'mirror', 'merge', 'forward'];

const { database } = subject;
const edits = fc.record({
  part: fc.constantFrom('key', 'record', 'record', 'message', 'deletion'),
  place: fc.nat(500),
  cut: fc.constantFrom(0, 1, 1, 2, 1000),
  // A later release would add a field, to a text or to a message.
  text: fc.constantFrom('', ' ', '\0', '\xff', '9'.repeat(15), 'a', '0', '-', ',', ' 1', 'x\x01'),
});

function alter([key, record], { part, place, cut, text }) {
  const edit = (old) => {
    const at = place % (old.length + 1);
    return old.slice(0, at) + text + old.slice(at + cut);
  };
  if (part === 'key') return [edit(key), record];
  if (part === 'deletion') return [edit(key), undefined];
  if (part === 'record') return [key, edit(record)];
  const message = edit(Buffer.from(record, 'base64url').toString('latin1'));
  return [key, Buffer.from(message, 'latin1').toString('base64url')];
}

const decoded = (given) => GroupChange.decode(GroupChange.encode(given).finish());
const stepOf = (step) => ({ step: { database, epoch: 5, ...step } });
const loadOf = (step, action) => ({ kind: 'loadDatabase', id: idOf(8), step, action });
const apply = (driven, given) =>
  driven.apply({ kind: 'changeGroups', term, change: GroupChange.encode(given).finish() });

/** Returns the carrier's valid records, its check, and a function that applies it to a copy of `target`. */
async function prepare(carrier, { first, owner }, store) {
  const accepts = (given) =>
    findChangeProblem(decoded(given)) === undefined &&
    versionOfChange(decoded(given)) <= owner.machine.clusterVersion;
  if (carrier === 'load') {
    const steps = [];
    for await (const { action } of readForLoad(owner.machine, database, { floor: 5000 }))
      if (action.kind === 'records') steps.push(decodeChunk(action.chunk).records);
    const commandsWith = ([key, record = '']) => {
      const position = kindOf(key)?.load === 'first' ? 0 : steps.length - 1;
      return steps
        .with(position, [...new Map([...steps[position], [key, record]])])
        .map((records, at) => loadOf(at + 1, { kind: 'records', chunk: encodeRecords(records) }));
    };
    return {
      valid: steps.flat(),
      target: first,
      accepts: (record) =>
        commandsWith(record).every(
          (command) =>
            findCommandProblem(command) === undefined &&
            clusterVersionOf(command) <= first.machine.clusterVersion,
        ),
      send: (driven, record) => {
        driven.apply(loadOf(0, { kind: 'begin', name: 'copy' }));
        for (const command of commandsWith(record)) driven.apply(command);
        driven.apply(loadOf(steps.length + 1, { kind: 'publish' }));
        return driven.machine.catalog.findByName('copy')?.number ?? 0;
      },
    };
  }
  const moved = new DatabaseRecords(owner.machine.catalog.slots.addressOf(database));
  const valid = [...store].filter(([key]) =>
    carrier === 'move' ? moved.includes(key, (other) => store.get(other)) : isDirectoryKey(key),
  );
  const changeWith = (record) => {
    const records = toStoredRecords(new Map([...valid, record]));
    return carrier === 'move'
      ? stepOf({ copy: { number: 1, records } })
      : { [carrier]: { records } };
  };
  return {
    valid,
    target: carrier === 'mirror' ? owner : first,
    accepts: (record) => accepts(changeWith(record)),
    send: (driven, record) => {
      if (carrier === 'move') change(driven, stepOf({ arrive: subject.slot }));
      apply(driven, changeWith(record));
      if (carrier !== 'move') return database;
      const { digest } = driven.machine.catalog.directory.ownershipOf(database);
      const account = owner.machine.usage.recordOf(database);
      change(driven, stepOf({ activate: { digest, account, sealedIndex: 1000 } }));
      return database;
    },
  };
}

const commandIn = ([, text = '']) => Buffer.from(text, 'base64url');

/** Here a "record" is a whole command, in the form of a stored message. */
function prepareForward({ owner }, commands) {
  return {
    valid: commands.map((command) => [
      command.kind,
      Buffer.from(encodeCommand(command)).toString('base64url'),
    ]),
    target: owner,
    accepts: (record) => !(decodeForwarded(commandIn(record)) instanceof Error),
    send: (driven, record) => {
      const { machine, now: stampedAt } = driven;
      machine.apply([
        { ...entryOf(machine.lastApplied + 1, commands[0]), stampedAt, command: commandIn(record) },
      ]);
      return database;
    },
  };
}

/** Reads, changes and cleans up the database. Damage would throw. */
async function use(driven, number) {
  await driven.restart();
  const { machine } = driven;
  const view = machine.openView();
  for (const [start, end] of [
    [Uint8Array.of(0), Uint8Array.of(255)],
    [encodeKey(['by_name', '']), encodeKey(['by_name', true])],
  ]) {
    if (machine.indexOfKey(number, start)?.state === 'building') continue;
    const scan = view.scan({ database: number, start, end, reverse: false });
    for (const { key } of await scan.next(unlimited))
      machine.get(number, Buffer.from(key, 'latin1'));
    await scan.close();
  }
  machine.findBlob(number, encodeKey(['blob']));
  for (const topic of ['', 'mail']) {
    const queue = { slot: number, topic };
    await readDeadLetters(view, { queue, after: 0 }, unlimited);
    const { items } = await readAllMessages(view, queue, unlimited);
    const reject = items.map(({ key }) => encodeDelivery({ key, attempts: 0 }));
    driven.apply({ kind: 'settleMessages', database: number, acknowledge: [], reject });
  }
  view.close();
  const mutations = [['users', 1], ['blob'], ['hidden']].map((key) => setOf(key, u64(1n)));
  const commit = atomic({ database: number, mutations });
  driven.apply({ ...commit, idempotency: { key: Buffer.from('once'), deadlineMs: 0 } });
  driven.apply(commit);
  await sweep(driven);
  for (const command of (await machine.sweeps.findQueueTimers(driven.now, term))?.commands ?? [])
    driven.apply(command);
  driven.apply({ kind: 'dropDatabase', id: machine.catalog.find(number)?.id ?? idOf(8) });
  await driven.cleanUp();
  await driven.restart();
}

/** With `isTrusted`, nothing is checked, so the property must fail. */
export async function checkCarrier(carrier, { numRuns, isTrusted = false }) {
  const groups = await openGroups();
  const applied = vi.spyOn(groups.owner, 'apply');
  await fill(groups.owner, database);
  const store = await storeOf(groups.owner);
  const { valid, target, accepts, send } =
    carrier === 'forward'
      ? prepareForward(groups, applied.mock.calls.flat())
      : await prepare(carrier, groups, store);
  await target.machine.checkpoint();
  expect(accepts(valid[0])).toBe(true);
  const records = fc.oneof(
    { arbitrary: fc.constantFrom(...valid), weight: 4 },
    { arbitrary: fc.constantFrom(...store), weight: 1 },
  );
  const property = fc.property(records, edits, async (record, edit) => {
    const altered = alter(
      record,
      carrier === 'forward' ? { ...edit, part: 'message', cut: edit.text.length } : edit,
    );
    if (!isTrusted && !accepts(altered)) return;
    const driven = await DrivenMachine.open(target.directory.crash());
    const [applyOne, start] = [driven.apply.bind(driven), driven.machine.lastApplied];
    driven.apply = (command) => {
      if (driven.machine.lastApplied > start + 200) throw new Error(`endless ${command.kind}`);
      return applyOne(command);
    };
    await use(driven, send(driven, altered));
    await driven.machine.close();
  });
  await fc.assert(property, { seed: 1, numRuns, endOnFailure: true, plugins: [fc.unbiased()] });
}
