/** The History tab of an entry. */
import type { ReactNode } from 'react';
import type { EntryChange, KeyChanges } from '../../../server/history/types.ts';
import { withQuery } from '../../api/index.ts';
import {
  Badge,
  Button,
  CopyButton,
  EmptyState,
  formatBytes,
  formatDateTime,
  plural,
  Show,
} from '../../components/index.ts';
import type { Tone } from '../../components/index.ts';
import { ValueTree } from '../value.tsx';
import type { Db } from '../view.ts';
import { describeSilence, Gaps, Retained } from './coverage.tsx';
import { useHistory } from './queries.ts';

const kinds: Readonly<Record<EntryChange['kind'], { label: string; tone: Tone }>> = {
  set: { label: 'Set', tone: 'accent' },
  deleted: { label: 'Deleted', tone: 'danger' },
  rangeDeleted: { label: 'In a deleted range', tone: 'danger' },
  expired: { label: 'Expired', tone: 'neutral' },
};

export function EntryHistory({ db, path }: { db: Db; path: string }): ReactNode {
  const reading = useHistory<KeyChanges>(withQuery('/history/key', { db, key: path }));
  return (
    <div className="entry-history stack">
      <Show reading={reading}>
        {({ changes, omitted, coverage }) => (
          <>
            <div className="history-bar">
              <Retained coverage={coverage} />
              <Button small icon="refresh" busy={reading.isFetching} onClick={reading.refresh}>
                Refresh
              </Button>
            </div>
            <Gaps coverage={coverage} />
            {changes.length === 0 ? (
              <EmptyState icon="backup" title={describeSilence(coverage)} />
            ) : (
              <ol aria-label="Changes, newest first">
                {changes.map((change) => (
                  <Change key={`${change.versionstamp} ${change.kind}`} change={change} />
                ))}
              </ol>
            )}
            {omitted > 0 && (
              <p className="muted history-note">
                And {plural(omitted, 'earlier change')}, which <code>kvorum kv history</code> shows.
              </p>
            )}
          </>
        )}
      </Show>
    </div>
  );
}

function Change({ change }: { change: EntryChange }): ReactNode {
  const { kind, versionstamp, timeMs, value, text, blobBytes, expireAtMs } = change;
  return (
    <li>
      <div className="row">
        <Badge tone={kinds[kind].tone}>{kinds[kind].label}</Badge>
        <span>{timeMs === null ? 'Time unknown' : formatDateTime(timeMs)}</span>
        <span className="mono muted">{versionstamp}</span>
        {text !== undefined && <CopyButton text={text} label="Copy value as tagged JSON" />}
      </div>
      {value && <ValueTree root={value} />}
      {blobBytes !== undefined && <p>A blob of {formatBytes(blobBytes)}</p>}
      {expireAtMs !== undefined && (
        <p className="muted history-note">With an expiry at {formatDateTime(expireAtMs)}</p>
      )}
    </li>
  );
}
