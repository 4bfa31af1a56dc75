/** Writes a SQLite file that Deno and denokv open. */
import type { SQLInputValue } from 'node:sqlite';
import { definitionToJson } from '../definitions.ts';
import {
  asBuffer,
  encodings,
  isDefinition,
  type Message,
  type Notes,
  type SourcePages,
} from '../item.ts';
import { SqliteFile } from './file.ts';
import { definitions, namedQueues, orderedQueues, schema } from './schema.ts';

/** `path` must be empty or absent, and is garbage after a failure. The caller syncs it. */
export async function writeSqlite(path: string, pages: SourcePages, notes: Notes): Promise<void> {
  const database = new SqliteFile(path);
  try {
    database.exec('pragma journal_mode = off; pragma synchronous = off');
    database.exec(`begin; ${schema}`);
    // A list that went on in a later state may give a unique index key a second, newer owner.
    const addEntry = database.prepare('insert or replace into kv values (?, ?, ?, ?, 0, ?)');
    const addMessage = database.prepare('insert into queue values (?, ?, ?, ?, ?)');
    const addNamed = database.prepare(`insert into ${namedQueues} values (?, ?, ?, ?, ?, ?)`);
    const addOrdered = database.prepare(
      `insert into ${orderedQueues} values (?, ?, ?, ?, ?, ?, ?)`,
    );
    const addDefinition = database.prepare(`insert into ${definitions} values (?)`);
    let lastVersion = 0n;
    let messages = 0;
    for await (const page of pages) {
      for (const item of page) {
        if (item.kind === 'entry') {
          const { key, value, versionstamp, expireAtMs = -1 } = item;
          const version = versionstamp === undefined ? 1n : asBuffer(versionstamp).readBigInt64BE();
          if (version > lastVersion) lastVersion = version;
          const encoding = encodings.indexOf(value.encoding);
          addEntry.run(key, value.bytes, encoding, version, expireAtMs);
        } else if (isDefinition(item)) {
          addDefinition.run(definitionToJson(item));
          const advice =
            item.kind === 'index' ? '; kvorum export --indexes writes keys for Deno' : '';
          notes.add(
            `the ${item.kind === 'index' ? 'indexes' : 'schedules'} are in the table ${definitions}, which Deno ignores and kvorum import reads${advice}`,
          );
        } else if (item.orderingKey !== undefined) {
          addOrdered.run(...toRow(item, messages++), item.topic, Buffer.from(item.orderingKey));
          notes.add(
            `the messages with an ordering key are in the table ${orderedQueues}, which Deno ignores and kvorum import reads`,
          );
        } else if (item.topic === '') {
          addMessage.run(...toRow(item, messages++));
        } else {
          addNamed.run(...toRow(item, messages++), item.topic);
          notes.add(
            `the messages of named queues are in the table ${namedQueues}, which Deno ignores and kvorum import reads`,
          );
        }
      }
    }
    // Deno's next versionstamp follows this one.
    database.exec(`insert into data_version values (0, ${lastVersion}, 0); commit`);
  } finally {
    database.close();
  }
}

/** The id is a UUID that keeps the order of messages that are due at the same time. */
function toRow(message: Message, number: number): readonly SQLInputValue[] {
  const { dueMs, payload, backoffMs, keysIfUndelivered } = message;
  const id = `00000000-0000-4000-8000-${number.toString(16).padStart(12, '0')}`;
  const keys = keysIfUndelivered.map((key) => [...key]);
  return [dueMs, id, payload, JSON.stringify(backoffMs), JSON.stringify(keys)];
}
