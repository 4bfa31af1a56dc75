/** The last runs of a schedule, and the dialog that runs it now. */
import { useQueryClient } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { Run, RunResult, Schedule } from '../../server/queues/types.ts';
import { api, withQuery } from '../api/index.ts';
import { Badge, Button, ConfirmDialog, Dialog, EmptyState } from '../components/index.ts';
import { DateTime, formatDuration, RelativeTime, Show, Table, toast } from '../components/index.ts';
import type { Column, Tone } from '../components/index.ts';
import type { Db } from '../data/view.ts';
import { useSchedules } from './use-schedules.ts';

const tones: Readonly<Record<Run['outcome'], Tone>> = {
  succeeded: 'ok',
  failed: 'danger',
  cancelled: 'warning',
  skipped: 'neutral',
  unknown: 'neutral',
};

const columns: Column<Run>[] = [
  { header: 'Tick', render: ({ tickMs }) => <DateTime atMs={tickMs} /> },
  {
    header: 'Started',
    numeric: true,
    render: ({ startedMs }) => (startedMs === undefined ? '–' : <RelativeTime atMs={startedMs} />),
  },
  {
    header: 'Duration',
    numeric: true,
    render: ({ startedMs, endedMs }) =>
      startedMs === undefined ? '–' : formatDuration(endedMs - startedMs),
  },
  {
    header: 'Outcome',
    render: ({ outcome, label, note }) => (
      <>
        <Badge tone={tones[outcome]}>{label}</Badge>
        <span className="run-note muted">{note}</span>
      </>
    ),
  },
];

export function LastRun({ runs }: Pick<Schedule, 'runs'>): ReactNode {
  const last = runs?.find(({ outcome }) => outcome !== 'skipped');
  return last === undefined ? '–' : <Badge tone={tones[last.outcome]}>{last.outcome}</Badge>;
}

export function RunsDialog(props: { db: Db; name: string; onClose: () => void }): ReactNode {
  const { db, name, onClose } = props;
  const schedules = useSchedules(db);
  return (
    <Dialog
      wide
      title={`Runs of ${name}`}
      db={db}
      onClose={onClose}
      footer={<Button onClick={onClose}>Close</Button>}
    >
      <Show reading={schedules}>
        {(all) => <Runs runs={all.find((each) => each.name === name)?.runs} />}
      </Show>
    </Dialog>
  );
}

function Runs({ runs }: { runs: Schedule['runs'] | undefined }): ReactNode {
  if (runs === undefined) return <EmptyState icon="queue" title="The schedule was deleted" />;
  if (runs === null) {
    return (
      <EmptyState icon="queue" title="The cluster keeps no runs yet">
        It begins once all its nodes run release 0.7.0.
      </EmptyState>
    );
  }
  if (runs.length === 0) return <EmptyState icon="queue" title="No run has ended yet" />;
  return (
    <div className="schedule-table">
      <Table label="Runs" columns={columns} rows={runs} rowKey={(run) => `${runs.indexOf(run)}`} />
    </div>
  );
}

export function RunDialog(props: { db: Db; name: string; onClose: () => void }): ReactNode {
  const { db, name, onClose } = props;
  const client = useQueryClient();
  const run = async (): Promise<void> => {
    const { isQueued, cause } = await api
      .post<RunResult>(withQuery('/schedules/run', { db }), { name })
      .finally(() => void client.invalidateQueries({ queryKey: ['queues', db] }));
    if (!isQueued) throw new Error(`The run was not started: ${cause}.`);
    toast(cause === undefined ? 'Run queued' : `Run queued. It waits, because ${cause}.`);
  };
  return (
    <ConfirmDialog
      title={`Run ${name} now?`}
      db={db}
      action="Run"
      onConfirm={run}
      onClose={onClose}
    >
      <p>Its message is queued as at a tick. The next tick stays as it is.</p>
    </ConfirmDialog>
  );
}
