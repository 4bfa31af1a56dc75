import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import type { ScheduleRequest } from '../../server/queues/types.ts';
import { api, hasData, withQuery } from '../api/index.ts';
import { FormDialog, TextField, toast } from '../components/index.ts';
import { positionOf, ValueField } from '../data/value-field.tsx';
import type { Db } from '../data/view.ts';
import { useSchedules } from './use-schedules.ts';

type Props = { db: Db; onClose: () => void };

const blank: ScheduleRequest = {
  name: '',
  cron: '',
  timeZone: 'UTC',
  topic: '',
  text: '',
  skipIfQueued: false,
};

export function ScheduleDialog({ db, onClose }: Props): ReactNode {
  const existing = useSchedules(db);
  const [form, setForm] = useState(blank);
  const change = (field: keyof ScheduleRequest) => (value: string | boolean) =>
    setForm((old) => ({ ...old, [field]: value }));
  const isTaken = hasData(existing) && existing.data.some(({ name }) => name === form.name.trim());
  const save = useMutation({
    mutationFn: async () =>
      await api.post(withQuery('/schedules', { db }), { ...form, replaces: isTaken }),
    onSuccess: () => {
      toast('Schedule saved');
      onClose();
    },
    onSettled: existing.refresh,
  });
  return (
    <FormDialog
      title="New schedule"
      db={db}
      action={isTaken ? 'Replace' : 'Create'}
      submit={save}
      hidesError={positionOf(save.error) !== undefined}
      onClose={onClose}
    >
      <div className="schedule-fields">
        <TextField
          label="Name"
          hint={isTaken ? 'This replaces the schedule of that name.' : undefined}
          value={form.name}
          onChange={change('name')}
        />
        <TextField
          label="Queue"
          placeholder="(no name)"
          value={form.topic}
          onChange={change('topic')}
        />
        <TextField
          label="Cron expression"
          hint="Such as 30 6 * * MON-FRI"
          value={form.cron}
          onChange={change('cron')}
        />
        <TextField
          label="Time zone"
          hint="Such as Europe/Berlin"
          value={form.timeZone}
          onChange={change('timeZone')}
        />
      </div>
      <ValueField label="Value" text={form.text} error={save.error} onChange={change('text')} />
      <label className="row">
        <input
          type="checkbox"
          checked={form.skipIfQueued}
          onChange={(event) => change('skipIfQueued')(event.target.checked)}
        />{' '}
        Skip a tick while an earlier message is queued
      </label>
    </FormDialog>
  );
}
