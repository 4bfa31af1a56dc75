/** The changes under a prefix, in place of its keys. A span of them can be selected and undone. */
import { useState } from 'react';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import type { PartCounts, PrefixChanges, Span } from '../../../server/history/types.ts';
import { withQuery } from '../../api/index.ts';
import {
  Button,
  EmptyState,
  formatCount,
  formatDateTime,
  Notice,
  plural,
  Show,
  Table,
} from '../../components/index.ts';
import type { Column } from '../../components/index.ts';
import { KeyPart } from '../text.tsx';
import { hrefOf, pathOf } from '../view.ts';
import type { Db } from '../view.ts';
import { barsOf, partsIn } from './bars.ts';
import { Chart } from './chart.tsx';
import { describeSilence, Gaps, Retained } from './coverage.tsx';
import { useHistory } from './queries.ts';
import { UndoForm } from './undo-form.tsx';
import type { Choice } from './undo-form.tsx';

const hourMs = 3_600_000;
const periods: Readonly<Record<string, number | undefined>> = {
  'All that is retained': undefined,
  'Last 24 hours': 24 * hourMs,
  'Last 6 hours': 6 * hourMs,
  'Last hour': hourMs,
};

type Props = { db: Db; prefix: string; isReadOnly: boolean };

export function PrefixHistory({ db, prefix, isReadOnly }: Props): ReactNode {
  const [period, setPeriod] = useState('All that is retained');
  const [choice, setChoice] = useState<Choice>({ fromMs: NaN, toMs: NaN, only: null });
  const lastMs = periods[period];
  const reading = useHistory<PrefixChanges>(withQuery('/history/prefix', { db, prefix, lastMs }));
  const span = choice.fromMs < choice.toMs ? choice : undefined;
  const { refresh } = reading;
  return (
    <section className="prefix-history stack" aria-label="History">
      <div className="history-bar">
        <select
          className="input"
          aria-label="Period"
          value={period}
          onChange={(event) => setPeriod(event.target.value)}
        >
          {Object.keys(periods).map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
        {reading.state === 'current' && <Retained coverage={reading.data.coverage} />}
        <Button small icon="refresh" busy={reading.isFetching} onClick={refresh}>
          Refresh
        </Button>
      </div>
      <Show reading={reading}>
        {(history) => (
          <>
            <Caveats history={history} />
            <Bursts
              history={history}
              onSelect={(burst) => setChoice({ ...burst, only: 'deletes' })}
            />
            {history.minutes.length > 0 ? (
              <Chart
                bars={barsOf(history)}
                span={span}
                onSelect={(selected) => setChoice({ ...choice, ...selected })}
              />
            ) : (
              history.untimed === 0 && (
                <EmptyState icon="backup" title={describeSilence(history.coverage)} />
              )
            )}
          </>
        )}
      </Show>
      {/* An undo reads the backup, so it also works where the history does not reach. */}
      <UndoForm
        db={db}
        prefix={prefix}
        isReadOnly={isReadOnly}
        choice={choice}
        onChange={setChoice}
        onClosed={refresh}
      />
      {reading.state === 'current' && <Parts db={db} history={reading.data} span={span} />}
    </section>
  );
}

function Caveats({ history }: { history: PrefixChanges }): ReactNode {
  const { coverage, untimed, isCut } = history;
  return (
    <>
      <Gaps coverage={coverage} />
      {untimed > 0 && (
        <Notice tone="warning">
          The chart lacks {plural(untimed, 'change')} that an older release logged without a time.
        </Notice>
      )}
      {isCut && (
        <Notice>
          The history is too long for one chart. <code>kvorum kv history --until</code> shows the
          earlier part.
        </Notice>
      )}
    </>
  );
}

function Bursts(props: { history: PrefixChanges; onSelect: (span: Span) => void }): ReactNode {
  return props.history.bursts.map(({ fromMs, toMs, deletes }) => (
    <Notice key={deletes ?? 'range'} tone="accent">
      {deletes === undefined
        ? `A range was deleted at ${formatDateTime(fromMs)}.`
        : `${plural(deletes, 'delete')} stand out, from ${formatDateTime(fromMs)} to ${formatDateTime(toMs)}.`}{' '}
      <Button small onClick={() => props.onSelect({ fromMs, toMs })}>
        {deletes === undefined ? 'Select this deletion' : 'Select these deletes'}
      </Button>
    </Notice>
  ));
}

function count(header: string, of: (row: PartCounts) => number): Column<PartCounts> {
  return {
    header,
    numeric: true,
    render: (row) => formatCount(of(row)),
  };
}

function Parts(props: { db: Db; history: PrefixChanges; span: Span | undefined }): ReactNode {
  const { db, history, span } = props;
  const rows = partsIn(history, span);
  if (rows.length === 0) return null;
  const nameOf = ({ part, isFolder }: PartCounts): ReactNode => {
    if (part === null) return rows.length > 1 ? 'Other keys' : 'Various keys';
    const path = pathOf([...history.prefix, part]);
    const place = isFolder ? { prefix: path } : { prefix: pathOf(history.prefix), key: path };
    return (
      <Link href={hrefOf({ db, ...place, history: '1' })}>
        <KeyPart part={part} />
      </Link>
    );
  };
  return (
    <Table
      label="Changes by key part"
      rows={rows}
      rowKey={({ part }) => part?.segment ?? ''}
      columns={[
        { header: span ? 'Key part, in the selected minutes' : 'Key part', render: nameOf },
        count('Sets', ({ sets }) => sets),
        count('Deletes', ({ deletes }) => deletes),
        count('Expiries', ({ expiries }) => expiries),
        count('Range deletions', ({ rangeDeletes }) => rangeDeletes),
      ]}
    />
  );
}
