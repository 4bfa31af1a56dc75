import { expect, test } from 'vitest';
import type { ChaosRecord, CheckResult } from '../../../../verify/chaos/record.ts';
import { renderReport } from '../../../../verify/chaos/report/report.ts';
import { formatCountOf } from '../../../../verify/chaos/report/text.ts';
import { sampleRecord } from '../../../support/chaos-sample.ts';

const passed: CheckResult = { name: 'queues', passed: true, text: '4871 messages, none lost' };
const violation: CheckResult = {
  name: 'linearizable',
  passed: false,
  text: 'a read returned a stale value',
  drawing: 'client 1  |1------|\nclient 2        |2------|\n',
};
const run = { seed: 42, nodeCount: 3, durationMs: 60_000, callsPerSecond: 50 };

const empty: ChaosRecord = {
  seed: 1,
  version: '0.1.0',
  beganAt: '2026-11-03T09:14:07Z',
  durationMs: 0,
  nodes: ['n1'],
  calls: [],
  faults: [],
  leaders: [],
  health: [],
  checks: [passed],
  command: 'kvorum chaos --seed 1',
};

/** HTML void elements, which have no closing tag. */
const voidElements = ['meta', 'br'];

/** Returns the first wrongly nested tag. */
function misnested(html: string): string | undefined {
  const open: string[] = [];
  for (const [tag, slash, name = '', rest = ''] of markupOf(html).matchAll(
    /<(\/?)([a-z][a-z\d]*)((?:[^<>"]|"[^"]*")*)>/g,
  )) {
    if (slash === '/') {
      if (open.pop() !== name) return tag;
    } else if (!voidElements.includes(name) && !rest.endsWith('/')) open.push(name);
  }
  return open.pop();
}

function markupOf(html: string): string {
  return html.replaceAll(/<(style|script)>[\s\S]*?<\/\1>/g, '');
}

/** Returns the visible text. */
function textOf(html: string): string {
  return markupOf(html).replaceAll(/<[^>]*>/g, '');
}

test('a passing report starts with the verdict and the totals', () => {
  const record = sampleRecord({ ...run, checks: [passed] });
  const html = renderReport(record);
  const calls = formatCountOf(record.calls.length, 'call');
  expect(misnested(html)).toBeUndefined();
  expect(textOf(html)).toContain(
    `No violation in 1 min of chaos: ${calls}, ${record.faults.length} faults, 3 nodes`,
  );
  expect(html).toContain(record.command);
  expect(html).not.toContain('class="violation"');
});

test('draws a violation above the timeline', () => {
  const html = renderReport(sampleRecord({ ...run, checks: [passed, violation] }));
  expect(misnested(html)).toBeUndefined();
  expect(textOf(html)).toContain('1 of 2 checks failed in 1 min of chaos');
  expect(html).toContain(`<pre tabindex="0">${violation.drawing}</pre>`);
  expect(html.indexOf('<pre')).toBeLessThan(html.indexOf('Timeline'));
});

test('a run without checks says that nothing was checked', () => {
  expect(textOf(renderReport({ ...empty, checks: [] }))).toContain('Nothing was checked in 0 ms');
});

test('a run of 0 ms without calls has a report', () => {
  const html = renderReport(empty);
  expect(misnested(html)).toBeUndefined();
  expect(markupOf(html)).not.toMatch(/NaN|Infinity|undefined/);
});

test('shows a fault without nodes, a fault that outlasts the run, and a node that joined later', () => {
  const fault = { from: 500, kind: 'kill', text: 'all clients are partitioned' };
  const html = renderReport({
    ...empty,
    durationMs: 1000,
    faults: [
      { ...fault, to: 1000, nodes: [] },
      { ...fault, to: 9000, nodes: ['n9'] },
    ],
  });
  expect(html.match(/left:50%;width:50%/g)).toHaveLength(2);
  expect(html).toContain('aria-label="n9: 1 fault"');
});

test('escapes all text from the record', () => {
  const evil = `"'><script>alert(1)</script>`;
  const html = renderReport({
    ...empty,
    version: evil,
    beganAt: evil,
    command: evil,
    nodes: [evil],
    durationMs: 1000,
    faults: [{ from: 0, to: 10, kind: evil, text: evil, nodes: [evil] }],
    leaders: [{ at: 0, node: evil, term: 1 }],
    health: [{ at: 0, node: evil, memoryMiB: 1, eventLoopDelayMs: 1 }],
    checks: [{ name: evil, passed: false, text: evil, drawing: evil }],
  });
  expect(html).not.toContain('<script>alert');
  expect(html).not.toContain(`"'>`);
  expect(html.match(/<script/g)).toHaveLength(1);
  expect(misnested(html)).toBeUndefined();
});

test('the report of two hours and hundreds of faults is below 2 MB', () => {
  const hours = { ...run, nodeCount: 5, durationMs: 7_200_000, callsPerSecond: 5 };
  const record = sampleRecord({ ...hours, checks: [passed] });
  expect(record.faults.length).toBeGreaterThan(500);
  expect(renderReport(record).length).toBeLessThan(2_000_000);
});

test('the document loads nothing, and runs only its own script', () => {
  const html = renderReport(empty);
  expect(html).not.toMatch(/https?:|src=|href=|@import|url\(/);
  expect(html).toMatch(/default-src 'none';.* script-src 'sha256-[^' ]+'"/);
});
