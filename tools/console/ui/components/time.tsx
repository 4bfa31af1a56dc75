import { useEffect, useState } from 'react';
import type { ReactNode } from 'react';
import { formatDateTime, formatRelative } from './format.ts';

export function DateTime({ atMs }: { atMs: number }): ReactNode {
  return <span className="nowrap">{formatDateTime(atMs)}</span>;
}

/** "3 min ago", kept current, with the exact time as its tooltip. */
export function RelativeTime({ atMs }: { atMs: number }): ReactNode {
  const [nowMs, setNowMs] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNowMs(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  return (
    <span className="nowrap" title={formatDateTime(atMs)}>
      {formatRelative(atMs, nowMs)}
    </span>
  );
}
