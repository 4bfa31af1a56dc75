/** The regions with their nodes, and the round trip between each two. */
import { useRef } from 'react';
import type { ReactNode } from 'react';
import type {
  ClusterSnapshot,
  GeographyView,
  NodeView,
  RegionView,
} from '../../server/cluster/types.ts';
import { formatDuration } from '../components/index.ts';
import { BrokenMark, LinkLabel } from './link-marks.tsx';
import { describeNode, NodeBox, shorten } from './node-box.tsx';
import { layOutRegions, regionPadding, slotIn } from './region-geometry.ts';
import type { Box } from './region-geometry.ts';
import type { TopologyProps } from './topology.tsx';
import { useWidth } from './use-width.ts';

/** A region may have dozens of replicas, which the table of nodes lists. */
const slotsMax = 5;
const nameCharactersMax = 13;

type Region = RegionView & { nodes: NodeView[]; isCutOff: boolean; isLeading: boolean };

export function RegionMap(props: TopologyProps & { geography: GeographyView }): ReactNode {
  const { snapshot, geography, isWriting, selection } = props;
  const ref = useRef<HTMLDivElement>(null);
  const regions = geography.regions.map((region) => populate(region, snapshot));
  const slots = regions.map(({ nodes }) => Math.min(nodes.length, slotsMax));
  const { width, height, boxes, links: shapes } = layOutRegions(slots, useWidth(ref));
  const links = shapes.flatMap((shape) => {
    const [a, b] = [regions[shape.from], regions[shape.to]];
    return a && b ? [{ ...shape, ...linkBetween(a, b, geography) }] : [];
  });
  const summary = [
    ...regions.map(({ name, nodes }) => {
      const described = nodes.map((node) => describeNode({ node, snapshot, showsLag: true }));
      return `Region ${name}: ${described.join('; ')}`;
    }),
    ...links.map(({ name, label, isBroken }) => `${name}: ${isBroken ? 'cut off' : label}`),
  ];
  return (
    <div ref={ref} className={isWriting ? 'topology is-writing' : 'topology'}>
      <svg
        width={width}
        viewBox={`0 0 ${width} ${height}`}
        role="img"
        aria-label={summary.join('. ')}
      >
        {links.map(({ name, path, middle, label, isBroken, isFromLeader, isReversed }) => (
          <g
            key={name}
            className={`link ${isBroken ? 'link-broken' : isFromLeader ? 'tone-accent' : 'link-idle'}`}
          >
            <path className="link-line" d={path} />
            {isFromLeader && !isBroken && (
              <path className={`link-entries${isReversed ? ' is-reversed' : ''}`} d={path} />
            )}
            {isBroken ? <BrokenMark at={middle} /> : <LinkLabel at={middle} text={label} />}
          </g>
        ))}
        {regions.map((region, at) => {
          const box = boxes[at];
          return box && <RegionBox key={region.name} {...{ region, box, snapshot, selection }} />;
        })}
      </svg>
    </div>
  );
}

function populate(region: RegionView, { nodes, leader, controls }: ClusterSnapshot): Region {
  const own = nodes
    .filter((node) => node.region === region.name)
    .toSorted((a, b) => Number(b.isVoter) - Number(a.isVoter));
  const isSilent = own.every(({ health }) =>
    ['unreachable', 'waiting', 'cut-off'].includes(health),
  );
  return {
    ...region,
    nodes: own,
    // Without a leader every node counts as cut off, which says nothing about the links.
    isCutOff:
      controls?.isolatedRegions?.includes(region.name) === true || (leader !== null && isSilent),
    isLeading: own.some(({ name }) => name === leader),
  };
}

type Link = {
  name: string;
  label: string;
  isBroken: boolean;
  isFromLeader: boolean;
  /** Entries flow from the second region to the first. */
  isReversed: boolean;
};

function linkBetween(a: Region, b: Region, { roundTrips }: GeographyView): Link {
  const ms = roundTrips.find(({ from, to }) => from === a.name && to === b.name)?.ms;
  return {
    name: `${a.name} to ${b.name}`,
    label: ms === undefined ? '? ms' : formatDuration(Number(ms.toFixed(ms < 10 ? 1 : 0))),
    isBroken: a.isCutOff || b.isCutOff,
    isFromLeader: a.isLeading || b.isLeading,
    isReversed: b.isLeading,
  };
}

type RegionBoxProps = Omit<TopologyProps, 'isWriting'> & { region: Region; box: Box };

function RegionBox({ region, box, snapshot, selection }: RegionBoxProps): ReactNode {
  const { name, nodes, isCutOff, leaderPreference } = region;
  const shown = nodes.length > slotsMax ? nodes.slice(0, slotsMax - 1) : nodes;
  const inset = regionPadding + 2;
  const note = isCutOff ? 'cut off' : leaderPreference === 1 ? 'preferred' : '';
  return (
    <g className={isCutOff ? 'region region-cut-off' : 'region'}>
      <rect className="region-box" {...box} rx="14">
        <title>{name}</title>
      </rect>
      <text className="region-name" x={box.x + inset} y={box.y + 22}>
        {shorten(name, nameCharactersMax + (note === '' ? 7 : 0))}
      </text>
      <text className="region-note" x={box.x + box.width - inset} y={box.y + 22}>
        {note}
      </text>
      {shown.map((node, slot) => (
        <NodeBox
          key={node.name}
          center={slotIn(box, slot)}
          showsLag
          {...{ node, snapshot, selection }}
        />
      ))}
      {shown.length < nodes.length && (
        <text className="region-more" {...slotIn(box, shown.length)}>
          and {nodes.length - shown.length} more
        </text>
      )}
    </g>
  );
}
