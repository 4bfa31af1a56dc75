/** The alert rules and the dashboard in deploy/. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';

const root = join(import.meta.dirname, '../../..');
export const rulesDirectory = join(root, 'deploy/prometheus');

export function read(path: string): string {
  return readFileSync(join(root, path), 'utf8');
}

type Rule = { alert: string; expr: string; annotations: { runbook: string; help: string } };
type Dashboard = { panels: { targets?: { expr: string }[] }[] };

export const rules = (
  parse(read('deploy/prometheus/alerts.yaml')) as { groups: { rules: Rule[] }[] }
).groups.flatMap((group) => group.rules);

export const dashboardQueries = (
  JSON.parse(read('deploy/grafana/kvorum.json')) as Dashboard
).panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr));

export function metricNamesIn(query: string): readonly string[] {
  return query.match(/\b(?:kvorum|process|nodejs)_\w+/g) ?? [];
}
