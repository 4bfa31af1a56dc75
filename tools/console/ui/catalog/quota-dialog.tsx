import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import type { DatabaseInfo } from '../../server/catalog/types.ts';
import { api } from '../api/index.ts';
import { formatBytes, FormDialog, TextField, toast, useDraft } from '../components/index.ts';
import { formatMib, mib } from '../components/index.ts';
import { useCatalogRefresh } from './use-catalog.ts';

/** The browser refuses more, in its own words. In bytes, this many MiB are still an exact number. */
const limitMax = 1_000_000_000;

type Props = { database: DatabaseInfo; onClose: () => void };

export function describeResults({ usage, resultAllowance }: DatabaseInfo): string {
  const { resultBytes = 0, userResultBytes = 0 } = usage ?? {};
  const of = resultAllowance === undefined ? '' : ` of ${formatBytes(resultAllowance)}`;
  return `Stored results of idempotency keys: backend ${formatBytes(resultBytes - userResultBytes)}${of}, users ${formatBytes(userResultBytes)}${of}.`;
}

/** An emptied field is sent as 0, which means no limit. */
export function QuotaDialog({ database, onClose }: Props): ReactNode {
  const { id, name, quota } = database;
  const draft = useDraft({
    size: quota?.bytes ? formatMib(quota.bytes) : '',
    reads: String(quota?.readsPerSecond || ''),
    writes: String(quota?.writesPerSecond || ''),
  });
  const save = useMutation({
    mutationFn: async () => {
      const { size, reads, writes } = draft.changes;
      const bytes = Math.round(Number(size) * mib);
      if (size !== '' && bytes === 0)
        throw new Error('The size is less than one byte. For no limit, leave the field empty.');
      const changes = {
        ...(size !== undefined && { bytes }),
        ...(reads !== undefined && { readsPerSecond: Number(reads) }),
        ...(writes !== undefined && { writesPerSecond: Number(writes) }),
      };
      if (Object.keys(changes).length === 0) return;
      await api.post('/catalog/quota', { id, quota: changes });
      toast('Limits saved');
    },
    onSuccess: onClose,
    onSettled: useCatalogRefresh(),
  });
  const field = { type: 'number', min: 1, max: limitMax, placeholder: 'No limit' };
  return (
    <FormDialog title={`Limits of ${name}`} action="Save" submit={save} onClose={onClose}>
      <TextField
        {...field}
        {...draft.field('size')}
        label="Size in MiB"
        hint="At this size, reads and deletes still work."
        min={0}
        step="any"
      />
      <TextField
        {...field}
        {...draft.field('reads')}
        label="Reads per second"
        hint="Keys looked up and entries listed, on each node."
      />
      <TextField
        {...field}
        {...draft.field('writes')}
        label="Writes per second"
        hint="Mutations and messages, in the whole cluster."
      />
      <p className="muted">{describeResults(database)}</p>
    </FormDialog>
  );
}
