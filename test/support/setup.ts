/** Vitest runs this before each test file. */
import { afterAll, vi } from 'vitest';
import { compareBytesNatively } from './byte-equality.ts';

compareBytesNatively();

afterAll(() => {
  vi.unstubAllEnvs();
});
