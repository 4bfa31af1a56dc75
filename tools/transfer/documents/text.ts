/** Decodes a file in chunks. */
import { invalidSource } from '../errors.ts';
import { detectEncoding } from '../ndjson/lines.ts';

/** `head` is the start of `bytes`. No chunk ends between a CR and its LF. */
export async function* readText(
  head: Buffer,
  bytes: AsyncIterable<Uint8Array>,
  given: string | undefined,
): AsyncGenerator<string> {
  const encoding = encodingOf(head, given);
  const strict = new TextDecoder(encoding, { fatal: true });
  // Only this one shows where the invalid bytes are.
  const lenient = new TextDecoder(encoding);
  let [line, rest] = [1, ''];
  const decode = (chunk?: Uint8Array): string => {
    const options = { stream: chunk !== undefined };
    const text = rest + lenient.decode(chunk, options);
    try {
      strict.decode(chunk, options);
    } catch {
      line += countLineEnds(text.slice(0, text.indexOf('\uFFFD')));
      throw invalidSource(
        `line ${line} is not ${encoding.toUpperCase()}; name the file's encoding in --encoding, such as windows-1252 for Excel in Western Europe and the Americas`,
      );
    }
    rest = options.stream && text.endsWith('\r') ? '\r' : '';
    const whole = text.slice(0, text.length - rest.length);
    line += countLineEnds(whole);
    return whole;
  };
  for await (const chunk of bytes) yield decode(chunk);
  yield decode();
}

/** The start of a file, to recognize its layout. Invalid bytes are left for `readText` to report. */
export function previewOf(head: Buffer, given: string | undefined): string {
  return new TextDecoder(encodingOf(head, given)).decode(head, { stream: true });
}

export function countLineEnds(text: string): number {
  return text.match(/\r\n?|\n/g)?.length ?? 0;
}

/** A byte order mark is more reliable than the user's choice. */
function encodingOf(head: Buffer, given: string | undefined): string {
  const hasMark = /^(?:efbbbf|fffe|feff)/.test(head.toString('hex', 0, 3));
  return given === undefined || hasMark ? detectEncoding(head) : given;
}
