/** What a page shows instead of its content, or above it. */
import type { ReactNode } from 'react';
import { ApiError } from '../api/client.ts';
import type { Tone } from './badge.tsx';
import { Button } from './button.tsx';
import { Icon } from './icon.tsx';
import type { IconName } from './icon.tsx';

type EmptyStateProps = {
  icon: IconName;
  tone?: Tone;
  title: string;
  action?: ReactNode;
  children?: ReactNode;
};

export function EmptyState(props: EmptyStateProps): ReactNode {
  const { icon, tone = 'neutral', title, action, children } = props;
  return (
    <div className={`state tone-${tone}`}>
      <span className="state-icon">
        <Icon name={icon} size={18} />
      </span>
      <p className="state-title">{title}</p>
      {children !== undefined && <div>{children}</div>}
      {action !== undefined && <div className="state-action">{action}</div>}
    </div>
  );
}

export function Loading({ label = 'Loading' }: { label?: string }): ReactNode {
  return (
    <output className="state state-loading">
      <span className="spinner" />
      {label}…
    </output>
  );
}

type Problem = { icon: IconName; tone: Tone; title: string };

const stopped: Problem = { icon: 'power', tone: 'warning', title: 'Console stopped' };
const refused: Problem = { icon: 'lock', tone: 'neutral', title: 'Not permitted with this token' };
const unreachable: Problem = { icon: 'unlink', tone: 'danger', title: 'Cluster unreachable' };
const failed: Problem = { icon: 'alert', tone: 'danger', title: 'The request failed' };

const problems: Readonly<Record<string, Problem>> = {
  CONSOLE_STOPPED: stopped,
  OVERDUE: { icon: 'unlink', tone: 'warning', title: 'No response' },
  UNAUTHENTICATED: refused,
  PERMISSION_DENIED: refused,
  UNREACHABLE: unreachable,
  DEADLINE_EXCEEDED: { ...unreachable, title: 'The cluster did not answer in time' },
  NO_LEADER: { ...unreachable, title: 'The cluster has no leader' },
};

function describe(error: Error): Problem {
  return (error instanceof ApiError ? problems[error.code] : undefined) ?? failed;
}

export function titleOf(error: Error): string {
  return describe(error).title;
}

export function ErrorState({ error, onRetry }: { error: Error; onRetry?: () => void }): ReactNode {
  const problem = describe(error);
  const retry =
    onRetry && problem !== refused ? (
      <Button icon="refresh" onClick={onRetry}>
        Try again
      </Button>
    ) : undefined;
  return (
    <div role="alert">
      <EmptyState {...problem} action={retry}>
        {error.message}
      </EmptyState>
    </div>
  );
}

type NoticeProps = {
  tone?: Tone;
  title?: string;
  onDismiss?: (() => void) | undefined;
  children: ReactNode;
};

export function Notice({ tone = 'neutral', title, onDismiss, children }: NoticeProps): ReactNode {
  const isProblem = tone === 'warning' || tone === 'danger';
  return (
    <div className={`notice tone-${tone}`} role={isProblem ? 'alert' : 'status'}>
      <Icon name={isProblem ? 'alert' : 'info'} />
      <div>
        {title !== undefined && <strong>{title}</strong>} {children}
      </div>
      {onDismiss && (
        <Button variant="ghost" small icon="close" aria-label="Dismiss" onClick={onDismiss} />
      )}
    </div>
  );
}
