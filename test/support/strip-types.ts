import { transformSync } from 'esbuild';

/** Returns an example as JavaScript, without its comments and layout. */
export function stripTypes(code: string): string {
  return transformSync(code, { loader: 'ts', minifyWhitespace: true }).code;
}
