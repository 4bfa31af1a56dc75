/** Actions of the `kv blob` commands. They stream, so their memory does not grow with the blob. */
import { keyBytesMax } from '../../api/index.ts';
import { invariant } from '../../base/invariant.ts';
import { inlineChunkKeys, type Expiry, type Mutation } from '../../api/model/index.ts';
import type { ReadOptions } from '../../client/core/index.ts';
import type { Context } from '../common/context.ts';
import { exitCodes } from '../exit-codes.ts';
import type { ExitCode } from '../exit-codes.ts';
import { openSource, replaceFile } from './blob-files.ts';
import { hexOf } from './change-display.ts';
import { parseKey } from './key-syntax.ts';
import { encode } from './kv-context.ts';
import { keysNotFound, notingAbsentKeys } from './similar-keys.ts';

/** `file` is a path, or - for standard input or output. */
type BlobRequest = { readonly key: string; readonly file: string };

export async function blobPut(
  context: Context,
  { key: text, file, expiry }: BlobRequest & { readonly expiry: Expiry | undefined },
): Promise<ExitCode> {
  const { client, io, output } = context;
  const key = encode(parseKey(text));
  const source = file === '-' ? io.streamStdin() : await openSource(file);
  const result = await client.blobs.upload(source, async ({ blob, bytes }) => {
    const set = { kind: 'setBlob', key, blob, bytes, ...(expiry && { expiry }) } as const;
    return { ok: true, versionstamp: await replaceBlob(context, set), bytes };
  });
  await output.printResult(result.versionstamp, result);
  return exitCodes.done;
}

export async function blobGet(
  context: Context,
  { key, file, ...readOptions }: BlobRequest & ReadOptions,
): Promise<ExitCode> {
  const { client, io, output } = context;
  const parts = client.blobs.read(encode(parseKey(key)), readOptions);
  const copyTo = async (write: (data: Uint8Array) => Promise<void>) => {
    let found: { readonly versionstamp: Uint8Array; readonly bytes: number } | undefined;
    for await (const { head, data } of parts) {
      found ??= head;
      await write(data);
    }
    if (found === undefined) throw await keysNotFound(context, [key], readOptions);
    return { versionstamp: hexOf(found.versionstamp), bytes: found.bytes };
  };
  if (file === '-') {
    await copyTo(async (data) => await io.writeOut(data));
  } else {
    const result = await replaceFile(file, io, copyTo);
    await output.printResult(result.versionstamp, { ok: true, ...result });
  }
  return exitCodes.done;
}

export async function blobDelete(context: Context, text: string): Promise<ExitCode> {
  const key = parseKey(text);
  return await notingAbsentKeys(context, [key], async () => {
    const versionstamp = await replaceBlob(context, { kind: 'delete', key: encode(key) });
    await context.output.printResult(versionstamp, { ok: true, versionstamp });
    return exitCodes.done;
  });
}

/** Also deletes the chunks that a blob has if it is stored as ordinary entries. Returns the versionstamp. */
async function replaceBlob(context: Context, mutation: Mutation): Promise<string> {
  const { client, exactlyOnce } = context;
  const chunks = inlineChunkKeys(mutation.key)
    .filter((key) => key.length <= keyBytesMax)
    .map((key): Mutation => ({ kind: 'delete', key }));
  const mutations = [mutation, ...chunks];
  context.onSending('entries');
  const outcome = await client.atomic({ checks: [], mutations }, { exactlyOnce });
  invariant(outcome.kind === 'committed', 'a commit without checks cannot conflict');
  return hexOf(outcome.versionstamp);
}
