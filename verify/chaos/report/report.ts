/** Renders the report as one self-contained HTML document that is complete without JavaScript. */
import { createHash } from 'node:crypto';
import { aftermathMs, faultImpacts, readsAndWritesOf } from '../fault-impact.ts';
import type { ChaosRecord, CheckResult } from '../record.ts';
import { earlySuffix, verdictOf } from '../verdict.ts';
import type { Verdict } from '../verdict.ts';
import { callStatsOf } from './call-stats.ts';
import { FaultKinds } from './fault-kinds.ts';
import { longestOutage } from '../outages.ts';
import { script } from './script.ts';
import { style } from './style.ts';
import * as tables from './tables.ts';
import { escapeHtml, formatCount, formatCountOf, formatDuration, formatOutage } from './text.ts';
import { TimeScale } from './time-scale.ts';
import { renderTimeline, type TimelineParts } from './timeline.ts';

/** The result stays below 2 MB even for hours of faults and millions of calls. */
export function renderReport(record: ChaosRecord): string {
  const scale = TimeScale.of(record.durationMs);
  const kinds = new FaultKinds(record.faults);
  const calls = callStatsOf(record.calls, scale);
  const { reads, writes } = readsAndWritesOf(record.calls);
  const impacts = faultImpacts(record.faults, { reads, writes });
  const verdict = verdictOf(record.checks);
  const parts = { record, scale, kinds, calls, reads, writes };
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<title>${escapeHtml(`${verdict.text} · seed ${record.seed}`)}</title>
<style>${style}</style>
</head>
<body>
<main>
${renderHeader(record, verdict)}
${record.checks
  .filter(({ passed }) => !passed)
  .map(renderViolation)
  .join('\n')}
${renderSummary(parts)}
${renderTimeline(parts)}
<section><h2>Checks</h2>${tables.renderChecks(record.checks)}</section>
<section><h2>Faults by kind</h2>
<p class="note">The longest outage (time in which no call succeeded) from the start of a fault until ${formatDuration(aftermathMs)} after its end. It counts for every fault that was active. ≥ means that it continued after that.</p>
${tables.renderFaultKinds(impacts, kinds)}</section>
<section><h2>Calls</h2>
<p class="note">Latencies cover successful calls only.</p>
${tables.renderCalls(calls.groups)}</section>
<section><h2>All faults</h2>${tables.renderFaults(impacts, kinds)}</section>
</main>
<script>${script}</script>
</body>
</html>
`;
}

/** Even unescaped text could not run scripts or load resources. */
const policy = [
  `default-src 'none'`,
  `style-src 'unsafe-inline'`,
  `script-src 'sha256-${createHash('sha256').update(script).digest('base64')}'`,
].join('; ');

function renderHeader(record: ChaosRecord, { passed, text }: Verdict): string {
  const { durationMs, calls, faults, nodes } = record;
  const amount = [
    formatCountOf(calls.length, 'call'),
    `${formatCountOf(faults.length, 'fault')}${earlySuffix(faults)}`,
    formatCountOf(nodes.length, 'node'),
  ];
  const sentence = `${text} in ${formatDuration(durationMs)} of chaos: ${amount.join(', ')}`;
  const began = record.beganAt.replace('T', ' ').replace(/(?:\.\d+)?Z$/, ' UTC');
  return `<header class="${passed ? 'good' : 'bad'}">
<h1><span class="sign" aria-hidden="true">${passed ? '✓' : '✗'}</span> ${sentence}</h1>
<p>Seed <b>${record.seed}</b> · Kvorum <b>${escapeHtml(record.version)}</b> · started ${escapeHtml(began)}</p>
<p class="command"><span>Run it again:</span> <code>${escapeHtml(record.command)}</code> <button type="button" class="scripted" data-copy hidden>Copy</button></p>
</header>`;
}

function renderViolation({ name, text, drawing }: CheckResult): string {
  const picture = drawing === undefined ? '' : `\n<pre tabindex="0">${escapeHtml(drawing)}</pre>`;
  return `<section class="violation"><h2><span aria-hidden="true">✗</span> Failed: ${escapeHtml(name)}</h2>
<p>${escapeHtml(text)}</p>${picture}</section>`;
}

function renderSummary({ record, calls, reads, writes }: TimelineParts): string {
  const wholeRun = { from: 0, to: Infinity };
  const count = (outcome: 'failed' | 'unknown'): string =>
    formatCount(calls.groups.reduce((sum, group) => sum + group[outcome], 0));
  const stats = [
    ['Longest write outage', formatOutage(longestOutage(writes, wholeRun))],
    ['Longest read outage', formatOutage(longestOutage(reads, wholeRun))],
    ['Failed calls', count('failed')],
    ['Unknown outcomes', count('unknown')],
    ['Leaders elected', formatCount(record.leaders.length)],
  ];
  const items = stats.map(([name, value]) => `<div><dt>${name}</dt><dd>${value}</dd></div>`);
  return `<dl class="stats">${items.join('')}</dl>`;
}
