/** The first waiting and undelivered messages of a queue. */
import { useQuery, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import type { Changed, DeadLetter, DeadLetterChange } from '../../server/queues/types.ts';
import type { Deletion, Message, Messages, Queue } from '../../server/queues/types.ts';
import { api, withQuery } from '../api/index.ts';
import { Button, Card, ConfirmDialog, Dialog, EmptyState, Loaded } from '../components/index.ts';
import { formatCount, plural, RelativeTime, Table, toast } from '../components/index.ts';
import type { Column } from '../components/index.ts';
import { InlineValue, ValueTree } from '../data/value.tsx';
import type { Db } from '../data/view.ts';
import { ConsumerBadge, StateBadge } from './badges.tsx';

export const refreshMs = 2000;

export function nameOf(topic: string): string {
  return topic === '' ? '(no name)' : topic;
}

type Shown = Pick<Message, 'value' | 'tickMs' | 'orderingKey'> & { id?: string; error?: string };
type Change = DeadLetterChange | Deletion;
type Props = { db: Db; topic: string; counts: Queue | undefined; isReadOnly: boolean };

export function QueueMessages({ db, topic, counts, isReadOnly }: Props): ReactNode {
  const [shown, setShown] = useState<Shown>();
  const [change, setChange] = useState<Change>();
  const query = useQuery({
    queryKey: ['queues', db, topic],
    queryFn: async ({ signal }) =>
      await api.get<Messages>(withQuery('/queues/messages', { db, topic }), signal),
    refetchInterval: refreshMs,
  });
  const valueColumn: Column<Shown> = {
    header: 'Value',
    render: (row) => (
      <button type="button" className="message-value mono truncate" onClick={() => setShown(row)}>
        <InlineValue node={row.value} />
        {Boolean(row.error) && <span className="message-error muted">{row.error}</span>}
      </button>
    ),
  };
  const deleteButton = (label: string, deletion: Deletion): ReactNode => (
    <Button
      small
      variant="ghost"
      icon="trash"
      disabled={isReadOnly}
      onClick={() => setChange(deletion)}
    >
      {label}
    </Button>
  );
  const waitingColumns: Column<Message>[] = [
    valueColumn,
    ...keyColumns(query.data?.waiting),
    { header: 'State', render: ({ state }) => <StateBadge state={state} /> },
    { header: 'Attempt', numeric: true, render: ({ attempt }) => attempt },
    { header: 'Due', numeric: true, render: ({ dueMs }) => <RelativeTime atMs={dueMs} /> },
    {
      header: 'Actions',
      hideHeader: true,
      numeric: true,
      render: ({ id }) => deleteButton('Delete', { topic, id }),
    },
  ];
  const buttons = (letters: readonly DeadLetter[], suffix = ''): ReactNode =>
    (['retry', 'purge'] as const).map((kind) => (
      <Button
        key={kind}
        small
        variant="ghost"
        icon={kind === 'retry' ? 'refresh' : 'trash'}
        disabled={isReadOnly}
        onClick={() =>
          setChange({
            change: kind,
            topic,
            numbers: letters.map(({ number }) => number),
            ids: letters.map(({ id }) => id),
          })
        }
      >
        {`${kind === 'retry' ? 'Retry' : 'Delete'}${suffix}`}
      </Button>
    ));
  const deadColumns: Column<DeadLetter>[] = [
    valueColumn,
    ...keyColumns(query.data?.deadLetters),
    { header: 'Attempts', numeric: true, render: ({ attempts }) => attempts },
    { header: 'Given up', numeric: true, render: ({ diedMs }) => <RelativeTime atMs={diedMs} /> },
    { header: 'Actions', hideHeader: true, numeric: true, render: (letter) => buttons([letter]) },
  ];
  const dead = query.data?.deadLetters ?? [];
  const close = (): void => setShown(undefined);
  return (
    <>
      {dead.length > 0 && (
        <Card
          title={`Undelivered in ${nameOf(topic)}`}
          flush
          actions={
            <>
              <Share shown={dead.length} all={counts?.deadLetters} />
              {dead.length > 1 && buttons(dead, ` these ${dead.length}`)}
            </>
          }
        >
          <Table
            label="Undelivered messages"
            columns={deadColumns}
            rows={dead}
            rowKey={({ number }) => String(number)}
          />
        </Card>
      )}
      <Card
        title={`Waiting in ${nameOf(topic)}`}
        flush
        actions={
          <>
            {query.data && <ConsumerBadge hasConsumer={query.data.hasConsumer} />}
            <Share shown={query.data?.waiting.length} all={counts?.messages} />
            {Boolean(query.data?.waiting.length) && deleteButton('Purge', { topic, all: true })}
          </>
        }
      >
        <Loaded query={query}>
          {({ waiting }) =>
            waiting.length === 0 ? (
              <EmptyState icon="check" title="No message is waiting" />
            ) : (
              <Table
                label="Waiting messages"
                columns={waitingColumns}
                rows={waiting}
                rowKey={({ id }) => id}
              />
            )
          }
        </Loaded>
      </Card>
      {shown && (
        <Dialog title="Message" onClose={close} footer={<Button onClick={close}>Close</Button>}>
          {shown.id !== undefined && (
            <p className="muted">
              Id <code>{shown.id}</code>
            </p>
          )}
          {shown.tickMs !== undefined && (
            <p className="muted">
              Tick <code>{new Date(shown.tickMs).toISOString()}</code>
            </p>
          )}
          <ValueTree root={shown.value} />
          {Boolean(shown.error) && <p className="message-error-text mono">{shown.error}</p>}
        </Dialog>
      )}
      {change && <ChangeDialog db={db} body={change} onClose={() => setChange(undefined)} />}
    </>
  );
}

/** The column of ordering keys, if a row has a key. */
function keyColumns(rows: readonly Shown[] = []): Column<Shown>[] {
  if (rows.every(({ orderingKey }) => orderingKey === undefined)) return [];
  return [
    {
      header: 'Ordering key',
      render: ({ orderingKey }) => (
        <span className="message-key mono truncate" title={orderingKey}>
          {orderingKey}
        </span>
      ),
    },
  ];
}

function Share(props: { shown: number | undefined; all: number | undefined }): ReactNode {
  const { shown = 0, all = 0 } = props;
  if (shown === 0 || all <= shown) return null;
  return <span className="muted">{`First ${shown} of ${formatCount(all)}`}</span>;
}

type ChangeProps = { db: Db; body: Change; onClose: () => void };

function ChangeDialog({ db, body, onClose }: ChangeProps): ReactNode {
  const client = useQueryClient();
  const isRetry = 'change' in body && body.change === 'retry';
  const isDead = 'numbers' in body;
  const what = 'all' in body ? 'all messages' : plural(isDead ? body.numbers.length : 1, 'message');
  const action = `${isRetry ? 'Retry' : 'Delete'} ${what}`;
  const confirm = async (): Promise<void> => {
    const { count } = await api
      .post<Changed>(withQuery(isDead ? '/queues/dead-letters' : '/queues/delete', { db }), body)
      .finally(() => void client.invalidateQueries({ queryKey: ['queues', db] }));
    toast(`${plural(count, 'message')} ${isRetry ? 'queued again' : 'deleted'}`);
  };
  return (
    <ConfirmDialog
      title={`${action} in ${nameOf(body.topic)}?`}
      action={action}
      danger={!isRetry}
      onConfirm={confirm}
      onClose={onClose}
    >
      <p>{isRetry ? 'A listener gets each one again.' : 'This cannot be undone.'}</p>
      {!isDead && <p>A handler that has already started is not stopped.</p>}
    </ConfirmDialog>
  );
}
