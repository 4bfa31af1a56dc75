/** Formats quantities and words for people. */

/** `1 entry`, `1200 entries` */
export function countOf(count: number, noun: string, plural = pluralOf(noun)): string {
  return `${count} ${count === 1 ? noun : plural}`;
}

/** `1 entry`, `1,200 entries` */
export function longCountOf(count: number, noun: string, plural = pluralOf(noun)): string {
  return `${count.toLocaleString('en-US')} ${count === 1 ? noun : plural}`;
}

function pluralOf(noun: string): string {
  return `${noun.replace(/(?<![aeiou])y$/, 'ie')}s`;
}

/** Returns ISO 8601, or the milliseconds for a time beyond the range of `Date`. */
export function formatTime(ms: number): string {
  const date = new Date(ms);
  return Number.isNaN(date.getTime()) ? String(ms) : date.toISOString();
}

/** Returns ISO 8601 to the second, or a dash for 0. */
export function formatShortTime(ms: number): string {
  return ms === 0 ? '–' : formatTime(ms).replace(/\.\d+Z$/, 'Z');
}

/** `1.5 MiB` */
export function formatBytes(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let amount = bytes;
  let unit = 0;
  while (amount >= 1024 && unit < units.length - 1) {
    amount /= 1024;
    unit++;
  }
  return `${unit === 0 ? amount : amount.toFixed(1)} ${units[unit]}`;
}

/** `2.4 s` */
export function formatSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

/** `about 2 h 5 min left` */
export function formatTimeLeft(ms: number): string {
  const minutes = Math.round(ms / 60_000);
  if (minutes < 2) return `about ${Math.ceil(ms / 1000)} s left`;
  if (minutes < 60) return `about ${minutes} min left`;
  return `about ${Math.floor(minutes / 60)} h ${minutes % 60} min left`;
}

/** Quotes `word` for a POSIX shell or fish, if it needs that. */
export function shellWord(word: string): string {
  return /^[\w%+,./:=@-]+$/.test(word) ? word : `'${word.replaceAll(/['\\]/g, String.raw`'\$&'`)}'`;
}
