import { readFile } from 'node:fs/promises';

export const oneFileName = 'kvorum.js';

/** Reads the preload as one file, which scripts/build-client.mjs writes. */
export async function readOneFile(): Promise<Buffer> {
  return await readFile(new URL(`../../../../client/${oneFileName}`, import.meta.url));
}
