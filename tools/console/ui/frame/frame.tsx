/** The navigation, and the page that the address names. */
import { useEffect, useRef } from 'react';
import type { ReactNode } from 'react';
import { Link, Redirect, useLocation, useSearchParams } from 'wouter';
import { api, ApiError, useSession, withQuery } from '../api/index.ts';
import { setSessionKey } from '../api/session-key.ts';
import { Button, EmptyState, Icon, Notice, PageHeader, toast } from '../components/index.ts';
import { AsOf } from '../components/show.tsx';
import { pages } from '../pages.ts';
import type { Page } from '../pages.ts';
import { ErrorBoundary } from './error-boundary.tsx';
import { Logo } from './logo.tsx';
import { ThemeSwitch } from './theme.tsx';

/** `atMs` is the time of the console's last response. */
type Outage = { readonly error: Error; readonly atMs: number };

export function Frame({ outage }: { outage: Outage | undefined }): ReactNode {
  const { capabilities } = useSession();
  const [path] = useLocation();
  const offered = pages.filter(({ needs }) => needs === undefined || capabilities[needs]);
  const page = pages.find((other) => `${path}/`.startsWith(`${other.path}/`));
  const main = useRef<HTMLElement>(null);
  const place = page?.path ?? path;
  const shown = useRef(place);
  // As after loading a page, the keyboard and screen readers continue in the new content.
  useEffect(() => {
    if (place === '/') return;
    if (shown.current !== '/' && shown.current !== place) {
      main.current?.focus({ preventScroll: true });
      scrollTo(0, 0);
    }
    shown.current = place;
  }, [place]);
  return (
    <div className="frame">
      <Sidebar offered={offered} current={page} />
      <main id="content" ref={main} className="stack" tabIndex={-1}>
        {outage && <OutageNotice {...outage} />}
        <ErrorBoundary key={place}>
          {path === '/' && offered[0] ? (
            <Redirect to={offered[0].path + location.search} replace />
          ) : page && offered.includes(page) ? (
            <page.component />
          ) : (
            <MissingPage page={page} />
          )}
        </ErrorBoundary>
      </main>
    </div>
  );
}

function OutageNotice({ error, atMs }: Outage): ReactNode {
  const isSilent = error instanceof ApiError && error.code === 'OVERDUE';
  return (
    <Notice tone="warning" title={isSilent ? 'The console does not respond' : 'Console stopped'}>
      <AsOf atMs={atMs} />{' '}
      {!isSilent && 'Start the console again, and open the link that it prints.'}
    </Notice>
  );
}

function Sidebar({ offered, current }: { offered: Page[]; current: Page | undefined }): ReactNode {
  const { target, version } = useSession();
  const [search] = useSearchParams();
  const places = target.kind === 'cluster' ? target.endpoints : [target.directory];
  return (
    <header className="sidebar">
      <a className="skip-link button" href="#content">
        Skip to content
      </a>
      <div className="brand">
        <Logo size={22} />
        <strong>Kvorum</strong>
        <span className="muted">{version}</span>
      </div>
      <nav aria-label="Pages">
        {offered.map((page) => (
          <Link
            key={page.path}
            // The chosen database stays chosen on other pages.
            href={withQuery(page.path, { db: search.get('db') })}
            aria-current={page === current ? 'page' : undefined}
          >
            <Icon name={page.icon} />
            {page.label}
          </Link>
        ))}
      </nav>
      <div className="target">
        <p className="muted">{target.kind === 'cluster' ? 'Endpoints' : 'Embedded directory'}</p>
        {places.map((place) => (
          <p key={place} className="mono truncate" title={place}>
            {place}
          </p>
        ))}
      </div>
      <div className="preferences">
        <ThemeSwitch />
        <Button
          variant="ghost"
          icon="logout"
          aria-label="Sign out"
          onClick={() => void signOut()}
        />
      </div>
    </header>
  );
}

async function signOut(): Promise<void> {
  // Without its key the session is of no use, even if the server never hears that it has ended.
  await api.delete('/session').catch(() => undefined);
  setSessionKey(null);
  toast('Signed out');
}

function MissingPage({ page }: { page: Page | undefined }): ReactNode {
  const isEmbedded = useSession().target.kind === 'embedded';
  const home = (
    <Link className="button" href="/">
      Go to the start page
    </Link>
  );
  return (
    <>
      <PageHeader title={page?.label ?? 'Not found'} />
      <div className="card">
        {page && !isEmbedded ? (
          <EmptyState icon="lock" title="This page needs an admin token" action={home}>
            The console has the token of one database, which opens only that database.
          </EmptyState>
        ) : page ? (
          <EmptyState icon={page.icon} title="This page needs a cluster" action={home}>
            The console shows an embedded directory, which has data, indexes and queues only.
          </EmptyState>
        ) : (
          <EmptyState icon="search" title="There is no such page" action={home} />
        )}
      </div>
    </>
  );
}
