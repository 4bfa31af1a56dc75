/** Numbers and times as text. The console is in English, so they are too; times are in the browser's zone. */

const whole = new Intl.NumberFormat('en-US');
const compact = new Intl.NumberFormat('en-US', {
  notation: 'compact',
  maximumSignificantDigits: 3,
});
const short = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 });

/** `1,234,567` */
export function formatCount(count: number | bigint): string {
  return whole.format(count);
}

/** `1.23M` */
export function formatCompact(count: number): string {
  return compact.format(count);
}

/** `1 key`, `1,200 keys` */
export function plural(count: number, one: string, many = `${one}s`): string {
  return `${formatCount(count)} ${count === 1 ? one : many}`;
}

/** `1.5 MiB` */
export function formatBytes(bytes: number): string {
  let size = bytes;
  for (const unit of ['B', 'KiB', 'MiB', 'GiB']) {
    if (size < 1024) return `${size < 1000 ? short.format(size) : Math.floor(size)} ${unit}`;
    size /= 1024;
  }
  return `${short.format(size)} TiB`;
}

export const mib = 1024 * 1024;

/** For a field: the fewest digits that give the same bytes again, such as `0.1`. */
export function formatMib(bytes: number): string {
  for (let digits = 0; ; digits += 1) {
    const text = (bytes / mib).toFixed(digits);
    if (digits === 7 || Math.round(Number(text) * mib) === bytes) return text;
  }
}

/** `0.42 ms`, `1.5 s`, `12 min`, `3 h`, `2 d` */
export function formatDuration(ms: number): string {
  if (ms < 999.5) return `${short.format(Number(ms.toFixed(2)))} ms`;
  if (ms < 10_000) return `${Number((ms / 1000).toFixed(1))} s`;
  if (ms < 120_000) return `${Math.floor(ms / 1000)} s`;
  if (ms < 7_200_000) return `${Math.floor(ms / 60_000)} min`;
  if (ms < 172_800_000) return `${Math.floor(ms / 3_600_000)} h`;
  return `${formatCount(Math.floor(ms / 86_400_000))} d`;
}

/** `just now`, `12 min ago`, `in 3 h` */
export function formatRelative(atMs: number, nowMs: number): string {
  const seconds = Math.floor(Math.abs(atMs - nowMs) / 1000);
  if (seconds === 0) return 'just now';
  const distance = formatDuration(seconds * 1000);
  return atMs < nowMs ? `${distance} ago` : `in ${distance}`;
}

function twoDigits(number: number): string {
  return String(number).padStart(2, '0');
}

/** `14:03:09` */
export function formatClock(atMs: number): string {
  const date = new Date(atMs);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map(twoDigits).join(':');
}

/** `2026-03-01 14:03:09` */
export function formatDateTime(atMs: number): string {
  const date = new Date(atMs);
  const day = [date.getFullYear(), date.getMonth() + 1, date.getDate()].map(twoDigits).join('-');
  return `${day} ${formatClock(atMs)}`;
}

/** For a message that quotes none of the user's data. The server does not know the browser's zone. */
export function withLocalTimes(message: string): string {
  return message.replaceAll(/\d{4}-\d\d-\d\dT[\d:.]{8,12}Z/g, (time) =>
    formatDateTime(Date.parse(time)),
  );
}

/** The server's messages are phrases, as on the command line. One that starts with a name such as `n1` keeps its case. */
export function capitalize(phrase: string): string {
  return phrase.replace(/^[a-z](?=[a-z]* )/, (letter) => letter.toUpperCase());
}

export function sentence(phrase: string): string {
  return capitalize(/[.?!:]$/.test(phrase) ? phrase : `${phrase}.`);
}
