import './cluster.css';
import './regions.css';
import { useState } from 'react';
import type { ReactNode } from 'react';
import { navigate, useSearch } from 'wouter/use-browser-location';
import type { ClusterHealth, ClusterSnapshot, Sample } from '../../server/cluster/types.ts';
import { useEventStream, withQuery } from '../api/index.ts';
import type { Reading } from '../api/index.ts';
import {
  Badge,
  Button,
  Card,
  EmptyState,
  ErrorState,
  formatClock,
  Loading,
  PageHeader,
  plural,
  sentence,
  Show,
} from '../components/index.ts';
import type { Tone } from '../components/index.ts';
import { Charts } from './charts.tsx';
import { ClusterControls, NodeControls, RegionControls } from './controls.tsx';
import { Events } from './events.tsx';
import { Findings, FindingsLink } from './findings.tsx';
import { NodeTable } from './node-table.tsx';
import { RegionMap } from './region-map.tsx';
import { Topology } from './topology.tsx';

const healths: Readonly<Record<ClusterHealth, { label: string; tone: Tone }>> = {
  connecting: { label: 'Connecting', tone: 'neutral' },
  healthy: { label: 'Healthy', tone: 'ok' },
  degraded: { label: 'Degraded', tone: 'warning' },
  unavailable: { label: 'Unavailable', tone: 'danger' },
  unreachable: { label: 'Unreachable', tone: 'danger' },
  refused: { label: 'Not permitted', tone: 'neutral' },
};

const regionsBesideEventsMax = 3;

export function ClusterPage(): ReactNode {
  const search = new URLSearchParams(useSearch());
  const group = search.get('group') ?? undefined;
  const setGroup = (name: string): void =>
    navigate(withQuery('/cluster', { db: search.get('db'), group: name }));
  const { snapshot, samples, error } = useCluster(group);
  const groups = !error && snapshot?.groups && (
    <GroupChoice groups={snapshot.groups} onChoose={setGroup} />
  );
  if (
    snapshot === undefined ||
    snapshot.nodes.length === 0 ||
    snapshot.health === 'refused' ||
    snapshot.health === 'connecting'
  ) {
    return (
      <>
        <PageHeader title="Cluster" />
        {groups}
        <div className="card">
          {error ? <ErrorState error={error} /> : <NoNodes snapshot={snapshot} />}
        </div>
      </>
    );
  }
  const { controls, leader, findings } = snapshot;
  const shown = snapshot.groups?.find(({ isShown }) => isShown)?.name;
  // The stream reconnects by itself.
  const shared = {
    data: snapshot,
    atMs: snapshot.atMs,
    isPrevious: false,
    refresh: () => undefined,
  };
  const reading: Reading<ClusterSnapshot> = error
    ? { ...shared, state: 'old', error }
    : { ...shared, state: 'current' };
  const regionCount = snapshot.geography?.regions.length ?? 0;
  const { label, tone } = error
    ? ({ label: 'Not live', tone: 'neutral' } as const)
    : healths[snapshot.health];
  const badge = (
    <output aria-label="Health of the cluster" className="row">
      <Badge tone={tone} dot>
        {label}
      </Badge>
    </output>
  );
  const description = error ? (
    `As of ${formatClock(snapshot.atMs)}.`
  ) : (
    <>
      {summarize(snapshot)} <FindingsLink findings={findings} />
    </>
  );
  return (
    <>
      <PageHeader
        title={shown ? `Group ${shown}` : 'Cluster'}
        badge={badge}
        description={description}
      >
        {controls && !error && <ClusterControls controls={controls} leader={leader} />}
      </PageHeader>
      {groups}
      <Show reading={reading}>
        {() => (
          <div className={error ? 'stack is-stale' : 'stack'}>
            <div className={regionCount > regionsBesideEventsMax ? 'overview is-wide' : 'overview'}>
              <Replication
                key={shown}
                snapshot={error ? { ...snapshot, controls: null } : snapshot}
                latest={error ? undefined : samples.at(-1)}
              />
              <Events events={snapshot.events} />
            </div>
            <Charts samples={samples} />
            <NodeTable snapshot={snapshot} />
            <Findings findings={error && findings?.length === 0 ? null : findings} />
          </div>
        )}
      </Show>
    </>
  );
}

