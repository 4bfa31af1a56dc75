/**
 * Injected structured logging: fields, then a fixed message. User keys and values are never logged, except
 * for the bounds of a deleted range in the audit log.
 *
 * Levels: error needs an operator; warn may become an error; info is a state change; debug is per message.
 *
 * A wait that delays the start of a node logs the field `waitsFor`, at any level. It completes the sentence "The node waits
 * for …". The client ports show the latest such text without a token, so it has no paths, addresses or error messages.
 */
export type LogFields = Readonly<Record<string, unknown>>;

export interface Logger {
  error(fields: LogFields, message: string): void;
  warn(fields: LogFields, message: string): void;
  info(fields: LogFields, message: string): void;
  debug(fields: LogFields, message: string): void;
  /** Writes a line of the audit log, at every level. A logger without it keeps none. */
  audit?(fields: LogFields, message: string): void;
  /** A logger that adds `fields` to every line. */
  child(fields: LogFields): Logger;
}

export const silentLogger: Logger = {
  error: () => undefined,
  warn: () => undefined,
  info: () => undefined,
  debug: () => undefined,
  child: () => silentLogger,
};
