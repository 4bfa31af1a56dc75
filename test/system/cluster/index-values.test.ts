/** Applies logs of awkward values to the real state machine in other processes (Y-2). */
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { encodeKey, type Value } from '../../../api/model/index.ts';
import { encodeCommand } from '../../../storage/kv/command-codec.ts';
import type { Command } from '../../../storage/kv/model/command.ts';
import { run } from '../interop/tools.ts';
import {
  costly,
  damaged,
  golden,
  paths,
  wellFormed,
} from '../../storage/kv/indexes/awkward-values.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import type { Step } from '../../support/storage/apply-log-main.ts';
import { term } from '../../support/storage/driven-machine.ts';
import { atomic, entryOf, openMachine, setOf } from '../../support/storage/kv-fixture.ts';
import { MemoryDirectory } from '../../support/storage/memory-directory.ts';

const program = join(import.meta.dirname, '../../../dist/test/support/storage/apply-log-main.js');
const fields = [...new Set([...paths, ...golden.map(([, , field]) => field)])];
const goldenValues = golden.map(([, value]) => value);

const write = (prefix: string, id: number, value: Value): Command =>
  atomic({ mutations: [setOf([prefix, id], value)] });

const create = (prefix: string, indexed: readonly string[]): Command[] =>
  indexed.map((field, at) => ({
    kind: 'createIndex',
    database: 0,
    name: `${prefix}${at}`,
    prefix: encodeKey([prefix]),
    fields: [field],
    unique: field === '.',
  }));

/** Returns the log of a leader that finishes each build before the next command. */
async function logOf(commands: readonly Command[]): Promise<readonly Command[]> {
  const machine = await openMachine(new MemoryDirectory(), immediateClock);
  const log: Command[] = [];
  const pending: Command[] = [{ kind: 'raiseClusterVersion', term, version: 3 }, ...commands];
  for (let command = pending.shift(); command !== undefined; command = pending.shift()) {
    machine.apply([entryOf(log.push(command), command)]);
    pending.unshift(...((await machine.sweeps.findIndexing(term))?.commands ?? []));
  }
  await machine.close();
  return log;
}

async function replay(log: readonly Command[], ...args: string[]): Promise<Step[]> {
  const input = log
    .map((command) => Buffer.from(encodeCommand(command)).toString('base64'))
    .join('\n');
  return JSON.parse(String((await run(process.execPath, args, { input })).stdout)) as Step[];
}

test('a process with a small stack reaches the same state hash and results', async () => {
  const random = await fc.sample(fc.oneof(wellFormed, damaged), { seed: 1, numRuns: 300 });
  const log = await logOf([
    ...create('live', fields),
    ...[...goldenValues, ...costly(4000), ...random].map((value, at) =>
      write('live', at % 7, value),
    ),
    ...golden.map(([, value, , parts], at) =>
      write(parts === undefined ? 'bad' : 'good', at, value),
    ),
    ...create('good', ['.', 'a', '[]']),
    ...create('bad', ['a']),
  ]);
  const steps = await replay(log, program);
  expect(await replay(log, '--stack-size=200', program)).toEqual(steps);
  expect(new Set(steps.map(({ hash }) => hash)).size).toBe(log.length);
  expect(steps.filter(({ result }) => result === 'committed').length).toBeGreaterThan(200);
  for (const refusal of ['damaged', 'too large', 'elements', 'unique'])
    expect(steps.map(({ result }) => result).join()).toContain(refusal);
});

test('no value stops apply, or takes more work than its size allows', async () => {
  const random = await fc.sample(damaged, { seed: 2, numRuns: 60 });
  const values = [...goldenValues, ...costly(60_000), ...random];
  const log = await logOf([
    ...create('live', ['.', '[]', '[].a', '[].0.1']),
    ...values.map((value, at) => write('live', at, value)),
  ]);
  const steps = (await replay(log, program, '--count')).slice(-values.length);
  for (const [at, { result, blocks }] of steps.entries()) {
    expect(result).toMatch(/^committed$|index "live/);
    expect(blocks, `value ${at}`).toBeLessThan(5000 + 50 * (values[at]?.bytes.length ?? 0));
  }
  // The count includes the parser's loops.
  expect(Math.max(...steps.map(({ blocks }) => blocks))).toBeGreaterThan(200_000);
});
