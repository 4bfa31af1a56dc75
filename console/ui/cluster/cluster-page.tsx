import type { ReactNode } from 'react';
import { PageHeader } from '../components/index.ts';

export function ClusterPage(): ReactNode {
  return <PageHeader title="Cluster" />;
}
