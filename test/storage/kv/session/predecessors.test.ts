/** A commit is executed only after the commits that it names. */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { decodeCommand, encodeCommand } from '../../../../storage/kv/command-codec.ts';
import { DrivenMachine, term } from '../../../support/storage/driven-machine.ts';
import { atomic, setOf, u64 } from '../../../support/storage/kv-fixture.ts';

const outOfOrder = { kind: 'rejected', code: 'OUT_OF_ORDER' };
const committed = { kind: 'committed' };
let driven: DrivenMachine;
let session: number;
const stored = () => driven.machine.get(0, encodeKey(['n']))?.value.bytes[0];

beforeEach(async () => {
  driven = await DrivenMachine.open();
  driven.apply({ kind: 'raiseClusterVersion', term, version: 6 });
  ({ session } = driven.apply({ kind: 'openSession', ttlMs: 60_000 }));
});
afterEach(async () => await driven.machine.close());

const identities = {
  'in a session': {
    own: (seq) => ({ session: { id: session, seq, ackedUpTo: 0 } }),
    name: (seq) => ({ session, seq }),
  },
  'with an idempotency key': {
    own: (seq) => ({ idempotency: { key: Buffer.of(seq), deadlineMs: 0, caller: '*' } }),
    name: (seq) => ({ idempotencyKey: Buffer.of(seq) }),
  },
};

describe.each(Object.entries(identities))('a commit %s', (_, { own, name }) => {
  /** Stores its own number. */
  const commit = (seq, ...after) => ({
    ...atomic({ mutations: [setOf(['n'], u64(BigInt(seq)))] }),
    ...own(seq),
    ...(after.length > 0 && { after: after.map(name) }),
  });

  test('keeps its predecessors in the log', () => {
    expect(decodeCommand(Buffer.from(encodeCommand(commit(3, 1, 2)))).after).toEqual(
      [1, 2].map(name),
    );
  });

  test('needs all its predecessors', () => {
    driven.apply(commit(1));
    expect(driven.apply(commit(3, 1, 2))).toMatchObject(outOfOrder);
    driven.apply(commit(2));
    expect(driven.apply(commit(4, 1, 2))).toMatchObject(committed);
    expect(stored()).toBe(4);
  });

  test('follows a conflict', () => {
    const checks = [{ key: encodeKey(['n']), versionstamp: new Uint8Array(10) }];
    expect(driven.apply({ ...commit(1), checks })).toMatchObject({ kind: 'conflict' });
    expect(driven.apply(commit(2, 1))).toMatchObject(committed);
  });

  test('that came too early stays refused, and so do its successors', () => {
    expect(driven.apply(commit(2, 1))).toMatchObject(outOfOrder);
    driven.apply(commit(1));
    expect([commit(2, 1), commit(2), commit(3, 2)].map((each) => driven.apply(each))).toMatchObject(
      [outOfOrder, outOfOrder, outOfOrder],
    );
    expect(stored()).toBe(1);
  });
});

test('an acknowledged predecessor is not known to be executed, but a repeat gets its first result', () => {
  const write = (seq, ackedUpTo, after?) => ({
    ...atomic({ mutations: [] }),
    session: { id: session, seq, ackedUpTo },
    after,
  });
  const after = [{ session, seq: 1 }];
  driven.apply(write(1, 0));
  const first = driven.apply(write(2, 0, after));
  driven.apply(write(3, 1));
  expect(driven.apply(write(2, 0, after))).toEqual(first);
  expect(driven.apply(write(4, 1, after))).toMatchObject(outOfOrder);
});