function GroupChoice({
  groups,
  onChoose,
}: {
  groups: NonNullable<ClusterSnapshot['groups']>;
  onChoose: (group: string) => void;
}): ReactNode {
  return (
    <nav className="row" aria-label="Groups">
      {groups.map(({ name, health, isShown }) => (
        <Button
          key={name}
          aria-current={isShown}
          {...(!isShown && { variant: 'ghost' })}
          onClick={() => onChoose(name)}
        >
          {name} <Badge tone={healths[health].tone}>{healths[health].label}</Badge>
        </Button>
      ))}
    </nav>
  );
}

/** Takes one line in every state, so that the page does not jump during a failover. */
function summarize({
  health,
  leader,
  nodes,
  problem,
  toleratedFailures,
  groups,
}: ClusterSnapshot): string {
  const whole = groups ? 'group' : 'cluster';
  if (health === 'unreachable') return 'No node responds. These are the last known members.';
  if (problem !== null || leader === null) return sentence(problem ?? 'there is no leader');
  const margin =
    toleratedFailures > 0
      ? `The ${whole} tolerates ${plural(toleratedFailures, 'failure')}.`
      : `The next failure would stop the ${whole}.`;
  const healthy = nodes.filter((node) => node.health === 'healthy').length;
  return `${healthy} of ${plural(nodes.length, 'node')} healthy, led by ${leader}. ${margin}`;
}

function Replication({
  snapshot,
  latest,
}: {
  snapshot: ClusterSnapshot;
  latest: Sample | undefined;
}): ReactNode {
  const { controls, leader, geography } = snapshot;
  const [chosen, choose] = useState<string>();
  const selection = { name: chosen ?? leader ?? controls?.nodes[0]?.name ?? '', choose };
  const drawing = {
    snapshot,
    isWriting: (latest?.writesPerSecond ?? 0) > 0,
    selection: controls ? selection : undefined,
  };
  return (
    <Card
      title="Replication"
      className="replication"
      actions={controls && <NodeControls controls={controls} {...selection} />}
      flush
    >
      {geography && geography.regions.length > 1 ? (
        <RegionMap geography={geography} {...drawing} />
      ) : (
        <Topology {...drawing} />
      )}
      {geography && (
        <div className="region-footer">
          <p className="muted">{geography.survival.map(sentence).join(' ')}</p>
          {controls?.isolatedRegions && (
            <RegionControls regions={geography.regions} isolated={controls.isolatedRegions} />
          )}
        </div>
      )}
    </Card>
  );
}

function NoNodes({ snapshot }: { snapshot: ClusterSnapshot | undefined }): ReactNode {
  if (snapshot === undefined || snapshot.health === 'connecting') {
    return <Loading label="Connecting to the cluster" />;
  }
  const problem = snapshot.problem !== null && <p>{sentence(snapshot.problem)}</p>;
  if (snapshot.health === 'unavailable') {
    return (
      <EmptyState icon="cluster" tone="warning" title="The nodes are starting">
        {problem}
      </EmptyState>
    );
  }
  return (
    <div role="alert">
      {snapshot.health === 'refused' ? (
        <EmptyState icon="lock" title="Not permitted with this token">
          {problem}
          <p>Only an admin token may see the status of the nodes.</p>
        </EmptyState>
      ) : (
        <EmptyState
          icon="unlink"
          tone="danger"
          title={snapshot.groups ? 'Group unreachable' : 'Cluster unreachable'}
        >
          {problem}
          <p>The console keeps trying, and shows the cluster as soon as a node responds.</p>
        </EmptyState>
      )}
    </div>
  );
}

/** Five minutes. */
const samplesMax = 300;
/** The server sends two snapshots a second. */
const silentMs = 8000;

type LiveCluster = {
  snapshot: ClusterSnapshot | undefined;
  /** Oldest first. */
  samples: readonly Sample[];
  /** Why the snapshot is missing or no longer updated. */
  error: Error | undefined;
};

function useCluster(group: string | undefined): LiveCluster {
  const [snapshot, setSnapshot] = useState<ClusterSnapshot>();
  const [samples, setSamples] = useState<readonly Sample[]>([]);
  const path = withQuery('/cluster/live', { group });
  const { error } = useEventStream<ClusterSnapshot | Sample | Sample[]>(
    path,
    (data) => {
      if (Array.isArray(data)) setSamples(data.slice(-samplesMax));
      else if ('health' in data) setSnapshot(data);
      else setSamples((earlier) => [...earlier, data].slice(-samplesMax));
    },
    silentMs,
  );
  return { snapshot, samples, error };
}
