/** Reads any source in key order. A source that has another order is first copied to a temporary SQLite file. */
import { tmpdir } from 'node:os';
import { briefReasonOf } from '../../../base/errors.ts';
import { TransferError } from '../errors.ts';
import { validate } from '../import/validate.ts';
import type { Cut, Pages, Source } from '../item.ts';
import { Scratch } from '../scratch.ts';

export function readSorted(source: Source, cuts: readonly Cut[], nowMs: number): Pages {
  return source.readSorted?.(cuts) ?? sort(source, nowMs);
}

async function* sort(source: Source, nowMs: number): Pages {
  const { writeSqlite } = await import('../sqlite/writer.ts');
  const { SqliteReader } = await import('../sqlite/reader.ts');
  // Here, an error can still name the line.
  const validated = async function* (): Pages {
    for await (const page of source.read()) {
      for (const item of page) validate(item, nowMs);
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
    yield* reader.read(new Uint8Array());
  } finally {
    reader?.close();
    scratch.remove();
  }
}
