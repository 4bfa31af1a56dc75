/** An export reads the messages after the entries' snapshot. */
import { expect, test, vi } from 'vitest';
import { readDatabase } from '../../../tools/transfer/database.ts';
import { collect, laterMessagesNote, messageLine } from './fixtures.ts';
import { openMemoryDatabase } from './memory-database.ts';

test('an export notes a log entry between its entries and its messages, and blames no writer', async () => {
  const database = await openMemoryDatabase();
  await database.load(messageLine(1));
  const notes = new Set<string>();
  const run = () => collect(readDatabase(database, new Uint8Array(), notes));
  expect(await run()).toHaveLength(1);
  expect([...notes]).toEqual([]);

  const stats = database.queues.stats.bind(database.queues);
  vi.spyOn(database.queues, 'stats').mockImplementationOnce(async (...args) => {
    await database.load(messageLine(2));
    return await stats(...args);
  });
  expect(await run()).toHaveLength(2);
  expect([...notes]).toEqual([laterMessagesNote]);
});
