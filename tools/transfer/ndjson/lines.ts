/** Finds the records of NDJSON: each line is one. A line ends with LF, CRLF or CR. */
import type { Pages } from '../item.ts';
import {
  hasMoreTokens,
  invalidAt,
  recordCharactersMax,
  recordTokensMax,
  tooLarge,
  type JsonRecord,
} from '../json/record.ts';

const jsonAdvice = 'NDJSON has one object on each line; for other JSON, choose json in --format';

/** No chunk may end between a CR and its LF. */
export async function* splitLines(chunks: AsyncIterable<string>): Pages<JsonRecord> {
  let [line, rest, isFirst] = [0, '', true];
  const recordsOf = (lines: readonly string[]): readonly JsonRecord[] => {
    const records: JsonRecord[] = [];
    for (const each of lines) {
      line += 1;
      // Also drops a byte order mark: files that were joined with `cat` have one each.
      const text = each.trim();
      if (text === '') continue;
      if (isFirst && /^\[|[,[{]$/.test(text)) throw invalidAt({ line }, jsonAdvice);
      if (hasMoreTokens(text, recordTokensMax))
        throw invalidAt({ line }, tooLarge(recordTokensMax, 'tokens'));
      isFirst = false;
      records.push({ text, line });
    }
    return records;
  };
  for await (const chunk of chunks) {
    const lines = chunk.split(chunk.includes('\r') ? /\r\n?|\n/ : '\n');
    lines[0] = rest + (lines[0] ?? '');
    rest = lines.pop() ?? '';
    yield recordsOf(lines);
    if (rest.length > recordCharactersMax) {
      const problem = `it is longer than ${recordCharactersMax} characters; ${jsonAdvice}`;
      throw invalidAt({ line: line + 1 }, problem);
    }
  }
  yield recordsOf([rest]);
}
