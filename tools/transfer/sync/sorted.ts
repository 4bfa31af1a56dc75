/** Sorts items by way of a temporary SQLite file. Yields the entries in key order, and then the messages. */
import { tmpdir } from 'node:os';
import { briefReasonOf } from '../../../base/errors.ts';
import { TransferError } from '../errors.ts';
import { validate } from '../import/validate.ts';
import type { Pages } from '../item.ts';
import { Scratch } from '../scratch.ts';

export async function* sort(pages: Pages, nowMs: number, onRead: (count: number) => void): Pages {
  const { writeSqlite } = await import('../sqlite/writer.ts');
  const { SqliteReader } = await import('../sqlite/reader.ts');
  // Here, an error can still name the line.
  const validated = async function* (): Pages {
    let count = 0;
    for await (const page of pages) {
      for (const item of page) validate(item, nowMs);
      onRead((count += page.length));
      yield page;
    }
  };
  const scratch = new Scratch(tmpdir());
  let reader;
  try {
    await writeSqlite(scratch.path, validated(), new Set()).catch((error: unknown) => {
      if (!(error instanceof Error) || error.name !== 'SqliteError') throw error;
      throw new TransferError(
        'INVALID_TARGET',
        `it can't be sorted in ${tmpdir()}: ${briefReasonOf(error)}; set TMPDIR to another directory`,
      );
    });
    reader = new SqliteReader(scratch.path, new Set());
    for await (const page of reader.read(new Uint8Array()))
      yield page.filter((item) => item.kind === 'entry' || item.kind === 'message');
  } finally {
    reader?.close();
    scratch.remove();
  }
}
