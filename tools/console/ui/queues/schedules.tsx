/** The schedules of a database. */
import type { ReactNode } from 'react';
import type { Schedule } from '../../server/queues/types.ts';
import { api, withQuery } from '../api/index.ts';
import { Button, Card, ConfirmDialog, EmptyState, Show } from '../components/index.ts';
import { RelativeTime, Table, toast, useOpenDialog } from '../components/index.ts';
import type { Column } from '../components/index.ts';
import { InlineValue } from '../data/value.tsx';
import type { Db } from '../data/view.ts';
import { nameOf } from './messages.tsx';
import { ScheduleDialog } from './schedule-dialog.tsx';
import { LastRun, RunDialog, RunsDialog } from './schedule-runs.tsx';
import { useSchedules } from './use-schedules.ts';

const columns: Column<Schedule>[] = [
  {
    header: 'Name',
    render: ({ name }) => (
      <span className="schedule-text truncate" title={name}>
        {name}
      </span>
    ),
  },
  {
    header: 'Cron',
    render: ({ cron }) => (
      <span className="schedule-text mono truncate" title={cron}>
        {cron}
      </span>
    ),
  },
  { header: 'Time zone', render: ({ timeZone }) => timeZone },
  {
    header: 'Queue',
    render: ({ topic }) => (
      <span className="schedule-queue truncate" title={topic}>
        {nameOf(topic)}
      </span>
    ),
  },
  {
    header: 'Value',
    render: ({ value }) => (
      <span className="schedule-text mono truncate">
        <InlineValue node={value} />
      </span>
    ),
  },
  {
    header: 'Next tick',
    numeric: true,
    render: ({ nextTickMs }) => <RelativeTime atMs={nextTickMs} />,
  },
];

export function Schedules({ db, isReadOnly }: { db: Db; isReadOnly: boolean }): ReactNode {
  const schedules = useSchedules(db);
  const open = useOpenDialog();
  const lastRun: Column<Schedule> = {
    header: 'Last run',
    render: ({ runs }) => <LastRun runs={runs} />,
  };
  const actions: Column<Schedule> = {
    header: 'Actions',
    hideHeader: true,
    numeric: true,
    render: ({ name }) => (
      <>
        <Button
          small
          variant="ghost"
          icon="table"
          onClick={() => open((onClose) => <RunsDialog db={db} name={name} onClose={onClose} />)}
        >
          Runs
        </Button>
        <Button
          small
          variant="ghost"
          icon="play"
          disabled={isReadOnly}
          onClick={() => open((onClose) => <RunDialog db={db} name={name} onClose={onClose} />)}
        >
          Run now
        </Button>
        <Button
          small
          variant="ghost"
          icon="trash"
          disabled={isReadOnly}
          aria-label="Delete"
          onClick={() => open((onClose) => <DeleteDialog db={db} name={name} onClose={onClose} />)}
        />
      </>
    ),
  };
  const add = (
    <Button
      small
      icon="plus"
      disabled={isReadOnly}
      onClick={() => open((onClose) => <ScheduleDialog db={db} onClose={onClose} />)}
    >
      New schedule
    </Button>
  );
  return (
    <Card title="Schedules" flush actions={add}>
      <Show reading={schedules}>
        {(rows) =>
          rows.length === 0 ? (
            <EmptyState icon="queue" title="Nothing is scheduled">
              <code>kv.schedule()</code> enqueues a message for each tick of a cron expression.
            </EmptyState>
          ) : (
            <div className="schedule-table">
              <Table
                label="Schedules"
                columns={[...columns, lastRun, actions]}
                rows={rows}
                rowKey={({ name }) => name}
              />
            </div>
          )
        }
      </Show>
    </Card>
  );
}

function DeleteDialog(props: { db: Db; name: string; onClose: () => void }): ReactNode {
  const { db, name, onClose } = props;
  const { refresh } = useSchedules(db);
  const remove = async (): Promise<void> => {
    await api.post(withQuery('/schedules/delete', { db }), { name }).finally(refresh);
    toast('Schedule deleted');
  };
  return (
    <ConfirmDialog
      title={`Delete the schedule ${name}?`}
      db={db}
      action="Delete schedule"
      danger
      onConfirm={remove}
      onClose={onClose}
    >
      <p>Its queued messages stay. A program that declares it will create it again.</p>
    </ConfirmDialog>
  );
}
