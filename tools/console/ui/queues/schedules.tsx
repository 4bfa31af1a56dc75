/** The schedules of a database. */
import { useQuery } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import type { Schedule } from '../../server/queues/types.ts';
import { api, withQuery } from '../api/index.ts';
import { Button, Card, ConfirmDialog, EmptyState, Loaded } from '../components/index.ts';
import { RelativeTime, Table, toast } from '../components/index.ts';
import type { Column } from '../components/index.ts';
import { InlineValue } from '../data/value.tsx';
import type { Db } from '../data/view.ts';
import { nameOf, refreshMs } from './messages.tsx';
import { ScheduleDialog } from './schedule-dialog.tsx';
import { LastRun, RunDialog, RunsDialog } from './schedule-runs.tsx';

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
  const [isAdding, setAdding] = useState(false);
  const [deleting, setDeleting] = useState<string>();
  const [running, setRunning] = useState<string>();
  const [shownName, setShownName] = useState<string>();
  const query = useQuery({
    queryKey: ['schedules', db],
    queryFn: async ({ signal }) =>
      await api.get<Schedule[]>(withQuery('/schedules', { db }), signal),
    refetchInterval: refreshMs,
  });
  const remove = async (): Promise<void> => {
    await api
      .post(withQuery('/schedules/delete', { db }), { name: deleting })
      .finally(() => void query.refetch());
    toast('Schedule deleted');
  };
  const shown = query.data?.find(({ name }) => name === shownName);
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
        <Button small variant="ghost" icon="table" onClick={() => setShownName(name)}>
          Runs
        </Button>
        <Button
          small
          variant="ghost"
          icon="play"
          disabled={isReadOnly}
          onClick={() => setRunning(name)}
        >
          Run now
        </Button>
        <Button
          small
          variant="ghost"
          icon="trash"
          disabled={isReadOnly}
          aria-label="Delete"
          onClick={() => setDeleting(name)}
        />
      </>
    ),
  };
  const add = (
    <Button small icon="plus" disabled={isReadOnly} onClick={() => setAdding(true)}>
      New schedule
    </Button>
  );
  return (
    <>
      <Card title="Schedules" flush actions={add}>
        <Loaded query={query}>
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
        </Loaded>
      </Card>
      {isAdding && (
        <ScheduleDialog db={db} existing={query.data ?? []} onClose={() => setAdding(false)} />
      )}
      {shown && <RunsDialog schedule={shown} onClose={() => setShownName(undefined)} />}
      {running !== undefined && (
        <RunDialog db={db} name={running} onClose={() => setRunning(undefined)} />
      )}
      {deleting !== undefined && (
        <ConfirmDialog
          title={`Delete the schedule ${deleting}?`}
          action="Delete schedule"
          danger
          onConfirm={remove}
          onClose={() => setDeleting(undefined)}
        >
          <p>Its queued messages stay. A program that declares it will create it again.</p>
        </ConfirmDialog>
      )}
    </>
  );
}
