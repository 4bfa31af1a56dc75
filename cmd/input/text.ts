/** Decodes files and standard input as editors and shells save them: UTF-8 or UTF-16, with or without a byte order mark. */
import { isUtf8 } from 'node:buffer';
import { valueOf } from './parsed.ts';
import type { Parsed } from './parsed.ts';

export const notUtf8 = 'is not UTF-8 (it may be encoded as Windows-1252); save it as UTF-8';

const textFileBytesMax = 1_048_576;

export type FileInput = { readFile(path: string, bytesMax: number): Promise<Uint8Array> };

/**
 * Decodes exactly, or not at all: a legacy encoding cannot be told from its bytes. Drops the byte order mark and keeps
 * line ends. A problem never quotes the text. If the text may contain NUL, UTF-16 needs its byte order mark.
 */
export function decodeText(bytes: Uint8Array, { allowsNul = false } = {}): Parsed<string> {
  const encoding = detectEncoding(bytes, allowsNul);
  if (encoding === 'utf-32') return { problem: 'is encoded as UTF-32; save it as UTF-8' };
  try {
    return { value: new TextDecoder(encoding, { fatal: true }).decode(bytes) };
  } catch {
    if (encoding !== 'utf-8') return { problem: 'is not valid UTF-16; save it as UTF-8' };
    const lines = Buffer.from(bytes)
      .toString('latin1')
      .split(/\r\n?|\n/);
    const line = lines.findIndex((each) => !isUtf8(Buffer.from(each, 'latin1'))) + 1;
    return { problem: `line ${line} ${notUtf8}` };
  }
}

/** Reads a configuration, token or PEM file as `decodeLeniently` does. Throws `UsageError`. */
export async function readTextFile(path: string, input: FileInput): Promise<string> {
  return valueOf(path, decodeLeniently(await input.readFile(path, textFileBytesMax)));
}

/**
 * For formats with comments, such as YAML and PEM, where a stray byte may be harmless. It becomes U+FFFD, which the
 * caller must refuse in the parts that it uses. Line ends become LF.
 */
export function decodeLeniently(bytes: Uint8Array): Parsed<string> {
  const decoded = decodeText(bytes);
  if ('problem' in decoded && detectEncoding(bytes) !== 'utf-8') return decoded;
  const text = 'value' in decoded ? decoded.value : new TextDecoder().decode(bytes);
  // Files that were joined with `cat` have a byte order mark each.
  return { value: text.replaceAll(/\r\n?/g, '\n').replaceAll(/^\uFEFF/gm, '') };
}

function detectEncoding(
  bytes: Uint8Array,
  allowsNul = false,
): 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32' {
  const start = Buffer.from(bytes.subarray(0, 4)).toString('hex');
  if (start === 'fffe0000' || start === '0000feff') return 'utf-32';
  if (start.startsWith('fffe')) return 'utf-16le';
  if (start.startsWith('feff')) return 'utf-16be';
  if (allowsNul || bytes.length < 4 || bytes.length % 2 !== 0 || !bytes.includes(0)) return 'utf-8';
  // Without a mark, UTF-16 shows in its Latin letters: one of their two bytes is zero, always on the same side.
  let lead = 0;
  for (let at = 0; at < bytes.length; at += 2) {
    lead += Number(bytes[at + 1] === 0) - Number(bytes[at] === 0);
  }
  if (Math.abs(lead) <= bytes.length / 4) return 'utf-8';
  return lead > 0 ? 'utf-16le' : 'utf-16be';
}
