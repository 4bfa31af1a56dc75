/** Finds a key that occurs twice in a file of any size. The digests of the keys wait in a temporary file. */
import { hash } from 'node:crypto';
import { appendFile, open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { invalidSource } from '../errors.ts';
import { describe, type Entry, type Pages, type SourcePages } from '../item.ts';
import { Scratch } from '../scratch.ts';

const digestBytes = 16;
/** The digests are compared in rounds of about this many, which take some 20 MiB. */
const roundKeysMax = 250_000;
const blockBytes = 65_536 * digestBytes;

/** The positions of two entries in the file. */
type Repeat = readonly [first: number, second: number];

/** Rejects with `TransferError`. */
export async function requireNoRepeats(
  read: () => SourcePages,
  roundKeys: number = roundKeysMax,
): Promise<void> {
  using scratch = new Scratch(tmpdir());
  let count = 0;
  for await (const entries of entriesOf(read())) {
    const digests = entries.map(({ key }) =>
      hash('sha256', key, 'buffer').subarray(0, digestBytes),
    );
    await appendFile(scratch.path, Buffer.concat(digests));
    count += entries.length;
  }
  const rounds = Math.ceil(count / roundKeys);
  for (let round = 0; round < rounds; round += 1) {
    const repeat = await findRepeat(scratch.path, round, rounds);
    if (repeat !== undefined) throw invalidSource(await describeRepeat(read(), repeat));
  }
}

async function findRepeat(
  path: string,
  round: number,
  rounds: number,
): Promise<Repeat | undefined> {
  await using file = await open(path);
  const block = Buffer.alloc(blockBytes);
  const seen = new Map<string, number>();
  for (let position = 0; ;) {
    const { bytesRead } = await file.read(block, 0, blockBytes, position * digestBytes);
    if (bytesRead < digestBytes) return undefined;
    for (let at = 0; at + digestBytes <= bytesRead; at += digestBytes, position += 1) {
      if (block.readUInt32LE(at) % rounds !== round) continue;
      const digest = block.toString('latin1', at, at + digestBytes);
      const first = seen.get(digest);
      if (first !== undefined) return [first, position];
      seen.set(digest, position);
    }
  }
}

async function describeRepeat(pages: SourcePages, [first, second]: Repeat): Promise<string> {
  let position = 0;
  let firstLine: number | undefined;
  for await (const entries of entriesOf(pages)) {
    firstLine ??= entries[first - position]?.line;
    const entry = entries[second - position];
    if (entry !== undefined)
      return `${describe(entry)} is repeated: it is first on line ${firstLine}; each entry needs a key of its own`;
    position += entries.length;
  }
  return 'it changed while it was read';
}

async function* entriesOf(pages: SourcePages): Pages<Entry> {
  for await (const page of pages) yield page.filter((item) => item.kind === 'entry');
}
