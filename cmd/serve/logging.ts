/**
 * The process logger: JSON lines on stderr. Writes are synchronous, so that the last lines before a crash survive. That
 * is cheap, because only slow requests are logged, and at a bounded rate.
 */
import { pino } from 'pino';
import type { Logger } from '../../base/logger.ts';
import type { LogLevel } from '../config/config.ts';

const standardError = 2;

/** Creates a logger that drops lines below `level`. `write` replaces stderr and receives whole lines. */
export function createLogger(options: {
  readonly level: LogLevel;
  readonly write?: (line: string) => void;
}): Logger {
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
    options.write === undefined ? openStandardError() : { write: options.write },
  );
}

function openStandardError(): ReturnType<typeof pino.destination> {
  const destination = pino.destination({ dest: standardError, sync: true });
  // The node keeps serving if the log cannot be written (a closed pipe, a full disk).
  destination.on('error', () => undefined);
  return destination;
}
