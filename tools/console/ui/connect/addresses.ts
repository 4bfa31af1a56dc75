import type { Addresses } from '../../server/connect/types.ts';
import { api, useReading } from '../api/index.ts';
import type { Reading } from '../api/index.ts';

const refreshMs = 30_000;
const retryMs = 3000;

/** Without a name, the database of the token. */
export type Destination = { readonly name: string | undefined; readonly group?: string };

export function useAddresses(): Reading<Addresses> {
  return useReading({
    queryKey: ['addresses'],
    queryFn: async ({ signal }) => await api.get<Addresses>('/connect', signal),
    refetchInterval: ({ state }) => (state.error === null ? refreshMs : retryMs),
  });
}

/** Clients remove "." and ".." from a path. The root URL opens such a database with its own token. */
export function isNamedInUrl({ name }: Destination): boolean {
  return name !== undefined && name !== '.' && name !== '..';
}

export function urlsOf(database: Destination, { origins, groups }: Addresses): readonly string[] {
  const own = groups.find(({ name }) => name === database.group)?.origins ?? [];
  const path = isNamedInUrl(database) ? `/${database.name}` : '';
  return (own.length > 0 ? own : origins).map((origin) => origin + path);
}
