/** systemd's journal takes a line's priority from a prefix such as `<4>`, and removes that prefix. */
import { fstatSync } from 'node:fs';

const priorities: Readonly<Record<string, number>> = {
  error: 3,
  warn: 4,
  warning: 4,
  audit: 5,
  debug: 7,
};

/** True if standard error goes to the journal. A child inherits the variable, also with another standard error. */
export function isJournal(environment: Readonly<Record<string, string | undefined>>): boolean {
  const stream = environment['JOURNAL_STREAM'];
  if (stream === undefined) return false;
  const { dev, ino } = fstatSync(2, { bigint: true });
  return stream === `${dev}:${ino}`;
}

/** Gives every line the priority with which `text` begins, as a line of the log or as a message of a command. */
export function withPriority(text: string): string {
  const [, level = ''] = /^(?:\{"level":")?(error|warn|warning|audit|debug)[":]/.exec(text) ?? [];
  const priority = priorities[level];
  return priority === undefined ? text : text.replaceAll(/(?<=^|\n)(?=[^\n])/g, `<${priority}>`);
}
