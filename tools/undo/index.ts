/**
 * Undo: takes back the commits of a span of time, and keeps every other write.
 *
 *     recorder.ts    follows a replay of the backup, and notes the selected commits with what they overwrote
 *     records.ts     keeps those notes in a scratch file
 *     pass.ts        walks the notes backwards, and decides what goes back and what stays
 *     live.ts        writes to the running database, and follows its later commits
 */
export { LiveDatabase, UndoError } from './live.ts';
export { undoAll } from './pass.ts';
export { Recorder, type Selection } from './recorder.ts';
export { rangeOfKey, UndoRecords } from './records.ts';
export { countLeft, summarize, type Keys, type UndoReport } from './report.ts';
