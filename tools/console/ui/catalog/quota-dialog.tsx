import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import type { DatabaseInfo } from '../../server/catalog/types.ts';
import { api } from '../api/index.ts';
import { formatBytes, FormDialog, TextField, toast } from '../components/index.ts';
import { useCatalogRefresh } from './use-catalog.ts';

const mib = 1024 * 1024;

type Props = { database: DatabaseInfo; onClose: () => void };

export function describeResults({ usage, resultAllowance }: DatabaseInfo): string {
  const { resultBytes = 0, userResultBytes = 0 } = usage ?? {};
  const of = resultAllowance === undefined ? '' : ` of ${formatBytes(resultAllowance)}`;
  return `Stored results of idempotency keys: backend ${formatBytes(resultBytes - userResultBytes)}${of}, users ${formatBytes(userResultBytes)}${of}.`;
}

/** An empty field is sent as 0, which means no limit. */
export function QuotaDialog({ database, onClose }: Props): ReactNode {
  const { id, name, quota } = database;
  const [size, setSize] = useState(String((quota?.bytes ?? 0) / mib || ''));
  const [reads, setReads] = useState(String(quota?.readsPerSecond || ''));
  const [writes, setWrites] = useState(String(quota?.writesPerSecond || ''));
  const save = useMutation({
    mutationFn: async () =>
      await api.post('/catalog/quota', {
        id,
        quota: {
          bytes: Math.round(Number(size) * mib),
          readsPerSecond: Number(reads),
          writesPerSecond: Number(writes),
        },
      }),
    onSuccess: () => {
      toast('Limits saved');
      onClose();
    },
    onSettled: useCatalogRefresh(),
  });
  const field = { type: 'number', min: 1, placeholder: 'No limit' };
  return (
    <FormDialog title={`Limits of ${name}`} action="Save" submit={save} onClose={onClose}>
      <TextField
        {...field}
        label="Size in MiB"
        hint="At this size, reads and deletes still work."
        min={1 / mib}
        step="any"
        value={size}
        onChange={setSize}
      />
      <TextField
        {...field}
        label="Reads per second"
        hint="Keys looked up and entries listed, on each node."
        value={reads}
        onChange={setReads}
      />
      <TextField
        {...field}
        label="Writes per second"
        hint="Mutations and messages, in the whole cluster."
        value={writes}
        onChange={setWrites}
      />
      <p className="muted">{describeResults(database)}</p>
    </FormDialog>
  );
}
