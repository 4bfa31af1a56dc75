import { expect, test, vi } from 'vitest';
import type { Saved, SaveRequest } from '../../../../tools/console/server/data/types.ts';
import { encodeKey } from '../../../../api/model/index.ts';
import { callError, openData, v8 } from './data-console.ts';

const later = Date.UTC(2200, 0);

async function open() {
  const data = await openData();
  const save = async (request: Partial<SaveRequest>) =>
    await data.send<Saved>('PUT', '/entry', {
      key: 'k',
      versionstamp: null,
      expiry: { kind: 'keep' },
      ...request,
    });
  const edit = async (request: Partial<SaveRequest>) =>
    await save({ versionstamp: (await data.entry(request.key ?? 'k')).versionstamp, ...request });
  return { ...data, save, edit };
}

test('an entry is created, edited and deleted', async () => {
  const { store, save, edit, send } = await open();
  expect(await save({ key: '["a", 1]', text: '{"$set": [1]}' })).toMatchObject({ key: 'a/#1' });
  expect(await store.get(['a', 1])).toEqual(v8(new Set([1])));
  const { versionstamp } = await edit({ key: 'a/#1', text: '{"$u64": "1"}' });
  expect(await store.get(['a', 1])).toMatchObject({ encoding: 'le64' });
  await send('DELETE', '/entry', { key: 'a/#1', versionstamp });
  expect(await store.get(['a', 1])).toBeUndefined();
});

test('no write replaces a version that the user has not seen', async () => {
  const { store, save, send } = await open();
  const { versionstamp } = await save({ text: '1' });
  await store.set(['k'], v8('theirs'));
  const conflict = { status: 409, error: { code: 'CHECK_FAILED' } };
  expect(await save({ text: '2' })).toMatchObject(conflict);
  expect(await save({ text: '2', versionstamp })).toMatchObject(conflict);
  expect(await send('DELETE', '/entry', { key: 'k', versionstamp })).toMatchObject(conflict);
  expect(await store.get(['k'])).toEqual(v8('theirs'));
});

test('a change between the read and the commit is a conflict too', async () => {
  const { store, save, edit } = await open();
  await save({ text: '1' });
  vi.spyOn(store.kv, 'atomic').mockImplementationOnce(async (write) => {
    await store.set(['k'], v8('theirs'));
    return await store.kv.atomic(write);
  });
  expect(await edit({ text: '2' })).toMatchObject({ status: 409 });
  expect(await store.get(['k'])).toEqual(v8('theirs'));
});

test('an expiry is set, kept by an edit, and removed', async () => {
  const { save, edit, entry } = await open();
  await save({ text: '1', expiry: { kind: 'at', ms: later } });
  await edit({ text: '2' });
  expect(await entry('k')).toMatchObject({ expireAtMs: later, value: { text: '2' } });
  await edit({ expiry: { kind: 'in', ms: 600_000 } });
  expect(((await entry('k')).expireAtMs ?? 0) - Date.now()).toBeCloseTo(600_000, -5);
  await edit({ expiry: { kind: 'never' } });
  expect((await entry('k')).expireAtMs).toBeNull();
});

test('a new expiry leaves the bytes of a value that cannot be read', async () => {
  const { store, edit } = await open();
  const value = { encoding: 'v8', bytes: Buffer.of(0xff, 16, 0x5c, 9) } as const;
  await store.set(['k'], value);
  expect(await edit({ expiry: { kind: 'at', ms: later } })).toMatchObject({ status: 200 });
  expect(await store.get(['k'])).toEqual(value);
});

test.each<[Partial<SaveRequest>, RegExp]>([
  [{ text: '{\n  "a": 1,\n}' }, /^line 3, column 1: a comma before/],
  [{ text: '[{"$date": "soon"}]' }, /^line 1, column 12: .* is not a date/],
  [{ text: JSON.stringify('x'.repeat(70_000)) }, /65536/],
  [{ text: '1', key: 'a/' }, /has an empty part/],
  [{ text: '1', expiry: { kind: 'at', ms: 5 } }, /in the past/],
  [{ text: '1', expiry: { kind: 'in', ms: 0 } }, /^the expiry must be in the future/],
  [{}, /needs a value/],
])('mistake %# is named, and writes nothing', async (request, message) => {
  const { save, folder } = await open();
  const { error } = await save(request);
  expect(error?.message).toMatch(message);
  expect(error?.code).not.toBe('OUTCOME_UNKNOWN');
  expect((await folder()).rows).toEqual([]);
});

