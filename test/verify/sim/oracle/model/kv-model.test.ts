import { deserialize } from 'node:v8';
import { describe, expect, test } from 'vitest';
import { asTerm } from '../../../../../base/brand.ts';
import { KvModel } from '../../../../../verify/sim/oracle/model/kv-model.ts';
import { versionstampAt } from '../../../../../verify/sim/oracle/model/model-key.ts';
import { bytesOf } from '../../../../../verify/sim/workload/client.ts';
import { increment, remove, setCounter } from '../../../../../verify/sim/workload/mutations.ts';
import type { AtomicCommand, Command } from '../../../../../storage/index.ts';
import type { Mutation } from '../../../../../api/model/index.ts';

/** Applies one entry per call, at the log time in `now`. */
class Log {
  readonly model = new KvModel();
  now = 0;

  commit(mutations: readonly Mutation[], more: Partial<AtomicCommand> = {}) {
    const index = this.#advance();
    return this.model.apply(index, { kind: 'atomic', database: 0, checks: [], mutations, ...more });
  }

  run(command: Command) {
    const index = this.#advance();
    this.model.apply(index, undefined);
    return this.model.blobs.apply(command, { index, term: 1, now: this.now }, () => true);
  }

  write(blob: number, chunk: number, text: string) {
    return this.run({ kind: 'writeBlob', database: 0, blob, chunk, data: bytesOf(text) });
  }

  values(keys: string) {
    return keys.split('').map((key) => this.model.latest(key).value);
  }

  #advance() {
    const index = this.model.lastIndex + 1;
    this.model.advance({ index, stampedAt: this.now });
    return index;
  }
}

const deleteRange = (start: string, end: string) =>
  ({ kind: 'deleteRange', key: bytesOf(start), end: bytesOf(end) }) as const;
const setBlob = (blob: number, bytes: number) =>
  ({ kind: 'setBlob', key: bytesOf('k'), blob, bytes }) as const;
const clearExpiry = (key: string) => ({ kind: 'setExpiry', key: bytesOf(key) }) as const;
const begin = { kind: 'beginBlob', database: 0 } as const;

describe('a range deletion', () => {
  test('applies in order with the other mutations, and only to its database', () => {
    const log = new Log();
    log.commit(['a', 'b', 'c', 'e'].map((key) => setCounter(key, 5)));
    log.commit([setCounter('a', 5)], { database: 1 });
    log.commit([setCounter('d', 5), deleteRange('', 'e'), increment('b')]);
    expect(log.values('abcde')).toEqual([undefined, 1, undefined, undefined, 5]);
    expect(log.model.latest('@1/a').value).toBe(5);
  });

  test('is clipped to the range of a feed', () => {
    const log = new Log();
    log.commit([deleteRange('a', 'c'), deleteRange('x', 'z'), deleteRange('b', 'b')]);
    expect(log.model.changes.between({ after: 0, upTo: 1 }, { start: 'b', end: 'x' })).toEqual([
      { index: 1, ranges: [{ start: 'b', end: 'c' }], changes: new Map() },
    ]);
  });
});

test('setExpiry keeps the value, and conflicts on an absent entry', () => {
  const log = new Log();
  log.commit([setCounter('a', 5, { kind: 'in', ms: 10 })]);
  log.commit([clearExpiry('a')]);
  log.now = 10;
  expect(log.commit([remove('a'), clearExpiry('a')])).toMatchObject({ missingEntries: [1] });
  expect(log.model.latest('a')).toEqual({ index: 2, value: 5 });
});

test('only the last of the separate commits has the versionstamp of their entry', () => {
  const log = new Log();
  log.commit([setCounter('a', 1), setCounter('b', 1)], { areSeparate: true });
  const checks = ['a', 'b'].map((key) => ({ key: bytesOf(key), versionstamp: versionstampAt(1) }));
  expect(log.commit([], { checks })).toMatchObject({ failedChecks: [0] });
});

describe('a blob', () => {
  test('is stored once, and only if it is whole', () => {
    const log = new Log();
    expect([log.run(begin), log.write(1, 1, 'cd')]).toEqual(['done 1', 'done 1']);
    expect(log.commit([setBlob(1, 2)])?.kind).toBe('rejected');
    expect([log.write(1, 0, 'ab'), log.write(1, 0, 'xy')]).toEqual(['done 1', 'chunkDiffers 1']);
    const kinds = [3, 4, 4].map((bytes) => log.commit([setBlob(1, bytes)])?.kind);
    expect(kinds).toEqual(['rejected', 'committed', 'rejected']);
    expect(log.model.blobs.contentOf(1)).toBe('abcd');
    expect(deserialize(bytesOf(String(log.values('k')[0])))).toEqual({ blob: 2, bytes: 4 });
  });

  test('cannot be continued after it was removed for 30 idle seconds', () => {
    const log = new Log();
    log.run(begin);
    const outcomes = [29_999, 59_999].map((now) => {
      log.now = now;
      log.run({ kind: 'removeBlobs', term: asTerm(1), blobs: [1] });
      return log.write(1, 0, '');
    });
    expect(outcomes).toEqual(['done 1', 'notFound 1']);
  });

  test('survives setExpiry, and outlives its key by a minute', () => {
    const log = new Log();
    const { blobs } = log.model;
    log.run(begin);
    log.commit([setBlob(1, 0)]);
    log.commit([clearExpiry('k')]);
    expect(blobs.owned).toHaveLength(1);
    log.now = 1000;
    log.commit([deleteRange('a', 'z')]);
    expect(blobs.owned).toHaveLength(0);
    expect([blobs.mayBeGone(1, 60_999), blobs.mayBeGone(1, 61_000)]).toEqual([false, true]);
  });
});
