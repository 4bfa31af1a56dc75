/** Vitest runs this before each test file, and what it imports once in each process. */
import './byte-equality.ts';
