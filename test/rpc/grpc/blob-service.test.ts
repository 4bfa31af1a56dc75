/** The blob calls over a real node with a manual clock. */
import { serialize } from 'node:v8';
import { expect, test } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/kv.ts';
import { BlobService } from '../../../rpc/grpc/blob-service.ts';
import { defaultAccess } from '../../../service/index.ts';
import { encodeCommand } from '../../../storage/index.ts';
import { encodeKey, uploadedBlob, type Mutation } from '../../../api/model/index.ts';
import { raiseVersion, startKvNode } from '../../support/rpc/kv-node.ts';
import { overBytes } from '../../support/rpc/over-bytes.ts';

const { AbortBlobRequest, BeginBlobResponse, ReadBlobRequest, ReadBlobResponse, WriteBlobRequest } =
  wire;
const key = encodeKey(['file']);

async function setUp() {
  const node = await startKvNode();
  await raiseVersion(node);
  const { clock, gateway, machine, raft, run } = node;
  const service = overBytes(new BlobService({ gateway, clock }));
  const deadline = () => asMonotonicMs(clock.monotonic() + 1000);
  const commit = async (...mutations: Mutation[]) =>
    await run(
      gateway.write(
        { kind: 'atomic', database: 0, checks: [], mutations },
        { deadline: deadline() },
      ),
    );
  const begin = async (access = defaultAccess) =>
    BeginBlobResponse.decode(await run(service.beginBlob(new Uint8Array(), deadline(), access)))
      .blob;
  const write = async (blob: number, chunk: number, text: string, access = defaultAccess) => {
    const request = WriteBlobRequest.encode({ blob, chunk, data: Buffer.from(text) }).finish();
    await run(service.writeBlob(request, deadline(), access));
  };
  const abort = async (blob: number, access = defaultAccess) => {
    await run(service.abortBlob(AbortBlobRequest.encode({ blob }).finish(), deadline(), access));
  };
  const read = async (request: wire.IReadBlobRequest, access = defaultAccess) => {
    const messages = service.readBlob(ReadBlobRequest.encode(request).finish(), deadline(), access);
    const all = [];
    for await (const message of messages) all.push(ReadBlobResponse.decode(message));
    return all;
  };
  /** Stores the blob "abcd" in two chunks. */
  const store = async () => {
    const blob = await begin();
    await write(blob, 1, 'cd');
    await write(blob, 0, 'ab');
    await commit({ kind: 'setBlob', key, blob, bytes: 4 });
  };
  /** Lets time pass, then does the leader's sweep. */
  const sweepAfter = async (ms: number) => {
    await clock.advance(ms);
    const { term } = raft.status();
    const command = (await run(machine.sweeps.findBlobRemoval(clock.wall(), term)))?.commands[0];
    if (command === undefined) return;
    await run(
      new Promise((resolve) => raft.proposeInternal(term, encodeCommand(command), resolve)),
    );
  };
  return { machine, commit, begin, write, abort, read, store, sweepAfter };
}

const textsOf = (messages: readonly { data: Uint8Array }[]) =>
  messages.map(({ data }) => Buffer.from(data).toString());

test('a cursor outlives the key by the grace period, and then fails', async () => {
  const { commit, read, store, sweepAfter } = await setUp();
  await store();
  const messages = await read({ key });
  expect(textsOf(messages)).toEqual(['', 'ab', 'cd']);
  expect(messages).toMatchObject([
    { head: { bytes: 4 } },
    { head: undefined },
    { cursor: undefined },
  ]);
  const cursor = messages[1]?.cursor ?? undefined;
  await commit({ kind: 'delete', key });
  expect(await read({ key })).toMatchObject([{ head: undefined, cursor: undefined }]);
  await sweepAfter(uploadedBlob.graceMs - 1000);
  expect(textsOf(await read({ cursor }))).toEqual(['cd']);
  await sweepAfter(2000);
  await expect(read({ cursor })).rejects.toMatchObject({ code: 'BLOB_GONE' });
  await expect(read({ cursor: { blob: 1 } })).rejects.toThrow('pass it back unchanged');
});

test('an upload that is aborted or abandoned leaves nothing', async () => {
  const { machine, begin, write, abort, sweepAfter } = await setUp();
  const [aborted, abandoned] = [await begin(), await begin()];
  await write(abandoned, 0, 'ab');
  await abort(aborted);
  await abort(aborted);
  await sweepAfter(20_000);
  await write(abandoned, 0, '');
  await sweepAfter(20_000);
  expect(machine.blobCount).toBe(1);
  await sweepAfter(11_000);
  expect(machine.blobCount).toBe(0);
  await expect(write(abandoned, 1, 'cd')).rejects.toMatchObject({ code: 'BLOB_GONE' });
});

test('a chunk may be resent, but not changed or over a limit', async () => {
  const { begin, write } = await setUp();
  const blob = await begin();
  await write(blob, 0, 'ab');
  await write(blob, 0, 'ab');
  await expect(write(blob, 0, 'xy')).rejects.toMatchObject({ code: 'INVALID_REQUEST' });
  await expect(write(blob, 1024, 'ab')).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' });
  await expect(write(blob, 1, 'a'.repeat(262_145))).rejects.toMatchObject({
    code: 'LIMIT_EXCEEDED',
  });
});

test('a read-only token only reads, and another database sees nothing', async () => {
  const { begin, write, abort, read, store } = await setUp();
  await store();
  const blob = await begin();
  const readOnly = { ...defaultAccess, database: 0, isReadOnly: true };
  await expect(begin(readOnly)).rejects.toThrow('read-only');
  await expect(write(blob, 0, 'ab', readOnly)).rejects.toThrow('read-only');
  await expect(abort(blob, readOnly)).rejects.toThrow('read-only');
  const cursor = (await read({ key }, readOnly))[0]?.cursor ?? undefined;
  const other = { ...defaultAccess, database: 1, isReadOnly: false };
  await expect(read({ cursor }, other)).rejects.toMatchObject({ code: 'BLOB_GONE' });
  await expect(write(blob, 0, 'ab', other)).rejects.toMatchObject({ code: 'BLOB_GONE' });
});

const header = (value: unknown): Mutation => ({
  kind: 'set',
  key,
  value: { encoding: 'v8', bytes: serialize(value) },
});
const chunk = (number: number, text: string): Mutation => ({
  kind: 'set',
  key: encodeKey(['file', 'kvorum.blob', number]),
  value: { encoding: 'bytes', bytes: Buffer.from(text) },
});

test('an inline blob is one message, and anything else is no blob', async () => {
  const { commit, read } = await setUp();
  const full = 'a'.repeat(65_536);
  await commit(header({ blob: 1, bytes: 65_538 }), chunk(0, full), chunk(1, 'bc'));
  expect(textsOf(await read({ key }))).toEqual([`${full}bc`]);
  // V8 writes the layout as a double if another object of that shape has held one.
  const bytes = Buffer.from('ff0f6f2204626c6f624e000000000000f03f2205627974657349047b02', 'hex');
  await commit({ kind: 'set', key, value: { encoding: 'v8', bytes } }, chunk(0, 'bc'));
  expect(textsOf(await read({ key }))).toEqual(['bc']);
  await commit(chunk(0, 'xy'));
  await expect(read({ key })).rejects.toThrow('chunk 0 was changed');
  for (const value of [
    'text',
    { blob: 2, bytes: 0 },
    { blob: 1, bytes: -1 },
    { blob: 1, bytes: 1e9 },
  ]) {
    await commit(header(value));
    await expect(read({ key })).rejects.toMatchObject({ code: 'NOT_A_BLOB' });
  }
});
