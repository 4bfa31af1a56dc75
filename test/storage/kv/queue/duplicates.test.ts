import { expect, test } from 'vitest';
import { decodeCommandResult, encodeCommandResult } from '../../../../storage/index.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic } from '../../../support/storage/kv-fixture.ts';

const enqueues = [1, 1, 2, 1].map((key) => ({
  payload: Uint8Array.of(1),
  deadlineMs: 0,
  delayMs: 0,
  backoffMs: [],
  keysIfUndelivered: [],
  deduplication: { key: Uint8Array.of(key), windowMs: 1000 },
}));

test.each([
  [3, undefined],
  [4, [1, 3]],
])(
  'at version %i, a result has the duplicates %j, also if repeated or forwarded',
  async (version, duplicates) => {
    const driven = await DrivenMachine.openOld();
    driven.apply({ kind: 'raiseClusterVersion', term, version });
    const command = {
      ...atomic({}),
      enqueues,
      idempotency: { key: Uint8Array.of(1), deadlineMs: 0 },
    };
    const first = driven.apply(command);
    await driven.restart();
    const forwarded = first && decodeCommandResult(encodeCommandResult(first));
    for (const result of [first, driven.apply(command), forwarded])
      expect(result?.kind === 'committed' && result.duplicates).toEqual(duplicates);
  },
);
