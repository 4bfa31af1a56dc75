import type { ReactNode } from 'react';
import type { ClusterFinding } from '../../server/cluster/types.ts';
import { Badge, Card, Copyable, EmptyState, Icon, plural, sentence } from '../components/index.ts';

const severities = {
  critical: { label: 'Critical', tone: 'danger' },
  warning: { label: 'Warning', tone: 'warning' },
  info: { label: 'Note', tone: 'neutral' },
} as const;

type FindingsProps = { findings: readonly ClusterFinding[] | null };

export function Findings({ findings }: FindingsProps): ReactNode {
  // Not the message, whose numbers change while its button has the focus.
  const keys = findings?.map(({ code }, index) => `${code} ${index}`);
  return (
    <div id="doctor">
      <Card title="Doctor" flush>
        {findings === null ? (
          <EmptyState icon="unlink" tone="warning" title="Cannot examine">
            The doctor needs the current status of a node.
          </EmptyState>
        ) : findings.length === 0 ? (
          <EmptyState icon="check" tone="ok" title="Nothing to fix" />
        ) : (
          <ul className="findings">
            {findings.map(({ severity, message, advice, command }, index) => (
              <li key={keys?.[index]}>
                <Badge tone={severities[severity].tone}>{severities[severity].label}</Badge>
                <div>
                  <h3>{sentence(message)}</h3>
                  <p className="muted">{sentence(advice)}</p>
                  {command !== null && <Copyable text={command} />}
                </div>
              </li>
            ))}
          </ul>
        )}
      </Card>
    </div>
  );
}

/** The findings are below the fold, so the top of the page points to them. */
export function FindingsLink({ findings }: FindingsProps): ReactNode {
  const worst = findings?.[0];
  if (findings === null || worst === undefined) return null;
  return (
    <a className={`findings-link tone-${severities[worst.severity].tone}`} href="#doctor">
      <Icon name={worst.severity === 'info' ? 'info' : 'alert'} size={14} />
      {plural(findings.length, 'finding')}
    </a>
  );
}
