/** Cuts a stream into lines as editors and shells save them: UTF-8 or UTF-16, and LF, CRLF or CR. */
import { isUtf8 } from 'node:buffer';
import { invalidSource } from '../errors.ts';

/** Far more than the longest line of a value that can be stored. */
const lineBytesMax = 16 * 1024 * 1024;
const lineEnd = /\r\n?|\n/;
const [lf, cr] = [0x0a, 0x0d];

export type Lines = { readonly firstNumber: number; readonly lines: readonly string[] };

/** `head` is the start of `bytes`. A byte order mark stays in its line. */
export async function* readLines(
  head: Buffer,
  bytes: AsyncIterable<Uint8Array>,
): AsyncGenerator<Lines> {
  const encoding = detectEncoding(head);
  let firstNumber = 1;
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of encoding === 'utf-8' ? bytes : toUtf8(bytes, encoding)) {
    rest = Buffer.concat([rest, chunk]);
    // A final CR may be half of a CRLF.
    const end = 1 + Math.max(rest.lastIndexOf(lf), rest.subarray(0, -1).lastIndexOf(cr));
    const lines = split(rest.subarray(0, end), firstNumber).slice(0, -1);
    yield { firstNumber, lines };
    firstNumber += lines.length;
    rest = rest.subarray(end);
    if (rest.length > lineBytesMax) {
      throw invalidSource(
        `line ${firstNumber} is longer than ${lineBytesMax} bytes; each entry needs a line of its own`,
      );
    }
  }
  yield { firstNumber, lines: split(rest, firstNumber) };
}

function split(bytes: Buffer, firstNumber: number): readonly string[] {
  if (isUtf8(bytes)) return bytes.toString().split(bytes.includes(cr) ? lineEnd : '\n');
  const lines = bytes.toString('latin1').split(lineEnd);
  const number = firstNumber + lines.findIndex((line) => !isUtf8(Buffer.from(line, 'latin1')));
  throw invalidSource(
    `line ${number} is not UTF-8 (it may be encoded as Windows-1252); save it as UTF-8`,
  );
}

/** JSON starts with an ASCII character, which shows the encoding even without a byte order mark. */
export function detectEncoding(head: Buffer): string {
  const start = head.toString('hex', 0, 4);
  if (/^(?:fffe0000|0000feff|..000000|000000(?!00))/.test(start)) {
    throw invalidSource('it is encoded as UTF-32; save it as UTF-8');
  }
  if (/^(?:fffe|..00)/.test(start)) return 'utf-16le';
  return /^(?:feff|00)/.test(start) ? 'utf-16be' : 'utf-8';
}

async function* toUtf8(
  bytes: AsyncIterable<Uint8Array>,
  encoding: string,
): AsyncGenerator<Uint8Array> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  const decode = (chunk?: Uint8Array): Buffer => {
    try {
      return Buffer.from(decoder.decode(chunk, { stream: chunk !== undefined }));
    } catch {
      throw invalidSource('it is not valid UTF-16; save it as UTF-8');
    }
  };
  for await (const chunk of bytes) yield decode(chunk);
  yield decode();
}
