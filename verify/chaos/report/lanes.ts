/** The upper part of the timeline: leaders, faults per node, and outages. */
import type { ChaosRecord, FaultSpan } from '../record.ts';
import type { FaultKinds } from './fault-kinds.ts';
import type { Interval, Successes } from '../outages.ts';
import { findOutages } from '../outages.ts';
import { escapeHtml, formatCountOf, formatDuration, formatMoment } from './text.ts';
import type { TimeScale } from './time-scale.ts';

/** Shorter outages are not drawn. */
export const outageMsMin = 500;
/** The minimum width of a bar, as a fraction of the run. */
const barPartMin = 0.003;

type Leadership = Interval & { readonly node: string; readonly term: number };

export function renderLanes(record: ChaosRecord, scale: TimeScale, kinds: FaultKinds): string {
  const leaders = record.leaders.toSorted((a, b) => a.at - b.at);
  const groups = [...new Set(record.leaders.map(({ group }) => group))];
  const byGroup = groups.map((group) =>
    leaders
      .filter((leader) => leader.group === group)
      .map(({ at, node, term }, index, own): Leadership => {
        return { from: at, to: own[index + 1]?.at ?? record.durationMs, node, term };
      }),
  );
  const leaderships = byGroup.flat();
  const lanes = nodesOf(record).map((node) => {
    const faults = record.faults.filter(({ nodes }) => nodes.includes(node));
    const led = leaderships.filter((leadership) => leadership.node === node);
    return renderNode({ node, faults, led }, scale, kinds);
  });
  const elsewhere = record.faults.filter(({ nodes }) => nodes.length === 0);
  const rest = { node: 'others', faults: elsewhere, led: [] };
  return [
    ...(groups.length > 1 ? byGroup : [leaderships]).map((own, at) =>
      renderLeaders(groups[at] ?? 'leader', own, scale),
    ),
    ...lanes,
    elsewhere.length === 0 ? '' : renderNode(rest, scale, kinds),
  ].join('');
}

/** Returns all node names, including nodes that joined during the run. */
export function nodesOf(record: ChaosRecord): readonly string[] {
  return [
    ...new Set([
      ...record.nodes,
      ...record.faults.flatMap(({ nodes }) => nodes),
      ...record.leaders.map(({ node }) => node),
      ...record.health.map(({ node }) => node),
    ]),
  ];
}

function renderLeaders(name: string, leaderships: readonly Leadership[], scale: TimeScale): string {
  const bars = leaderships.map(({ from, to, node, term }) => {
    const text = escapeHtml(`${node} · ${term}`);
    const title = `${formatMoment(from, true)}  ${escapeHtml(node)} is leader in term ${term}`;
    return `<span class="bar leader" style="${scale.place(from, to)}" title="${title}"><b>${text}</b></span>`;
  });
  const summary = formatCountOf(leaderships.length, 'term');
  return renderLane(name, `Leader and term: ${summary}`, bars.join(''));
}

type NodeLane = {
  readonly node: string;
  readonly faults: readonly FaultSpan[];
  readonly led: readonly Leadership[];
};

function renderNode({ node, faults, led }: NodeLane, scale: TimeScale, kinds: FaultKinds): string {
  const bands = led.map(({ from, to }) => `<i class="led" style="${scale.place(from, to)}"></i>`);
  const rows = rowsOf(faults, scale.durationMs * barPartMin);
  const bars = faults.map((fault, at) => {
    const { from, to, kind, text } = fault;
    const title = `${formatMoment(from, true)}  ${kind}: ${text} (${formatDuration(to - from)})`;
    const style = `${scale.place(from, to)};--row:${rows[at]}`;
    return `<span class="bar ${kinds.classOf(kind)}" style="${style}" title="${escapeHtml(title)}"><b>${escapeHtml(kind)}</b></span>`;
  });
  const summary = `${node}: ${formatCountOf(faults.length, 'fault')}`;
  return renderLane(node, summary, [...bands, ...bars].join(''), Math.max(0, ...rows) + 1);
}

/** Assigns each bar a row so that none overlap, using as few rows as possible. */
export function rowsOf(spans: readonly Interval[], lengthMin: number): readonly number[] {
  const ends: number[] = [];
  const rows = spans.map(() => 0);
  const inOrder = [...spans.entries()].toSorted(([, a], [, b]) => a.from - b.from);
  for (const [at, { from, to }] of inOrder) {
    const free = ends.findIndex((end) => end <= from);
    const row = free === -1 ? ends.length : free;
    ends[row] = Math.max(to, from + lengthMin);
    rows[at] = row;
  }
  return rows;
}

export function renderOutages(
  name: string,
  successes: Successes | undefined,
  scale: TimeScale,
): string {
  const outages = findOutages(successes, outageMsMin);
  const bars = outages.map(({ from, to }) => {
    const length = formatDuration(to - from);
    const title = `${formatMoment(from, true)}  ${name} for ${length}`;
    return `<span class="bar outage" style="${scale.place(from, to)}" title="${title}"><b>${length}</b></span>`;
  });
  return renderLane(name, `${name}: ${formatCountOf(outages.length, 'outage')}`, bars.join(''));
}

function renderLane(name: string, summary: string, bars: string, rows = 1): string {
  const area = `<div class="area" role="img" aria-label="${escapeHtml(summary)}">${bars}</div>`;
  const label = `<div class="name" title="${escapeHtml(name)}">${escapeHtml(name)}</div>`;
  return `<div class="lane" style="--rows:${rows}">${label}${area}</div>\n`;
}
