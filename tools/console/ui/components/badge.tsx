import { createContext, use } from 'react';
import type { ReactNode } from 'react';

export type Tone = 'neutral' | 'accent' | 'ok' | 'warning' | 'danger';

/** True around old data, which is no reason to show green. */
export const IsOldContext = createContext(false);

type BadgeProps = { tone?: Tone; dot?: boolean; children: ReactNode };

export function Badge({ tone = 'neutral', dot = false, children }: BadgeProps): ReactNode {
  const isOld = use(IsOldContext);
  return (
    <span className={`badge tone-${isOld && tone === 'ok' ? 'neutral' : tone}`}>
      {dot && <span className="dot" />}
      {children}
    </span>
  );
}
