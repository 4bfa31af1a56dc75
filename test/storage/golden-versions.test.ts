/**
 * golden/cluster-version-N.json has commands with their results, and the records that they leave. Release 0.4.0 wrote the
 * file of version 4, and release 0.5.0 wrote `5-release`. The files are never regenerated.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  decodeCommand,
  decodeCommandResult,
  encodeCommand,
  encodeCommandResult,
} from '../../storage/kv/command-codec.ts';
import { DrivenMachine } from '../support/storage/driven-machine.ts';
import { storeOf } from '../support/storage/every-record.ts';

const bytesOf = (text) => Buffer.from(text, 'base64');

test.each(['4', '5', '5-results', '5-release', '6', '6-blobs'])(
  'a log of cluster version %s gives the same results and records, and repeats get the stored results',
  async (version) => {
    const path = join(import.meta.dirname, `golden/cluster-version-${version}.json`);
    const { log, records } = JSON.parse(await readFile(path, 'utf8'));
    const driven = await DrivenMachine.openOld();
    const replay = ([text, expected]) => {
      const command = decodeCommand(bytesOf(text));
      expect(Buffer.from(encodeCommand(command))).toEqual(bytesOf(text));
      const result = driven.apply(command);
      expect(result ? decodeCommandResult(encodeCommandResult(result)) : null).toEqual(
        expected && decodeCommandResult(bytesOf(expected)),
      );
      return command;
    };
    const repeatable = [];
    for (const entry of log) {
      const { session, idempotency } = replay(entry);
      if (session ?? idempotency) repeatable.push(entry);
    }
    await driven.restart();
    expect(driven.machine.clusterVersion).toBe(Number.parseInt(version, 10));
    const store = await storeOf(driven);
    expect(records.map(([key]) => [key, store.get(key)])).toEqual(records);
    expect(repeatable.length).toBeGreaterThan(5);
    for (const entry of repeatable) replay(entry);
  },
);
