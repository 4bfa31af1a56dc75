import { isError } from '../../base/realms.ts';

/** Several jobs may fail with one error. */
const advised = new WeakSet<Error>();

/** Rethrows an error that names no remedy, with its class and code. */
export function addAdvice(error: unknown, advice: string): never {
  if (isError(error) && !advised.has(error)) {
    advised.add(error);
    const message = `${error.message}; ${advice}`;
    Object.assign(error, { stack: error.stack?.replace(error.message, () => message), message });
  }
  throw error;
}
