/** Measures, wraps, shortens and colors text for a terminal. */
import { styleText } from 'node:util';

export type Terminal = {
  readonly color: boolean;
  /** The width of the terminal. Undefined in a pipe, where nothing is wrapped or shortened. */
  readonly columns?: number | undefined;
};

export type Color = 'red' | 'green' | 'yellow' | 'cyan';

export function paint(text: string, name: Color | 'bold' | undefined, { color }: Terminal): string {
  return color && name !== undefined ? styleText(name, text, { validateStream: false }) : text;
}

export function bold(text: string, terminal: Terminal): string {
  return paint(text, 'bold', terminal);
}

/** East Asian characters and emoji, which take two terminal cells. */
const wideCharacter =
  /[\u1100-\u115F\u2E80-\uA4CF\uAC00-\uD7A3\uF900-\uFAFF\uFE30-\uFE6F\uFF00-\uFF60\uFFE0-\uFFE6]|\p{Emoji_Presentation}/gu;

/** Returns the width of `text` in terminal cells. Combining marks and colors take none. */
export function displayWidth(text: string): number {
  return text.replace(/\p{Mn}|\p{Cc}\[\d+m/gu, '').replace(wideCharacter, '..').length;
}

/** Breaks a line at spaces. A word that is wider than `width` stays whole, on a line of its own. */
export function wrap(line: string, width = Infinity): readonly string[] {
  if (displayWidth(line) <= width) return [line];
  const lines: string[] = [];
  let current = '';
  for (const word of line.match(/ *[^ ]+/g) ?? []) {
    if (current === '' || displayWidth(current + word) <= width) current += word;
    else {
      lines.push(current);
      current = word.trimStart();
    }
  }
  return [...lines, current];
}

/** Ends `text` with "…" if it is wider than `width`. */
export function shorten(text: string, width: number): string {
  if (displayWidth(text) <= width) return text;
  let kept = '';
  for (const character of text) {
    if (displayWidth(kept + character) >= width) break;
    kept += character;
  }
  return `${kept}…`;
}
