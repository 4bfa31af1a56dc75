import { createContext, use } from 'react';
import type { SessionInfo } from '../../server/session/types.ts';

export const SessionContext = createContext<SessionInfo | undefined>(undefined);

/** What the console is connected to, and what that offers. */
export function useSession(): SessionInfo {
  const session = use(SessionContext);
  if (session === undefined) throw new Error('pages are rendered only within a session');
  return session;
}

/** Names the database that a request with this `db` reaches. */
export function useDatabaseLabel(db: string | undefined): string {
  const { database, target, capabilities } = useSession();
  const isTokensOwn = target.kind === 'cluster' && !capabilities.catalog;
  return db ?? database ?? (isTokensOwn ? 'that of the console’s token' : 'default');
}
