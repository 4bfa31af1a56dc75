/** The state of a message, and whether its queue has a consumer. */
import type { ReactNode } from 'react';
import type { Message, Queue } from '../../server/queues/types.ts';
import { Badge } from '../components/index.ts';

const states = {
  running: { tone: 'ok', hint: 'A consumer has this message.' },
  due: { tone: 'accent', hint: 'Waits for a consumer.' },
  delayed: { tone: 'neutral', hint: 'Waits for its delay, or for its next attempt.' },
  held: { tone: 'warning', hint: 'Waits for an earlier message with the same ordering key.' },
  unknown: {
    tone: 'neutral',
    hint: 'The leader could not say whether a consumer has this message.',
  },
} as const;

export function StateBadge({ state }: Pick<Message, 'state'>): ReactNode {
  const { tone, hint } = states[state];
  return (
    <span title={hint}>
      <Badge tone={tone}>{state}</Badge>
    </span>
  );
}

export function ConsumerBadge({ hasConsumer }: Pick<Queue, 'hasConsumer'>): ReactNode {
  if (hasConsumer === null) return <Badge>Consumer unknown</Badge>;
  return (
    <Badge tone={hasConsumer ? 'ok' : 'warning'} dot>
      {hasConsumer ? 'Consumer connected' : 'No consumer'}
    </Badge>
  );
}
