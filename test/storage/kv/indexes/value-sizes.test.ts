/** Indexes on an engine with a value log, which can cut a record to its head. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { serialize } from 'node:v8';
import { expect, onTestFinished, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { asTerm } from '../../../../base/brand.ts';
import { silentLogger } from '../../../../base/logger.ts';
import { KvStateMachine, stateMachineDefaults } from '../../../../storage/index.ts';
import type { Command } from '../../../../storage/index.ts';
import { TurningClock } from '../../../support/manual-clock.ts';
import { atomic, entryOf, setOf } from '../../../support/storage/kv-fixture.ts';
import { openLevelDirectory } from '../../../support/storage/level-directory.ts';

// In base64, a value of 1,800 bytes is long enough for the value log, although it is not large.
test.each([1400, 1800, 2100])(
  'replacing a stored value of %i bytes removes its pointer',
  async (length) => {
    const path = mkdtempSync(join(tmpdir(), 'kvorum-sizes-'));
    onTestFinished(() => rmSync(path, { recursive: true }));
    const machine = await KvStateMachine.open(stateMachineDefaults, {
      directory: await openLevelDirectory(path),
      clock: new TurningClock(),
      logger: silentLogger,
      onFatal: () => undefined,
    });
    onTestFinished(async () => await machine.close());
    const apply = (command: Command) => machine.apply([entryOf(machine.lastApplied + 1, command)]);
    apply({ kind: 'raiseClusterVersion', term: asTerm(1), version: 3 });
    const index = { name: 'by', prefix: encodeKey(['u']), fields: ['email'], unique: true };
    apply({ kind: 'createIndex', database: 0, ...index });
    for (const email of ['old', 'new']) {
      const bytes = serialize({ text: 'x'.repeat(length), email });
      apply(atomic({ mutations: [setOf(['u', 1], { bytes, encoding: 'v8' })] }));
      await machine.checkpoint();
    }
    const view = machine.openView();
    const scan = view.scanStored({ start: 'p', end: 'q' });
    const records = await scan.next({ countMax: 10, bytesMax: Infinity });
    await scan.close();
    view.close();
    expect(records.flatMap(({ key }) => /old|new/.exec(key) ?? [])).toEqual(['new']);
  },
);
