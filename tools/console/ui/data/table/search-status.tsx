/** How the rows were found, and what may be missing from them. */
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { navigate } from 'wouter/use-browser-location';
import type { Index } from '../../../server/indexes/types.ts';
import { withQuery } from '../../api/index.ts';
import { Badge, Button, Icon, plural } from '../../components/index.ts';
import { unescapeField, Visible } from '../text.tsx';
import { firstPage, hrefOf } from '../view.ts';
import type { View } from '../view.ts';
import type { SearchProgress } from './use-search.ts';

type Props = {
  view: View;
  progress: SearchProgress;
  indexes: readonly Index[];
  isReadOnly: boolean;
  onCreateIndex: (fields: readonly string[]) => void;
};

export function SearchStatus({
  view,
  progress,
  indexes,
  isReadOnly,
  onCreateIndex,
}: Props): ReactNode {
  const { method, state, scanned, isLive, error, setStopped, restart } = progress;
  const { wanted, unused: unusedName } = method.kind === 'scan' ? method : {};
  const unused = indexes.find(({ name }) => name === unusedName);
  const needs = method.kind === 'index' ? method.needs : [];
  const link = (name: string): ReactNode => (
    <Link href={withQuery('/indexes', { db: view.db })}>{name}</Link>
  );
  const switchTo = (scan: string | undefined): void =>
    navigate(hrefOf({ ...firstPage(view), scan }));
  return (
    <section className="search-status" aria-label="Search">
      {state === 'running' ? (
        <span className="spinner" />
      ) : (
        <Icon name={method.kind === 'index' ? 'bolt' : 'search'} size={14} />
      )}
      <p>
        {/* The count is outside, so that a screen reader does not announce each step. */}
        <output>
          {state !== 'done' && <Badge tone="warning">Partial results</Badge>}{' '}
          {method.kind === 'index' ? (
            <>Using the index {link(method.name)}.</>
          ) : (
            { running: 'Scanning.', stopped: 'Scan stopped.', done: 'Scan complete.' }[state]
          )}{' '}
          {needs.length > 0 && (
            <>
              It leaves out entries whose{' '}
              <code>
                <Visible
                  text={needs
                    .map((field) => (field === '.' ? 'value' : unescapeField(field)))
                    .join(' or ')}
                />
              </code>{' '}
              is missing, null or an object.{' '}
            </>
          )}
          {unused && unused.state !== 'ready' && (
            <>
              The index {link(unused.name)}{' '}
              {unused.state === 'failed' ? 'has failed' : 'is being built'}.{' '}
            </>
          )}
          {error && <span className="problem">{error.message} </span>}
        </output>
        <span className="muted">{plural(scanned, 'entry', 'entries')} read.</span>
      </p>
      <div className="row">
        {!isLive && (
          <Button
            small
            icon={({ running: 'stop', stopped: 'play', done: 'refresh' } as const)[state]}
            onClick={() => (state === 'done' ? restart() : setStopped(state === 'running'))}
          >
            {{ running: 'Stop', stopped: 'Continue', done: 'Search again' }[state]}
          </Button>
        )}
        {(needs.length > 0 || unused?.state === 'ready') && (
          <Button small onClick={() => switchTo(unused ? undefined : '1')}>
            {unused ? 'Use the index' : 'Scan all entries'}
          </Button>
        )}
        {wanted && (
          <Button small icon="bolt" disabled={isReadOnly} onClick={() => onCreateIndex(wanted)}>
            Create index
          </Button>
        )}
      </div>
    </section>
  );
}
