/** Decodes files and standard input: UTF-16 with a byte order mark, or else UTF-8. */
import { isUtf8 } from 'node:buffer';
import { valueOf } from './parsed.ts';
import type { Parsed } from './parsed.ts';

const textFileBytesMax = 1_048_576;
const encodingByMark: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' };

export type FileInput = { readFile(path: string, bytesMax: number): Promise<Uint8Array> };

/** Decodes exactly, or not at all. Drops the byte order mark and keeps line ends. A problem never quotes the text. */
export function decodeText(bytes: Uint8Array, { allowsNul = false } = {}): Parsed<string> {
  const encoding = encodingByMark[Buffer.from(bytes.subarray(0, 2)).toString('hex')] ?? 'utf-8';
  try {
    const value = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    if (allowsNul || !value.includes('\0')) return { value };
    return {
      problem:
        'has zero bytes, as UTF-32 and UTF-16 without a byte order mark do; save it as UTF-8',
    };
  } catch {
    if (encoding !== 'utf-8') return { problem: 'is not valid UTF-16; save it as UTF-8' };
    const lines = Buffer.from(bytes)
      .toString('latin1')
      .split(/\r\n?|\n/);
    const line = lines.findIndex((each) => !isUtf8(Buffer.from(each, 'latin1'))) + 1;
    return {
      problem: `line ${line} is not UTF-8 (it may be encoded as Windows-1252); save it as UTF-8`,
    };
  }
}

/** Reads a configuration, token or PEM file as `decodeLines` does. Throws `UsageError`. */
export async function readTextFile(path: string, input: FileInput): Promise<string> {
  return valueOf(path, decodeLines(await input.readFile(path, textFileBytesMax)));
}

/** Like `decodeText`, but line ends become LF. */
export function decodeLines(bytes: Uint8Array): Parsed<string> {
  const decoded = decodeText(bytes);
  if ('problem' in decoded) return decoded;
  // Files that were joined with `cat` have a byte order mark each.
  return { value: decoded.value.replaceAll(/\r\n?/g, '\n').replaceAll(/^\uFEFF/gm, '') };
}
