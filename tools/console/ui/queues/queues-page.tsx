/** The queues of a database, with the messages of one below them. */
import './queues.css';
import { useState } from 'react';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { navigate, useSearch } from 'wouter/use-browser-location';
import type { Queue, Queues } from '../../server/queues/types.ts';
import { api, hasData, useReading, withQuery } from '../api/index.ts';
import { Badge, Button, Card, EmptyState, Pager, SearchBox, Show } from '../components/index.ts';
import { formatCount, formatDuration, PageHeader, Table } from '../components/index.ts';
import { useOpenDialog, usePaging } from '../components/index.ts';
import type { Column } from '../components/index.ts';
import { DatabaseSelect } from '../data/database-select.tsx';
import { useIsReadOnly } from '../data/queries.ts';
import type { Db } from '../data/view.ts';
import { ConsumerBadge } from './badges.tsx';
import { nameOf, QueueMessages, refreshMs } from './messages.tsx';
import { Schedules } from './schedules.tsx';
import { SendDialog } from './send-dialog.tsx';

export function QueuesPage(): ReactNode {
  const search = new URLSearchParams(useSearch());
  const db = search.get('db') ?? undefined;
  const isReadOnly = useIsReadOnly(db);
  const open = useOpenDialog();
  const paging = usePaging(db);
  const list = useReading<Queues>({
    queryKey: ['queues', db, paging.place],
    queryFn: async ({ signal }) =>
      await api.get<Queues>(withQuery('/queues', { db, ...paging.place }), signal),
    refetchInterval: refreshMs,
    placeholderData: (data, previous) => (previous?.queryKey[1] === db ? data : undefined),
  });
  const { data, isPrevious = false, atMs = 0 } = hasData(list) ? list : {};
  // The first queue stays chosen when another appears before it, so that no button changes under the pointer.
  const place = JSON.stringify([db, paging.place]);
  const [first, setFirst] = useState<{ db: Db; place: string; topic: string }>();
  const top = isPrevious ? undefined : data?.queues[0]?.topic;
  if (top !== undefined && first?.place !== place) setFirst({ db, place, topic: top });
  const topic = search.get('topic') ?? (first?.db === db ? first?.topic : undefined);
  const isUnfiltered = paging.place.search === '' && paging.starts.length === 0 && !isPrevious;
  const databases = (
    <DatabaseSelect db={db} onChange={(name) => navigate(withQuery('/queues', { db: name }))} />
  );
  return (
    <>
      <PageHeader title="Queues" badge={databases}>
        <SearchBox label="Search by name" placeholder="Name starts with" {...paging} />
        <Button
          variant="primary"
          icon="plus"
          disabled={isReadOnly}
          onClick={() =>
            open((onClose) => <SendDialog db={db} topic={topic ?? ''} onClose={onClose} />)
          }
        >
          Send message
        </Button>
      </PageHeader>
      <Card flush>
        <Show reading={list}>
          {({ queues, hasMore }) => (
            <>
              <Pager
                noun="queues"
                paging={paging}
                rowCount={queues.length}
                next={hasMore ? (queues.at(-1)?.topic ?? null) : null}
                isLoading={isPrevious}
              />
              {(isUnfiltered || queues.length > 0) && (
                <QueueTable queues={queues} db={db} current={topic} nowMs={atMs} />
              )}
            </>
          )}
        </Show>
      </Card>
      {data && topic !== undefined && (
        <QueueMessages
          key={`${db} ${topic}`}
          db={db}
          topic={topic}
          counts={data.queues.find((queue) => queue.topic === topic)}
          isReadOnly={isReadOnly}
        />
      )}
      {data && <Schedules key={db} db={db} isReadOnly={isReadOnly} />}
    </>
  );
}

type TableProps = Pick<Queues, 'queues'> & { db: Db; current: string | undefined; nowMs: number };

function QueueTable({ queues, db, current, nowMs }: TableProps): ReactNode {
  if (queues.length === 0) {
    return (
      <EmptyState icon="queue" title="No messages are queued">
        What your program sends with <code>kv.enqueue()</code> waits here until it is handled.
      </EmptyState>
    );
  }
  const columns: Column<Queue>[] = [
    {
      header: 'Queue',
      render: ({ topic }) => (
        <Link
          className="queue-name truncate"
          title={topic}
          href={withQuery('/queues', { db, topic })}
        >
          {nameOf(topic)}
        </Link>
      ),
    },
    { header: 'Status', render: ({ hasConsumer }) => <ConsumerBadge hasConsumer={hasConsumer} /> },
    { header: 'Messages', numeric: true, render: ({ messages }) => formatCount(messages) },
    {
      header: 'Due',
      numeric: true,
      render: ({ due, isExact }) => `${isExact ? '' : '≥ '}${formatCount(due)}`,
    },
    {
      header: 'Delayed',
      numeric: true,
      render: ({ delayed, isExact }) => `${isExact ? '' : '≤ '}${formatCount(delayed)}`,
    },
    { header: 'Held', numeric: true, render: ({ held }) => formatCount(held) },
    { header: 'Oldest', numeric: true, render: ({ firstDueMs }) => describeAge(firstDueMs, nowMs) },
    {
      header: 'Undelivered',
      numeric: true,
      render: ({ deadLetters }) =>
        deadLetters === 0 ? '0' : <Badge tone="warning">{formatCount(deadLetters)}</Badge>,
    },
  ];
  return (
    <div className="queue-list">
      <Table
        label="Queues"
        columns={columns}
        rows={queues}
        rowKey={({ topic }) => topic}
        isCurrent={({ topic }) => topic === current}
      />
    </div>
  );
}

function describeAge(dueMs: number | null, nowMs: number): string {
  if (dueMs === null) return '–';
  const distance = formatDuration(1000 * Math.ceil(Math.abs(nowMs - dueMs) / 1000));
  return dueMs <= nowMs ? `waiting for ${distance}` : `due in ${distance}`;
}
