/** The first waiting and undelivered messages of a queue. */
import { useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { Changed, DeadLetter, DeadLetterChange } from '../../server/queues/types.ts';
import type { Deletion, Message, Messages, Queue } from '../../server/queues/types.ts';
import { api, hasData, useReading, withQuery } from '../api/index.ts';
import { Button, Card, ConfirmDialog, Dialog, EmptyState, Show } from '../components/index.ts';
import { formatCount, formatDateTime, plural, RelativeTime } from '../components/index.ts';
import { Table, toast, useOpenDialog } from '../components/index.ts';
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
  const open = useOpenDialog();
  const show = (message: Shown): void =>
    open((onClose) => <MessageDialog db={db} message={message} onClose={onClose} />);
  const change = (body: Change): void =>
    open((onClose) => <ChangeDialog db={db} body={body} onClose={onClose} />);
  const messages = useReading({
    queryKey: ['queues', db, topic],
    queryFn: async ({ signal }) =>
      await api.get<Messages>(withQuery('/queues/messages', { db, topic }), signal),
    refetchInterval: refreshMs,
  });
  const { waiting: listed = [], deadLetters: dead = [] } = hasData(messages) ? messages.data : {};
  const valueColumn: Column<Shown> = {
    header: 'Value',
    render: (row) => (
      <button type="button" className="message-value mono truncate" onClick={() => show(row)}>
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
      onClick={() => change(deletion)}
    >
      {label}
    </Button>
  );
  const waitingColumns: Column<Message>[] = [
    valueColumn,
    ...keyColumns(listed),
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
          change({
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
    ...keyColumns(dead),
    { header: 'Attempts', numeric: true, render: ({ attempts }) => attempts },
    { header: 'Given up', numeric: true, render: ({ diedMs }) => <RelativeTime atMs={diedMs} /> },
    { header: 'Actions', hideHeader: true, numeric: true, render: (letter) => buttons([letter]) },
  ];
  return (
    <>
      {dead.length > 0 && (
        <Card
          className="queue-messages"
          title={`Undelivered in ${nameOf(topic)}`}
          flush
          actions={
            <>
              <Share shown={dead.length} all={counts?.deadLetters} />
              {dead.length > 1 && buttons(dead, ` these ${dead.length}`)}
            </>
          }
        >
          <Show reading={messages}>
            {({ deadLetters }) => (
              <Table
                label="Undelivered messages"
                columns={deadColumns}
                rows={deadLetters}
                rowKey={({ number }) => String(number)}
              />
            )}
          </Show>
        </Card>
      )}
      <Card
        className="queue-messages"
        title={`Waiting in ${nameOf(topic)}`}
        flush
        actions={
          <>
            {messages.state === 'current' && (
              <ConsumerBadge hasConsumer={messages.data.hasConsumer} />
            )}
            <Share shown={listed.length} all={counts?.messages} />
            {listed.length > 0 && deleteButton('Purge', { topic, all: true })}
          </>
        }
      >
        <Show reading={messages}>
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
        </Show>
      </Card>
    </>
  );
}

function MessageDialog(props: { db: Db; message: Shown; onClose: () => void }): ReactNode {
  const { db, message, onClose } = props;
  const { id, tickMs, value, error } = message;
  return (
    <Dialog
      title="Message"
      db={db}
      onClose={onClose}
      footer={<Button onClick={onClose}>Close</Button>}
    >
      {id !== undefined && (
        <p className="muted">
          Id <code>{id}</code>
        </p>
      )}
      {tickMs !== undefined && <p className="muted">Tick of {formatDateTime(tickMs)}</p>}
      <ValueTree root={value} />
      {Boolean(error) && <p className="message-error-text mono">{error}</p>}
    </Dialog>
  );
}

/** The column of ordering keys, if a row has a key. */
function keyColumns(rows: readonly Shown[]): Column<Shown>[] {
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

function Share(props: { shown: number; all: number | undefined }): ReactNode {
  const { shown, all = 0 } = props;
  if (shown === 0 || all <= shown) return null;
  return <span className="muted">{`First ${shown} of ${formatCount(all)}`}</span>;
}

type ChangeProps = { db: Db; body: Change; onClose: () => void };

function ChangeDialog({ db, body, onClose }: ChangeProps): ReactNode {
  const client = useQueryClient();
  const isRetry = 'change' in body && body.change === 'retry';
  const isDead = 'numbers' in body;
  const what =
    'all' in body ? 'all waiting messages' : plural(isDead ? body.numbers.length : 1, 'message');
  const action = `${isRetry ? 'Retry' : 'Delete'} ${what}`;
  const verb = isRetry ? 'queued again' : 'deleted';
  const confirm = async (): Promise<void> => {
    const { count } = await api
      .post<Changed>(withQuery(isDead ? '/queues/dead-letters' : '/queues/delete', { db }), body)
      .finally(() => void client.invalidateQueries({ queryKey: ['queues', db] }));
    const left = 'all' in body ? 0 : (isDead ? body.numbers.length : 1) - count;
    if (left > 0) {
      const cause = isRetry
        ? 'Such a message has gone meanwhile, or its schedule skips ticks and has a message in the queue. Retry when that one is done.'
        : 'Such a message was handled or deleted meanwhile.';
      const done = count === 0 ? 'No message' : `Only ${count} of ${count + left} messages`;
      throw new Error(`${done} ${count > 1 ? 'were' : 'was'} ${verb}. ${cause}`);
    }
    toast(`${plural(count, 'message')} ${verb}`);
  };
  return (
    <ConfirmDialog
      title={`${action} in ${nameOf(body.topic)}?`}
      db={db}
      action={action}
      danger={!isRetry}
      onConfirm={confirm}
      onClose={onClose}
    >
      <p>{isRetry ? 'A listener gets each one again.' : 'This cannot be undone.'}</p>
      {'all' in body && <p>Undelivered messages stay. Delete them in their own list.</p>}
      {!isDead && <p>A handler that has already started is not stopped.</p>}
    </ConfirmDialog>
  );
}
