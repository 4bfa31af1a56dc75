import { createInterface } from 'node:readline/promises';

/**
 * Prompts for one line; returns '' if the input ends first. Ctrl-C calls `onInterrupt`, because the terminal raises no
 * signal while readline is editing a line.
 */
export async function askLine(
  question: string,
  terminal: {
    readonly input: NodeJS.ReadableStream;
    readonly output: NodeJS.WritableStream;
    readonly onInterrupt: () => void;
    readonly isSecret?: boolean;
  },
): Promise<string> {
  const { input, output, onInterrupt, isSecret = false } = terminal;
  // As a terminal without an output, readline turns the echo off and shows nothing itself.
  const lines = createInterface(isSecret ? { input, terminal: true } : { input, output });
  if (isSecret) output.write(question);
  try {
    return await new Promise<string>((resolve, reject) => {
      lines.once('close', () => resolve(''));
      lines.once('SIGINT', onInterrupt);
      lines.question(question).then(resolve, reject);
    });
  } finally {
    lines.close();
    if (isSecret) output.write('\n');
  }
}
