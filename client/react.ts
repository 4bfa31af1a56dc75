'use client';
/** `kvorum/react`: hooks that follow an entry, a live list or the connection, with a `Kv` of either client. */
import React from 'react';
import type { KvConnectionState } from './core/connection.ts';
import type { Kv } from './kv.ts';
import { entryStore, idOf, listStore, type Store } from './react/stores.ts';
import type { LiveEntry, LiveList, LiveListOptions } from './react/types.ts';
import type { KvKey, KvListSelector } from './types.ts';

export type * from './react/types.ts';

const { useCallback, useEffect, useMemo, useReducer } = React;
/** Older versions lack some hooks, and a named import would fail there. */
const newer: Partial<typeof React> = React;
if (newer.useMemo === undefined)
  throw new Error(`Kvorum's hooks need React 16.8 or later; upgrade React from ${React.version}`);
const useSyncExternalStore = newer.useSyncExternalStore ?? useSubscription;

/** Follows one key. While `kv` or `key` is null or undefined, the hook stays loading. */
export function useEntry<T = unknown>(
  kv: Pick<Kv, 'watch'> | null | undefined,
  key: KvKey | null | undefined,
): LiveEntry<T> {
  // The key is usually a new array in each render.
  return useStore(useMemo(() => entryStore<T>(kv, key), [kv, idOf(key)]));
}

/** Follows the first entries of a prefix, a range or an index. While `kv` or `selector` is null or undefined, the hook stays loading. */
export function useLiveList<T = unknown>(
  kv: Pick<Kv, 'watchList'> | null | undefined,
  selector: KvListSelector | null | undefined,
  options: LiveListOptions = {},
): LiveList<T> {
  return useStore(
    useMemo(() => listStore<T>(kv, selector, options), [kv, idOf([selector, options])]),
  );
}

/** Returns the state of the client's connection. On a server, and without `kv`, it is `connecting`. */
export function useConnection(kv: Pick<Kv, 'connection'> | null | undefined): KvConnectionState {
  const connection = kv?.connection;
  return useSyncExternalStore(
    useCallback(
      (onChange: () => void) => connection?.subscribe(onChange) ?? (() => undefined),
      [connection],
    ),
    () => connection?.state ?? 'connecting',
    () => 'connecting',
  );
}

function useStore<State>({ subscribe, current, first }: Store<State>): State {
  return useSyncExternalStore(subscribe, current, () => first);
}

function useSubscription<State>(
  subscribe: (onChange: () => void) => () => void,
  current: () => State,
  first = current,
): State {
  const [renderCount, render] = useReducer((count: number) => count + 1, 0);
  useEffect(() => {
    const unsubscribe = subscribe(() => render());
    render();
    return unsubscribe;
  }, [subscribe]);
  // The first render must match the server's.
  return renderCount === 0 ? first() : current();
}
