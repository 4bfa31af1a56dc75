/** Vitest runs this before each test file, and what it imports once in each process. */
import { afterAll, vi } from 'vitest';
import './byte-equality.ts';

afterAll(() => {
  vi.unstubAllEnvs();
});