test('only a commit can have an unknown outcome', async () => {
  const { store, save } = await open();
  vi.spyOn(store.kv, 'get').mockRejectedValueOnce(callError('DEADLINE_EXCEEDED', 'unknown'));
  expect(await save({ text: '1' })).toMatchObject({ error: { code: 'DEADLINE_EXCEEDED' } });
  vi.spyOn(store.kv, 'atomic').mockRejectedValueOnce(callError('DEADLINE_EXCEEDED', 'unknown'));
  expect(await save({ text: '1' })).toMatchObject({ error: { code: 'OUTCOME_UNKNOWN' } });
});

test('the rights of the token are found without a write', async () => {
  const { store, get } = await open();
  const atomic = vi.spyOn(store.kv, 'atomic');
  expect(await get('/access')).toEqual({ isReadOnly: false });
  expect(atomic).not.toHaveBeenCalled();
});

test.each(['inline', 'uploaded'])(
  'an %s blob survives a new expiry, and is deleted whole',
  async (layout) => {
    const { store, edit, entry, fetch, send, folder } = await open();
    const content = Buffer.alloc(100_000, 'abc');
    await store.setBlob(['k'], layout, content);
    expect(await edit({ text: '1' })).toMatchObject({ status: 400 });
    const { versionstamp } = await edit({ expiry: { kind: 'at', ms: later } });
    expect(await entry('k')).toMatchObject({ isBlob: true, bytes: 100_000, expireAtMs: later });
    const response = await fetch('/entry/content', { key: 'k' });
    expect(content.equals(Buffer.from(await response.arrayBuffer()))).toBe(true);
    await send('DELETE', '/entry', { key: 'k', versionstamp });
    expect((await folder()).rows).toEqual([]);
  },
);

test("a blob's part is read-only, but a value that only resembles a header is not", async () => {
  const { store, edit, entry } = await open();
  await store.setBlob(['b'], 'inline', Uint8Array.of(1));
  expect(await edit({ key: 'b/kvorum.blob/#0', text: '1' })).toMatchObject({ status: 400 });
  await store.set(['k'], v8({ blob: 2, bytes: 5, a: 1 }));
  expect(await entry('k')).toMatchObject({
    isBlob: false,
    source: { text: '{"blob": 2, "bytes": 5, "a": 1}' },
  });
});

test('no deletion takes the parts of an inline blob and leaves its header', async () => {
  const { store, send, entry, get } = await open();
  await store.setBlob(['f', 'b'], 'inline', Uint8Array.of(1));
  const part = 'f/b/kvorum.blob/#0';
  const results = [
    await send('DELETE', '/folder', { prefix: 'f/b' }),
    await send('DELETE', '/folder', { prefix: 'f/b/kvorum.blob' }),
    await send('DELETE', '/entry', { key: part, versionstamp: (await entry(part)).versionstamp }),
  ];
  expect(results.map(({ status }) => status)).toEqual([400, 400, 400]);
  expect(await get('/count')).toMatchObject({ count: 2 });
  await send('DELETE', '/folder', { prefix: 'f' });
  expect(await get('/count')).toMatchObject({ count: 0 });
});

test('a download is never shown as a page, and its key cannot reach a header', async () => {
  const { store, fetch } = await open();
  const key = '../"<b>\r\nSet-Cookie: a=1;é.html';
  const bytes = Buffer.from('<script>alert(1)</script>');
  await store.commit([{ kind: 'set', key: encodeKey([key]), value: { encoding: 'bytes', bytes } }]);
  const response = await fetch('/entry/content', { key: JSON.stringify([key]) });
  expect(response.headers.get('content-type')).toBe('application/octet-stream');
  expect(response.headers.get('content-disposition')).toMatch(
    /^attachment; filename="[\w -]+\.html"; filename\*=UTF-8''[\w%-]+\.html$/,
  );
  expect(await response.text()).toBe(bytes.toString());
  expect((await fetch('/entry/content', { key: 'absent' })).status).toBe(404);
});

test.each([
  ['small.png', '"small.png"'],
  ['2030/report (1).tar.gz', '"report (1).tar.gz"'],
  ['é.pdf', `"_.pdf"; filename*=UTF-8''%C3%A9.pdf`],
  ['a\u202Egnp.exe', '"a-gnp.exe"'],
  ['avatar', '"files-avatar.bin"'],
  [7, '"files-7.bin"'],
])('the entry %j is downloaded as %s', async (part, name) => {
  const { store, fetch } = await open();
  await store.set(['files', part], { encoding: 'bytes', bytes: Uint8Array.of(1) });
  const response = await fetch('/entry/content', { key: JSON.stringify(['files', part]) });
  expect(response.headers.get('content-disposition')).toBe(`attachment; filename=${name}`);
});

test.each([
  [{ text: '{\n  "a": 1,\n}' }, [3, 1]],
  [{ text: '1', key: 'a/' }, 'key'],
])('the mistake in %j is located for the page', async (request, at) => {
  const { save } = await open();
  expect(await save(request)).toMatchObject({ error: { at } });
});
