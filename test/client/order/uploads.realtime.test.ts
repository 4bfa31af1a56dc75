/** An upload among the other calls on its key, on an embedded node. */
import { createReadStream } from 'node:fs';
import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { caught } from './fake-store.ts';

const key = ['users', 'ada', 'photo'];
const missing = () => createReadStream(new URL('missing.jpg', import.meta.url));
const closed = (stream) => new Promise((resolve) => stream.on('close', resolve));

async function open(timeoutMs = 60_000) {
  const kv = await openKv(':memory:', { timeoutMs });
  onTestFinished(() => kv[Symbol.asyncDispose]());
  return kv;
}

test('the error of a source rejects the call, although an earlier upload holds the key', async () => {
  const kv = await open();
  const first = new PassThrough();
  const earlier = kv.setBlob(key, first);
  await expect(kv.setBlob(key, missing())).rejects.toMatchObject({ code: 'ENOENT' });
  first.end('whole');
  expect(await earlier).toMatchObject({ ok: true });
});

test.each([
  ['an invalid key', (kv, source) => kv.setBlob([], source)],
  ['a refused option', (kv, source) => kv.setBlob(key, source, { dryRun: true })],
  ['an aborted signal', (kv, source) => kv.setBlob(key, source, { signal: AbortSignal.abort() })],
  ['a closed database', (kv, source) => (kv.close(), kv.setBlob(key, source))],
])('with %s, the error of a source that was never read ends no process', async (_, call) => {
  const kv = await open();
  const source = missing();
  expect(await caught(call(kv, source))).toMatchObject({ message: expect.any(String) });
  await closed(source);
  expect(source.errored).toMatchObject({ code: 'ENOENT' });
});

test('of two uploads, the later wins although its source ends first', async () => {
  const kv = await open();
  const [first, second] = [new PassThrough(), new PassThrough()];
  const uploads = [kv.setBlob(key, first), kv.setBlob(key, second)];
  await closed(second.end('second'));
  first.end('first');
  await Promise.all(uploads);
  expect(new TextDecoder().decode((await kv.getBlob(key)).value)).toBe('second');
});

test('a stalled upload gives way to the calls that wait for its key, and to no others', async () => {
  const kv = await open(2000);
  const [stalled, alone] = [new PassThrough(), new PassThrough()];
  const [lost, kept] = [caught(kv.setBlob(key, stalled)), kv.setBlob(['other'], alone)];
  await kv.transaction((tx) => tx.get(['orders']), { readOnly: true });
  const limit = { timeoutMs: 60_000 };
  await Promise.all([
    kv.setBlob(key, new Blob(['again']), limit),
    kv.deleteRange({ prefix: ['users'] }, limit),
  ]);
  expect(await lost).toMatchObject({ code: 'DEADLINE_EXCEEDED', outcome: 'not-applied' });
  stalled.end('late');
  alone.end('late');
  expect(await kept).toMatchObject({ ok: true });
  expect((await kv.get(key)).value).toBeNull();
});

test('an upload with a longer timeout of its own gives way only after that time', async () => {
  const kv = await open(100);
  const [source, limit] = [new PassThrough(), { timeoutMs: 60_000 }];
  const upload = kv.setBlob(key, source, limit);
  expect(await caught(kv.delete(key, { timeoutMs: 400 }))).toMatchObject({
    outcome: 'not-applied',
  });
  source.end('late');
  expect(await upload).toMatchObject({ ok: true });
});
