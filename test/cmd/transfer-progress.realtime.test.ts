import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { encodeKey } from '../../api/model/index.ts';
import { TransferRun } from '../../cmd/transfer/run.ts';
import { formatOfName, openFile, writeFile } from '../../tools/transfer/index.ts';
import { temporaryDirectory } from '../storage/backup/samples.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { FakeIo } from './fake-io.ts';

test.each(['a.ndjson', 'a.csv', 'a.sqlite3'])(
  'an import of %s shows its share and the time left',
  async (name) => {
    const [path, notes] = [join(temporaryDirectory(), name), new Set<string>()];
    const value = { encoding: 'bytes', bytes: new Uint8Array(500) };
    const entries = Array.from({ length: 3000 }, (_, at) => ({
      kind: 'entry',
      key: encodeKey(['a', at]),
      value,
    }));
    await writeFile(path, Readable.from([entries]), { format: formatOfName(name), notes });
    const [io, clock] = [new FakeIo(), new ManualClock()];
    const run = new TransferRun({}, { io, clock });
    const source = await openFile(path, { prefix: encodeKey(['a']), notes });
    for (const phase of ['checking', 'importing']) {
      let count = 0;
      for await (const page of source.read()) {
        await clock.advance(10_000);
        run.showProgress(phase, { entries: (count += page.length), messages: 0 }, source);
      }
    }
    source.close();
    const lines = [...io.stderr.matchAll(/^importing: (\d+) entries, (\d+) %, .* left$/gm)];
    expect(lines.length).toBeGreaterThan(3);
    for (const [, count, share] of lines) expect(Math.abs(count / 30 - share)).toBeLessThan(25);
  },
);
