/**
 * The examples of the README and the guides, as files for the compiler. A `js` block must be valid TypeScript too, unless
 * it has JSDoc types or is CommonJS: then it is checked as JavaScript, just as strictly.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../clients/client-process.ts';

/** What examples take from the text around them. */
const context = `
declare const kv: import('kvorum').Kv, mail: import('kvorum').KvQueue;
declare const { openKv, KvU64, OutcomeUnknownError }: typeof import('kvorum');
declare const key: string, token: string, show: string, user: string;
declare const cleanUp: () => void, render: () => void;
declare const Deno: {
  openKv: typeof openKv;
  env: { get(name: string): string | undefined; set(name: string, value: string): void };
  test(name: string, options: object, run: () => unknown): void;
};
declare module '@deno/shim-deno' {
  export const Deno: object;
}
declare const { test, expect, vi: jest }: typeof import('vitest');
declare module '*/board.js' {
  export const Board: (props: { kv: import('kvorum-web').Kv; board: string }) => import('react').ReactNode;
}
declare module '*/kvorum.js' {}
declare module '*/auth.js' {
  export function useAuth(): { userId?: string | null; getToken(options?: { skipCache?: boolean }): Promise<string | null> };
}
`;

/** Maps file names to texts. Each example keeps its line numbers, so that an error points into the page. */
export function examplesOf(page: string, text: string): Record<string, string> {
  const blocks = text.matchAll(
    /^ *```([cm]?[jt]sx?|javascript|typescript)\b[^\n]*\n(.*?)^ *```/gms,
  );
  return Object.fromEntries(
    [...blocks].map(({ 1: language = '', 2: code = '', index }) => {
      const line = text.slice(0, index).split('\n').length;
      // Other examples of the page may import one that begins with its file name.
      const name = /^\/\/ (\S+)\.[cm]?[jt]sx?\n/.exec(code)?.[1] ?? line;
      return [`${page}/${name}.${extensionOf(language, code)}`, '\n'.repeat(line) + code];
    }),
  );
}

function extensionOf(language: string, code: string): string {
  if (language.endsWith('x')) return 'tsx';
  if (/\brequire\(/.test(code)) return 'cjs';
  return /@(?:param|type) \{/.test(code) ? 'js' : 'ts';
}

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** Includes the programs in examples/ that the guides tell the reader to copy. */
export function allExamples(): Record<string, string> {
  const guides = readdirSync(join(root, 'docs/guide')).map((name) => `docs/guide/${name}`);
  // The tutorial's program is plain JavaScript for a first reading, and the tutorial's test runs it.
  const pages = ['README.md', ...guides].filter((page) => /(?<!tutorial)\.md$/.test(page));
  return Object.assign(
    {
      'context.d.ts': context,
      'docs/guide/json.md/follow.mjs': read('examples/json/follow.mjs'),
      'docs/guide/sign-in.md/exchange.mjs': read('examples/tokens/exchange.mjs'),
    },
    ...pages.map((page) => examplesOf(page, read(page))),
  );
}
