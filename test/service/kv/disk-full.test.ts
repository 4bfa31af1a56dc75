import { expect, test } from 'vitest';
import { storesMore, type ClientCommand } from '../../../storage/index.ts';
import type { Enqueue, Mutation } from '../../../api/model/index.ts';

const key = new Uint8Array([1]);
const value = { bytes: key, encoding: 'bytes' } as const;
const message: Enqueue = { payload: key, deadlineMs: 0, keysIfUndelivered: [], backoffMs: [] };

function atomic(
  mutations: readonly Mutation[],
  others: { readonly enqueues?: readonly Enqueue[] } = {},
): ClientCommand {
  return { kind: 'atomic', database: 0, checks: [], mutations, ...others };
}

test.each<[string, ClientCommand]>([
  [
    'a set with a delete',
    atomic([
      { kind: 'delete', key },
      { kind: 'set', key, value },
    ]),
  ],
  ['a min mutation', atomic([{ kind: 'min', key, value }])],
  ['an expiry, which stores the value again', atomic([{ kind: 'setExpiry', key }])],
  ['a chunk', { kind: 'writeBlob', database: 0, blob: 1, chunk: 0, data: key }],
  ['a message', atomic([], { enqueues: [message] })],
  ['a database', { kind: 'createDatabase', id: '', name: 'd' }],
])('%s stores more', (_, command) => {
  expect(storesMore(command)).toBe(true);
});

test.each<[string, ClientCommand]>([
  ['deletes', atomic([{ kind: 'delete', key }])],
  [
    'a delete of an entry that must exist',
    atomic([
      { kind: 'setExpiry', key },
      { kind: 'delete', key },
    ]),
  ],
  ['range deletions', atomic([{ kind: 'deleteRange', key, end: key }])],
  ['aborting an upload', { kind: 'abortBlob', database: 0, blob: 1 }],
  ['checks and acknowledgements', atomic([], { enqueues: [] })],
  ['settling messages', { kind: 'settleMessages', database: 0, acknowledge: [key], reject: [] }],
  ['revoking a token', { kind: 'revokeToken', id: '' }],
  ['dropping a database', { kind: 'dropDatabase', id: '' }],
  ['opening a session', { kind: 'openSession', ttlMs: 1 }],
])('%s: stores nothing more', (_, command) => {
  expect(storesMore(command)).toBe(false);
});
