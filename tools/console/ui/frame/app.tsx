/** Decides between the login and the pages. */
import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { useEffect, useState, useSyncExternalStore } from 'react';
import type { ReactNode } from 'react';
import type { SessionInfo } from '../../server/session/types.ts';
import { api, hasData, useReading } from '../api/index.ts';
import { ConsoleErrorContext } from '../api/reading.ts';
import { onSessionKeyChange, sessionKey } from '../api/session-key.ts';
import { SessionContext } from '../api/session.ts';
import { DialogHost } from '../components/dialog-host.tsx';
import { Loading, Show, Toasts } from '../components/index.ts';
import { ErrorBoundary } from './error-boundary.tsx';
import { Frame } from './frame.tsx';
import { Login, useLogin } from './login.tsx';

/** How soon a page notices that the console has stopped or is back. */
const heartbeatMs = 2000;
/** A heartbeat may wait for one of the browser's six connections, which slow requests hold. */
const heartbeatPatienceMs = 6000;

export function App(): ReactNode {
  const key = useSyncExternalStore(onSessionKeyChange, sessionKey);
  const login = useLogin();
  return (
    <ErrorBoundary>
      {login.isFollowingLink ? (
        <main className="centered">
          <Loading label="Signing in" />
        </main>
      ) : key === null ? (
        <Login {...login} />
      ) : (
        // Nothing that one session loaded is shown in the next.
        <Session key={key} />
      )}
      <Toasts />
    </ErrorBoundary>
  );
}

function Session(): ReactNode {
  const [client] = useState(createQueryClient);
  return (
    <QueryClientProvider client={client}>
      <SignedIn client={client} />
    </QueryClientProvider>
  );
}

/** The server retries what is safe to retry. `always`, because loopback works when the browser says it is offline. */
function createQueryClient(): QueryClient {
  const options = { retry: false, networkMode: 'always' } as const;
  return new QueryClient({ defaultOptions: { queries: options, mutations: options } });
}

function SignedIn({ client }: { client: QueryClient }): ReactNode {
  const session = useReading({
    queryKey: ['session'],
    queryFn: async () => await api.get<SessionInfo>('/session'),
    refetchInterval: heartbeatMs,
    patienceMs: heartbeatPatienceMs,
  });
  const isStopped = session.state === 'old';
  // Loads again what failed while the console did not respond.
  useEffect(() => {
    if (isStopped) return;
    void client.refetchQueries({ type: 'active', predicate: ({ state }) => state.error !== null });
  }, [client, isStopped]);
  if (!hasData(session)) {
    return (
      <main className="centered">
        <Show reading={session}>{() => null}</Show>
      </main>
    );
  }
  return (
    <SessionContext value={session.data}>
      <ConsoleErrorContext value={isStopped ? session.error : undefined}>
        <DialogHost>
          <Frame outage={isStopped ? session : undefined} />
        </DialogHost>
      </ConsoleErrorContext>
    </SessionContext>
  );
}
