/** Asks before the browser's Back, Forward, Reload or Close discards what an open dialog holds. */
import { useEffect, useEffectEvent } from 'react';

type Guard = { readonly href: string; readonly loss: string; readonly onLeave: () => void };

const guards = new Set<Guard>();

// Added before the router's listener, which then finds the address unchanged. The event cannot be cancelled.
addEventListener('popstate', () => {
  const [first] = guards;
  if (first === undefined) return;
  if (mayLose(first.loss)) for (const { onLeave } of guards) onLeave();
  else history.pushState(null, '', first.href);
});

addEventListener('beforeunload', (event) => {
  if (guards.size > 0) event.preventDefault();
});

/** Asks the user, unless there is nothing to lose. */
export function mayLose(loss: string | undefined): boolean {
  return loss === undefined || confirm(`Close this dialog? ${loss}`);
}

export function useLeaveGuard(loss: string | undefined, onLeave: () => void): void {
  const leave = useEffectEvent(onLeave);
  useEffect(() => {
    if (loss === undefined) return undefined;
    const guard = { href: location.href, loss, onLeave: () => leave() };
    guards.add(guard);
    return () => void guards.delete(guard);
  }, [loss]);
}
