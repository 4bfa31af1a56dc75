/** Turns the bytes of a file into text. */
import { getBOMEncoding, normalizeEncoding, TextDecoder } from '@exodus/bytes/encoding.js';
import { invalidSource } from '../errors.ts';
import { shorten } from '../item.ts';

/**
 * The encoding is that of a byte order mark in the first chunk, else `given`, else UTF-8. No chunk of the text ends
 * between a CR and its LF. Rejects with `TransferError`.
 */
export async function* decodeText(
  bytes: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  given: string = 'utf-8',
): AsyncGenerator<string, void> {
  if ((normalizeEncoding(given) ?? 'replacement') === 'replacement') {
    throw invalidSource(
      `"${shorten(given)}" in --encoding is unknown; name one such as windows-1252, utf-16le or shift_jis`,
    );
  }
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let [line, rest] = [1, ''];
  const decode = (chunk: Uint8Array, stream: boolean): string => {
    decoder ??= new TextDecoder(getBOMEncoding(chunk) ?? given, { fatal: true });
    let text: string;
    try {
      text = rest + decoder.decode(chunk, { stream });
    } catch {
      const { encoding } = decoder;
      const where = encoding === 'utf-8' ? `line ${line + linesBeforeFault(rest, chunk)}` : 'it';
      throw invalidSource(
        `${where} is not ${encoding.toUpperCase()}; name the file's encoding in --encoding, such as windows-1252 for Excel in Western Europe and the Americas`,
      );
    }
    rest = stream && text.endsWith('\r') ? '\r' : '';
    const whole = text.slice(0, text.length - rest.length);
    line += countLineEnds(whole);
    return whole;
  };
  for await (const chunk of bytes) yield decode(chunk, true);
  yield decode(new Uint8Array(), false);
}

export function countLineEnds(text: string): number {
  if (text.includes('\r')) return text.match(/\r\n?|\n/g)?.length ?? 0;
  let count = 0;
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count += 1;
  return count;
}

/** Only for the message. The first three bytes may end a character of the chunk before. */
function linesBeforeFault(before: string, chunk: Uint8Array): number {
  const shown = Buffer.from(chunk)
    .toString()
    .replace(/^\uFFFD{1,3}/, '');
  return countLineEnds(before + shown.slice(0, Math.max(0, shown.indexOf('\uFFFD'))));
}
