/** Runs Helm on the chart. It never sees this machine's Kubernetes settings: only the kubeconfig that it is given. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { isMissing, run } from '../interop/tools.ts';
import { releaseCommits } from '../../support/cluster/released-build.ts';

export const chart = join(import.meta.dirname, '../../../deploy/helm/kvorum');
export const lacksHelm = isMissing('kubernetes-helm', 'helm', [
  'version',
  '--kubeconfig=/dev/null',
]);

export type Manifest = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: unknown;
};

export async function helm(
  args: readonly string[],
  { values = {}, kubeconfig = '/dev/null' } = {},
): Promise<string> {
  const home = mkdtempSync(join(tmpdir(), 'kvorum-helm-'));
  const takesValues = args.some((arg) => arg.endsWith('deploy/helm/kvorum'));
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    '--namespace=shop',
    ...(takesValues ? ['--values=-'] : []),
  ];
  const input = JSON.stringify({ image: 'kvorum:test', ...values });
  try {
    return String(
      (await run('helm', [...args, ...flags], { input, environment: { HOME: home } })).stdout,
    );
  } finally {
    rmSync(home, { recursive: true });
  }
}

/** Renders the release `kvorum` in the namespace `shop`. */
export async function render(values: object): Promise<readonly Manifest[]> {
  const text = await helm(['template', 'kvorum', chart], { values });
  return parseAllDocuments(text).map((document) => document.toJS() as Manifest);
}

/** Returns the path of that release's chart, which lasts as long as the test. */
export function releasedChart(release: keyof typeof releaseCommits): string {
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-chart-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const script = 'git archive "$0" deploy/helm | tar -xC "$1"';
  execFileSync('sh', ['-c', script, releaseCommits[release], folder], {
    cwd: join(chart, '../../..'),
  });
  return join(folder, 'deploy/helm/kvorum');
}
