import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import type { ReactNode } from 'react';
import { navigate } from 'wouter/use-browser-location';
import type { DatabaseInfo } from '../../server/catalog/types.ts';
import { api } from '../api/index.ts';
import { ConfirmDialog, FormDialog, plural, TextField, toast } from '../components/index.ts';
import { RegionField } from './groups.tsx';
import { useCatalogRefresh } from './use-catalog.ts';

export const nameHint = 'Up to 64 of a-z, 0-9, ".", "_" and "-".';

export function NewDatabaseDialog({
  hasGroups,
  onClose,
}: {
  hasGroups: boolean;
  onClose: () => void;
}): ReactNode {
  const [name, setName] = useState('');
  const [region, setRegion] = useState('');
  const create = useMutation({
    mutationFn: async () => await api.post('/catalog/databases', { name, region }),
    onSuccess: () => {
      toast('Database created');
      onClose();
    },
    onSettled: useCatalogRefresh(),
  });
  return (
    <FormDialog title="New database" action="Create" submit={create} onClose={onClose}>
      <TextField label="Name" hint={nameHint} required value={name} onChange={setName} />
      {hasGroups && <RegionField value={region} onChange={setRegion} />}
    </FormDialog>
  );
}

type DropProps = { database: DatabaseInfo; onClose: () => void };

export function DropDatabaseDialog({ database, onClose }: DropProps): ReactNode {
  const { id, name, tokenCount = 0, issuerCount = 0 } = database;
  const refresh = useCatalogRefresh();
  const drop = async (): Promise<void> => {
    await api.delete('/catalog/databases', { id }).finally(refresh);
    // The menu takes the chosen database from the address.
    if (new URLSearchParams(location.search).get('db') === name)
      navigate(location.pathname, { replace: true });
    toast('Database dropped');
  };
  return (
    <ConfirmDialog
      title={`Drop ${name}?`}
      action="Drop database"
      danger
      typeToConfirm={name}
      onConfirm={drop}
      onClose={onClose}
    >
      <p>
        This permanently deletes all its entries, indexes, queued messages, schedules and signing
        keys, with {plural(tokenCount, 'token')} and {plural(issuerCount, 'issuer')}.
      </p>
    </ConfirmDialog>
  );
}
