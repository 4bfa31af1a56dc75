/** Reads sizes: `4096`, `256MB`, `1.5 GiB`, `64k`. */
import { findCommaProblem, parseInteger } from './number.ts';
import { inRange } from './parsed.ts';
import type { Parsed, Range } from './parsed.ts';

const prefixes = 'KMGT';

/** Returns whole bytes. `MB` is 1000², while `MiB`, `Mi` and `M` are 1024², as in `dd`. Letter case is ignored. */
export function parseSize(text: string, range: Range = {}): Parsed<number> {
  const [, amount, prefix = '', suffix = ''] =
    /^(\d+(?:\.\d+)?|\.\d+)\s*([KMGT])(IB|I|B|)$/.exec(text.trim().toUpperCase()) ?? [];
  if (amount !== undefined) {
    const unit = (suffix === 'B' ? 1000 : 1024) ** (prefixes.indexOf(prefix) + 1);
    return inRange(text, Math.round(Number(amount) * unit), range, formatSize);
  }
  const bytes = parseInteger(text.replace(/(?<!0x.*)(?:b|bytes?)\s*$/i, ''));
  if ('value' in bytes) return inRange(text, bytes.value, range, formatSize);
  return {
    problem: findCommaProblem(text) ?? `"${text}" is not a size such as 4096, 64KiB or 1.5GB`,
  };
}

function formatSize(bytes: number): string {
  for (let power = prefixes.length; power > 0; power -= 1) {
    const amount = bytes / 1024 ** power;
    if (amount >= 1 && Number.isInteger(amount)) return `${amount}${prefixes[power - 1]}iB`;
  }
  return `${bytes}B`;
}
