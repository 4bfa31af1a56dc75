/** The log files of local nodes. Each is bounded in size, and one older generation is kept as `log.1`. */
import {
  closeSync,
  copyFileSync,
  existsSync,
  fstatSync,
  openSync,
  readSync,
  renameSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { reasonOf } from '../../base/errors.ts';

const logBytesMax = 16 * 1024 * 1024;
const tailBytes = 8_192;
const tailLines = 5;

export function rotateLog(path: string): void {
  if (existsSync(path)) renameSync(path, `${path}.1`);
}

/** Copies and truncates an oversized log. The node appends, so it continues at the start. */
export function boundLog(path: string): void {
  if (!existsSync(path) || statSync(path).size <= logBytesMax) return;
  copyFileSync(path, `${path}.1`);
  truncateSync(path);
}

/** Returns the last lines, formatted and indented for people. Never throws. */
export function readLogTail(path: string): string {
  let text: string;
  try {
    text = readFrom(path, (size) => Math.max(0, size - tailBytes), tailBytes).text;
  } catch (error) {
    text = `the log can't be read: ${reasonOf(error)}`;
  }
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  return lines
    .slice(-tailLines)
    .map((line) => `\n    ${formatLogLine(line)}`)
    .join('');
}

/** Formats the time, level, message and error of a JSON line. Other lines pass unchanged. */
function formatLogLine(line: string): string {
  let record: unknown;
  try {
    record = JSON.parse(line);
  } catch {
    return line;
  }
  const { time, level, msg, err } = fieldsOf(record);
  if (typeof msg !== 'string') return line;
  const { message } = fieldsOf(err);
  const reason = typeof message === 'string' ? `: ${message}` : '';
  return `${String(time)} ${String(level)} ${msg}${reason}`;
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null
    ? Object.fromEntries(Object.entries(value))
    : {};
}

/** Returns up to 64 KiB of what was appended since `offset`, and the next offset. */
export function readLogSince(
  path: string,
  offset: number,
): { readonly text: string; readonly offset: number } {
  return readFrom(path, (size) => (offset > size ? 0 : offset), 65_536);
}

function readFrom(
  path: string,
  start: (size: number) => number,
  bytesMax: number,
): { readonly text: string; readonly offset: number } {
  if (!existsSync(path)) return { text: '', offset: 0 };
  const file = openSync(path, 'r');
  try {
    const from = start(fstatSync(file).size);
    const buffer = Buffer.alloc(bytesMax);
    const length = readSync(file, buffer, 0, bytesMax, from);
    return { text: buffer.toString('utf8', 0, length), offset: from + length };
  } finally {
    closeSync(file);
  }
}
