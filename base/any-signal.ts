/** `AbortSignal.any`, which the sandbox of Next.js lacks. There, the listeners stay until one of the signals aborts. */
export function anySignal(signals: readonly AbortSignal[]): AbortSignal {
  if (typeof AbortSignal.any === 'function') return AbortSignal.any([...signals]);
  const first = new AbortController();
  const check = (): void => {
    const aborted = signals.find((signal) => signal.aborted);
    if (aborted === undefined) return;
    for (const signal of signals) signal.removeEventListener('abort', check);
    first.abort(aborted.reason);
  };
  for (const signal of signals) signal.addEventListener('abort', check);
  check();
  return first.signal;
}
