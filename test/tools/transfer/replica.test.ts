import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { openFile } from '../../../tools/transfer/source.ts';
import { temporaryDirectory } from '../../storage/backup/samples.ts';
import { collect } from './fixtures.ts';

async function readReplica(change = '') {
  const path = join(temporaryDirectory(), 'replica');
  const file = new DatabaseSync(path);
  file.exec(`
    create table kv_snapshot as select x'026100' k, x'07' v, 3 v_encoding, -1 expiration_ms;
    create view kv as select * from kv_snapshot;
    create view migration_state as select 0 k, 3 version;
    create table tt_config as select 'initial_snapshot_completed' k, '1' v;
    create table tt_redo_log (versionstamp12);
    ${change}`);
  file.close();
  const notes = new Set<string>();
  const source = await openFile(path, { prefix: new Uint8Array(), notes });
  onTestFinished(() => source.close());
  return { items: await collect(source.read()), notes: [...notes] };
}

test("denokv's copy of a Deno Deploy backup is read, with a note on what it lacks", async () => {
  expect(await readReplica()).toMatchObject({
    items: [{ key: Buffer.of(2, 97, 0), value: { encoding: 'bytes', bytes: Buffer.of(7) } }],
    notes: [expect.stringContaining('neither expiries nor')],
  });
});

test('an unfinished download is refused', async () => {
  await expect(readReplica('delete from tt_config')).rejects.toThrow('has not finished');
});

test('commits that are not checked out are named', async () => {
  const { notes } = await readReplica(
    `insert into tt_redo_log values (x'010000000000000a0000ffff'), (x'010000000000000b00000000')`,
  );
  expect(notes[1]).toContain('pitr checkout 010000000000000a0000');
});
