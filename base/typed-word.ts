import { shellWord } from './format.ts';

/** Quotes `word` for the shells of `platform`. cmd.exe, PowerShell and Git Bash share only double quotes. */
export function typedWord(word: string, platform: string = process.platform): string {
  if (platform !== 'win32') return shellWord(word);
  // A backslash at the end would escape the quote.
  return /^[\w+./:=-]+$/.test(word) ? word : `"${word.replace(/\\+$/, '$&$&')}"`;
}
