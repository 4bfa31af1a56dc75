import { describe, expect, test } from 'vitest';
import {
  blobKeys,
  fitsEntries,
  joinBlob,
  planDeleteBlob,
  planSetBlob,
} from '../../client/blob-entries.ts';
import type { KvEntryMaybe, KvKey } from '../../client/types.ts';
import { deserializeValue } from '../../client/internal/values.ts';
import { nativeRuntime } from '../../client/native/runtime.ts';

const key: KvKey = ['file'];
const stamp = '0'.repeat(20);

/** Returns the entries after `setBlob` on an empty database. */
function stored(bytes: Uint8Array): KvEntryMaybe<unknown>[] {
  return planSetBlob(nativeRuntime.codec, key, bytes, {}).map((mutation) =>
    mutation.type === 'set'
      ? {
          key: mutation.key,
          value: deserializeValue(nativeRuntime.codec, mutation.value),
          versionstamp: stamp,
        }
      : { key: mutation.key, value: null, versionstamp: null },
  );
}

describe('a blob', () => {
  test.each([0, 1, 65_536, 65_537, 720_896])('of %i bytes round-trips', (length) => {
    const bytes = new Uint8Array(length).map((_, at) => (at * 31) % 251);
    const entries = stored(bytes);
    expect(entries.map((entry) => entry.key)).toEqual(blobKeys(key));
    expect(joinBlob(key, entries)).toEqual({ key, value: bytes, versionstamp: stamp });
  });

  test('that is too large for one commit is not stored in entries', () => {
    expect(fitsEntries(new Uint8Array(720_896))).toBe(true);
    expect(fitsEntries(new Uint8Array(720_897))).toBe(false);
  });

  test('that does not exist reads as absent', () => {
    const entries = planDeleteBlob(key).map((each): KvEntryMaybe<unknown> => ({
      key: each.key,
      value: null,
      versionstamp: null,
    }));
    expect(joinBlob(key, entries)).toEqual({ key, value: null, versionstamp: null });
  });

  test('with an overwritten chunk fails to read', () => {
    const entries = stored(new Uint8Array(100_000));
    entries[2] = { key, value: new Uint8Array(34_464), versionstamp: `${'0'.repeat(19)}1` };
    expect(() => joinBlob(key, entries)).toThrow('chunk 1 was changed');
  });

  test('cannot be read from an ordinary entry', () => {
    const entries = [{ key, value: { name: 'Ada' }, versionstamp: stamp }];
    expect(() => joinBlob(key, entries)).toThrow('no blob');
  });
});
