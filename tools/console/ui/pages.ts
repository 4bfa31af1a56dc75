import type { ComponentType } from 'react';
import type { Capabilities } from '../server/session/types.ts';
import { BackupsPage } from './backups/backups-page.tsx';
import { CatalogPage } from './catalog/catalog-page.tsx';
import { ClusterPage } from './cluster/cluster-page.tsx';
import type { IconName } from './components/index.ts';
import { DataPage } from './data/data-page.tsx';
import { IndexesPage } from './indexes/indexes-page.tsx';
import { IssuersPage } from './issuers/issuers-page.tsx';
import { QueuesPage } from './queues/queues-page.tsx';
import { SigningKeysPage } from './signing-keys/signing-keys-page.tsx';

export type Page = {
  readonly path: string;
  readonly label: string;
  readonly icon: IconName;
  readonly component: ComponentType;
  /** Without this capability, the page is not offered. */
  readonly needs?: keyof Capabilities;
};

/** In the order of the navigation. The first that is offered is the start page. */
export const pages: readonly Page[] = [
  { path: '/cluster', label: 'Cluster', icon: 'cluster', component: ClusterPage, needs: 'cluster' },
  { path: '/data', label: 'Data', icon: 'table', component: DataPage },
  { path: '/indexes', label: 'Indexes', icon: 'bolt', component: IndexesPage },
  { path: '/queues', label: 'Queues', icon: 'queue', component: QueuesPage },
  {
    path: '/databases',
    label: 'Databases',
    icon: 'database',
    component: CatalogPage,
    needs: 'catalog',
  },
  {
    path: '/signing-keys',
    label: 'Signing keys',
    icon: 'key',
    component: SigningKeysPage,
    needs: 'users',
  },
  { path: '/issuers', label: 'Issuers', icon: 'user', component: IssuersPage, needs: 'users' },
  { path: '/backups', label: 'Backups', icon: 'backup', component: BackupsPage, needs: 'backups' },
];
