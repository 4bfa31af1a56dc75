/** The nodes, and a link from the leader to each of the others. */
import { useRef } from 'react';
import type { ReactNode } from 'react';
import type { ClusterSnapshot, NodeView } from '../../server/cluster/types.ts';
import { formatCompact } from '../components/index.ts';
import { edgeOf, layOut, nodeHeight, nodeWidth } from './geometry.ts';
import type { Point } from './geometry.ts';
import { roleOf, statusOf } from './node-status.ts';
import { useWidth } from './use-width.ts';

const nameCharactersMax = 15;
/** With more nodes, a label on a link would lie under one of them, so the lag is in the node's caption. */
const labeledNodesMax = 5;

type TopologyProps = {
  snapshot: ClusterSnapshot;
  /** Whether entries are being replicated, which animates the links. */
  isWriting: boolean;
  /** The node that the controls act on. Clicking a node is a shortcut for their menu. */
  selection: { name: string; choose: (name: string) => void } | undefined;
};

type Placed = { node: NodeView; center: Point };

export function Topology({ snapshot, isWriting, selection }: TopologyProps): ReactNode {
  const ref = useRef<HTMLDivElement>(null);
  const { width, height, centers } = layOut(snapshot.nodes.length, useWidth(ref));
  const placed = snapshot.nodes.map((node, index) => ({
    node,
    center: centers[index] ?? { x: 0, y: 0 },
  }));
  const leader = placed.find(({ node }) => node.name === snapshot.leader);
  const summary = snapshot.nodes.map((node) => `${node.name}: ${captionOf(node, snapshot)}`);
  return (
    <div ref={ref} className={isWriting ? 'topology is-writing' : 'topology'}>
      <svg
        width={width}
        viewBox={`0 0 ${width} ${height}`}
        role="img"
        aria-label={summary.join('; ')}
      >
        {leader &&
          placed
            .filter((other) => other !== leader)
            .map((other) => (
              <Replication
                key={other.node.name}
                from={leader.center}
                isLabeled={placed.length <= labeledNodesMax}
                {...other}
              />
            ))}
        {placed.map((one) => (
          <NodeBox key={one.node.name} {...one} snapshot={snapshot} selection={selection} />
        ))}
      </svg>
    </div>
  );
}

function captionOf(node: NodeView, snapshot: ClusterSnapshot): string {
  const { label, tone } = statusOf(node, snapshot);
  if (tone !== 'ok') return node.health === 'impaired' ? `${roleOf(node)}, impaired` : label;
  if (node.role === 'leader') return `Leader, term ${node.stats?.term ?? 0}`;
  const role = roleOf(node) ?? label;
  return snapshot.nodes.length > labeledNodesMax ? `${role}, ${lagOf(node)}` : role;
}

function lagOf({ lagEntries }: NodeView): string {
  return `lag ${lagEntries === null ? '?' : formatCompact(lagEntries)}`;
}

type LinkProps = Placed & { from: Point; isLabeled: boolean };

function Replication({ from, node, center, isLabeled }: LinkProps): ReactNode {
  const start = edgeOf(from, center);
  const end = edgeOf(center, from);
  const line = `M${start.x} ${start.y}L${end.x} ${end.y}`;
  const middle = `translate(${(start.x + end.x) / 2} ${(start.y + end.y) / 2})`;
  if (node.health === 'unreachable' || node.health === 'cut-off') {
    return (
      <g className="link link-broken">
        <path className="link-line" d={line} />
        <g transform={middle}>
          <circle r="9" />
          <path d="m-3-3 6 6m0-6-6 6" />
        </g>
      </g>
    );
  }
  const degrees = (Math.atan2(end.y - start.y, end.x - start.x) * 180) / Math.PI;
  const label = lagOf(node);
  const labelWidth = 6 * label.length + 12;
  return (
    <g className={`link tone-${node.health === 'healthy' ? 'accent' : 'warning'}`}>
      <path className="link-line" d={line} />
      <path className="link-entries" d={line} />
      <path d="m-6-4 6 4-6 4" transform={`translate(${end.x} ${end.y}) rotate(${degrees})`} />
      {isLabeled && (
        <g transform={middle}>
          <rect x={-labelWidth / 2} y="-9" width={labelWidth} height="18" rx="9" />
          <text y="3.5">{label}</text>
        </g>
      )}
    </g>
  );
}

function NodeBox({
  node,
  center,
  snapshot,
  selection,
}: Placed & Omit<TopologyProps, 'isWriting'>): ReactNode {
  const { name } = node;
  const { tone } = statusOf(node, snapshot);
  const classes = [
    `node tone-${tone}`,
    tone === 'ok' ? name === snapshot.leader && 'node-leader' : 'node-faulty',
    selection && 'node-selectable',
  ];
  return (
    <g
      className={classes.filter(Boolean).join(' ')}
      transform={`translate(${center.x - nodeWidth / 2} ${center.y - nodeHeight / 2})`}
      onClick={() => selection?.choose(name)}
    >
      <title>{[name, node.address, node.problem].filter(Boolean).join('\n')}</title>
      {selection?.name === name && (
        <rect
          className="node-ring"
          x="-4"
          y="-4"
          width={nodeWidth + 8}
          height={nodeHeight + 8}
          rx="13"
        />
      )}
      <rect className="node-box" width={nodeWidth} height={nodeHeight} rx="9" />
      <circle cx="18" cy="19" r="4" />
      <text className="node-name" x="30" y="23.5">
        {/* Generated names differ at their end. */}
        {name.length > nameCharactersMax ? `…${name.slice(1 - nameCharactersMax)}` : name}
      </text>
      <text className="node-caption" x="30" y="40">
        {captionOf(node, snapshot)}
      </text>
    </g>
  );
}
