/**
 * Executes commands from stdin one at a time until stdin closes. It runs in both Deno and Node, so it imports only
 * types and `node:` built-ins.
 */
import process from 'node:process';
import { createInterface } from 'node:readline';
import type { Kv, KvEntryMaybe } from '@deno/kv';
import type { Command, Reply } from './command.ts';

export async function serveCommands(kv: Kv): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) {
    let reply: Reply;
    try {
      reply = await execute(kv, JSON.parse(line) as Command);
    } catch (error) {
      reply = { error: error instanceof Error ? error.message : String(error) };
    }
    process.stdout.write(`${JSON.stringify(reply)}\n`);
  }
  kv.close();
}

type Watch = ReadableStreamDefaultReader<readonly KvEntryMaybe<unknown>[]>;
let watch: Watch | undefined;

async function execute(kv: Kv, command: Command): Promise<Reply> {
  if (command.kind === 'next') return await nextChunk();
  const key = [command.key];
  switch (command.kind) {
    case 'get': {
      const { value, versionstamp } = await kv.get(key, {
        consistency: command.consistency ?? 'strong',
      });
      return { value, versionstamp };
    }
    case 'set':
      return replyTo(await kv.set(key, command.value));
    case 'checked set': {
      const { versionstamp, value } = command;
      return replyTo(await kv.atomic().check({ key, versionstamp }).set(key, value).commit());
    }
    case 'sum':
      return replyTo(await kv.atomic().sum(key, 1n).commit());
    case 'watch':
      watch = kv.watch<unknown[]>([key]).getReader();
      return await nextChunk();
  }
}

async function nextChunk(): Promise<Reply> {
  const chunk = await watch?.read();
  const entry = chunk?.value?.[0];
  if (entry === undefined) throw new Error('the watch ended');
  return { value: entry.value, versionstamp: entry.versionstamp };
}

function replyTo(result: { readonly ok: boolean; readonly versionstamp?: string }): Reply {
  return { versionstamp: result.versionstamp ?? null };
}
