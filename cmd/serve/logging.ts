/** The process logger: JSON lines on stderr. */
import { constants, fstatSync, openSync, writeSync } from 'node:fs';
import { pino } from 'pino';
import { codeOf } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import { SystemClock } from '../../base/system.ts';
import type { LogLevel } from '../config/config.ts';
import { withPriority } from '../journal.ts';
import { LogBuffer } from './log-buffer.ts';

let standardError: LogBuffer | undefined;

/** Returns how many lines this process has dropped because stderr did not take them. */
export function droppedLogLines(): number {
  return standardError?.droppedCount ?? 0;
}

/** Creates a logger that drops lines below `level`. `write` replaces stderr and receives whole lines. */
export function createLogger(options: {
  readonly level: LogLevel;
  readonly write?: (line: string) => void;
  readonly isJournal?: boolean;
}): Logger {
  const format = options.isJournal === true ? withPriority : (line: string): string => line;
  const output =
    options.write === undefined
      ? (standardError ??= openStandardError(format))
      : { write: options.write };
  return pino(
    {
      level: options.level,
      // Above every level that can be set.
      customLevels: { audit: 70 },
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      // The default serializer appends the cause's message, which our errors already include.
      serializers: { err: pino.stdSerializers.errWithCause },
    },
    { write: (line) => output.write(format(line)) },
  );
}

function openStandardError(format: (line: string) => string): LogBuffer {
  const descriptor = openNonBlocking();
  const buffer = new LogBuffer({
    clock: new SystemClock({ isBackground: true }),
    write: (bytes) => {
      try {
        return writeSync(descriptor, bytes);
      } catch (error) {
        return codeOf(error) === 'EAGAIN' ? 0 : 'failed';
      }
    },
    describeGap: (count) => format(describeGap(count)),
  });
  process.on('exit', () => buffer.flushBeforeExit(sleep));
  return buffer;
}

/**
 * Node.js makes a pipe or socket non-blocking at the first use of `process.stderr`. It leaves a terminal blocking, and any
 * process that shares a pipe can switch it back, so these two are opened anew where the system allows it.
 */
function openNonBlocking(): number {
  const { fd, isTTY } = process.stderr;
  try {
    if (!isTTY && !fstatSync(fd).isFIFO()) return fd;
    return openSync('/dev/stderr', constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  } catch {
    return fd;
  }
}

function describeGap(count: number): string {
  let text = '';
  const logger = createLogger({ level: 'warn', write: (line) => void (text = line) });
  logger.warn({ count }, 'log lines were dropped');
  return text;
}

function sleep(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}
