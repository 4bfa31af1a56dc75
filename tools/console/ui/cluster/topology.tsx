/** The nodes, and a link from the leader to each of the others. */
import { useRef } from 'react';
import type { ReactNode } from 'react';
import type { ClusterSnapshot, NodeView } from '../../server/cluster/types.ts';
import { edgeOf, layOut } from './geometry.ts';
import type { Point } from './geometry.ts';
import { BrokenMark, LinkLabel } from './link-marks.tsx';
import { describeNode, lagOf, NodeBox } from './node-box.tsx';
import type { Selection } from './node-box.tsx';
import { useWidth } from './use-width.ts';

/** With more nodes, a label on a link would lie under one of them, so the lag is in the node's caption. */
const labeledNodesMax = 5;

export type TopologyProps = {
  snapshot: ClusterSnapshot;
  /** Whether entries are being replicated, which animates the links. */
  isWriting: boolean;
  selection: Selection | undefined;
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
  const showsLag = placed.length > labeledNodesMax;
  const summary = snapshot.nodes.map((node) => describeNode({ node, snapshot, showsLag }));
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
                isLabeled={!showsLag}
                {...other}
              />
            ))}
        {placed.map((one) => (
          <NodeBox key={one.node.name} {...one} {...{ snapshot, selection, showsLag }} />
        ))}
      </svg>
    </div>
  );
}

type LinkProps = Placed & { from: Point; isLabeled: boolean };

function Replication({ from, node, center, isLabeled }: LinkProps): ReactNode {
  const start = edgeOf(from, center);
  const end = edgeOf(center, from);
  const line = `M${start.x} ${start.y}L${end.x} ${end.y}`;
  const middle = { x: (start.x + end.x) / 2, y: (start.y + end.y) / 2 };
  if (['unreachable', 'waiting', 'cut-off'].includes(node.health)) {
    return (
      <g className="link link-broken">
        <path className="link-line" d={line} />
        <BrokenMark at={middle} />
      </g>
    );
  }
  const degrees = (Math.atan2(end.y - start.y, end.x - start.x) * 180) / Math.PI;
  return (
    <g className={`link tone-${node.health === 'healthy' ? 'accent' : 'warning'}`}>
      <path className="link-line" d={line} />
      <path className="link-entries" d={line} />
      <path d="m-6-4 6 4-6 4" transform={`translate(${end.x} ${end.y}) rotate(${degrees})`} />
      {isLabeled && <LinkLabel at={middle} text={lagOf(node)} />}
    </g>
  );
}
