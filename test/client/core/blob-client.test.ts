import { expect, test } from 'vitest';
import { BlobClient } from '../../../client/core/blob-client.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { ReadBlobRequest, ReadBlobResponse } from '../../../protos/gen/kv.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { endpointsOf, failure, ScriptedChannel } from './scripted-channel.ts';

const cursorAt = (chunk: number) => ({ blob: 9, chunk, remainingBytes: 4 - 2 * chunk });
const head = ReadBlobResponse.encode({ head: { bytes: 4 }, cursor: cursorAt(0) }).finish();
const first = ReadBlobResponse.encode({ data: Buffer.from('ab'), cursor: cursorAt(1) }).finish();
const last = ReadBlobResponse.encode({ data: Buffer.from('cd') }).finish();

function setUp(channels: ScriptedChannel[], error?: KvorumCallError) {
  const clock = new ManualClock();
  const client = new BlobClient({
    call: async () => await Promise.reject(error),
    streamDeps: () => ({ clock, endpoints: endpointsOf(channels) }),
    clock,
    timeoutMs: 1000,
  });
  /** Returns the text that was read, or the error. */
  const read = async (signal?: AbortSignal) => {
    const reading = (async () => {
      const parts = [];
      for await (const { data } of client.read(Uint8Array.of(0x27), { signal })) parts.push(data);
      return Buffer.concat(parts).toString();
    })().catch((thrown: unknown) => thrown);
    await clock.advance(2000);
    return await reading;
  };
  return { client, read };
}

test.each([failure('STOPPING'), 'end'] as const)(
  'a read that is cut off resumes on the next node: %s',
  async (cut) => {
    const next = new ScriptedChannel('b', [last]);
    expect(await setUp([new ScriptedChannel('a', [head, first, cut]), next]).read()).toBe('abcd');
    expect(next.requests.map((bytes) => ReadBlobRequest.decode(bytes))).toMatchObject([
      { cursor: cursorAt(1) },
    ]);
  },
);

test('a read never ends short', async () => {
  const gone = failure('BLOB_GONE', { retryable: false });
  expect(await setUp([new ScriptedChannel('a', [head, first, gone])]).read()).toBe(gone);
  const lost = await setUp([new ScriptedChannel('a', [head, first, 'end'])]).read();
  expect(lost).toMatchObject({ code: 'UNREACHABLE' });
  const aborted = await setUp([new ScriptedChannel('a', [head])]).read(AbortSignal.abort());
  expect(aborted).toBeInstanceOf(KvorumCallError);
});

test('a lost chunk is no unknown write', async () => {
  const lost = setUp([], failure('GRPC', { outcome: 'unknown' })).client;
  await expect(lost.begin()).rejects.toMatchObject({ outcome: 'not-applied' });
});
