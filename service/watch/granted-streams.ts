/** How handlers open watches, live lists and change streams: with the call's grant, which is checked here (U-3). */
import type { Grant } from '../ports/access.ts';
import type { ChangesParams, ChangesPort, ChangesReader } from '../ports/changes.ts';
import type { ListQuery, ListsPort, ListUpdate } from '../ports/lists.ts';
import type { Receiver, Source, WatchedState, WatchParams, WatchPort } from '../ports/watch.ts';

export type GrantedWatches = (
  grant: Grant,
  params: Pick<WatchParams, 'keys' | 'gapMs'>,
  receiver: Receiver<WatchedState>,
) => Source;

export type GrantedLists = (
  grant: Grant,
  query: Omit<ListQuery, 'database'>,
  receiver: Receiver<ListUpdate>,
) => Source;

export type GrantedChanges = (
  grant: Grant,
  range: Pick<ChangesParams['range'], 'start' | 'end'>,
  params: Omit<ChangesParams, 'range' | 'user' | 'checkAccess'>,
) => ChangesReader;

/** Prefixes are checked again in the turn that reads each state, because the indexes may change (Y-10). */
export function grantedWatches(watches: WatchPort): GrantedWatches {
  return ({ database, prefixes, user, recheck }, asked, receiver) => {
    const params = { database, user, checkAccess: recheck, ...asked };
    if (prefixes === undefined) return watches.watch(params, receiver);
    const passes = (): boolean => {
      try {
        prefixes.requireKeys(params.keys);
        return true;
      } catch (error) {
        source.close();
        receiver.onEnd(error);
        return false;
      }
    };
    prefixes.requireKeys(params.keys);
    const source = watches.watch(params, {
      onNext(state) {
        if (passes()) receiver.onNext(state);
      },
      onEnd(error) {
        // The error may describe an index that the caller may not read.
        if (passes()) receiver.onEnd(error);
      },
    });
    return source;
  };
}

export function grantedLists(lists: ListsPort): GrantedLists {
  return ({ database, prefixes, user, recheck }, asked, receiver) => {
    const query = { ...asked, database };
    const checkRange = (): void => prefixes?.requireList(query);
    return lists.watch({ query, user, checkAccess: recheck, checkRange }, receiver);
  };
}

export function grantedChanges(changes: ChangesPort): GrantedChanges {
  return ({ database, prefixes, user, recheck }, { start, end }, params) => {
    const range = { database, start, end };
    prefixes?.requireStored(range);
    return changes.read({ range, user, checkAccess: recheck, ...params });
  };
}
