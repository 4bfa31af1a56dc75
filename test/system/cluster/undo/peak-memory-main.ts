/** Appends the process's peak `RssAnon` in KiB to the file `PEAKS`. Mapped tables do not count (docs/operations/memory.md). */
import { appendFileSync, readFileSync } from 'node:fs';

let peak = 0;
const sample = () => {
  const [, kib] = /RssAnon:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'));
  peak = Math.max(peak, Number(kib));
};
setInterval(sample, 20).unref();
process.on('exit', () => {
  sample();
  // oxlint-disable-next-line node/no-process-env -- a preloaded module has no arguments
  appendFileSync(process.env.PEAKS, `${peak} `);
});
