/** A node and a console as processes with variables of their own. Each ends with the test. */
import { onTestFailed, onTestFinished } from 'vitest';
import { TestCluster, TestProcess, waitFor } from '../../../support/cluster/cluster-process.ts';
import type { TestNode } from '../../../support/cluster/cluster-process.ts';
import { signIn, type Call } from '../server/sign-in.ts';

type Variables = Readonly<Record<string, string>>;

/** The servers of these tests are on loopback, so no request goes to the machine's proxy. */
export function withVariables(variables: Variables): { readonly wrapper: readonly string[] } {
  const all = Object.entries({ ...variables, no_proxy: '*', NO_PROXY: '*' });
  return { wrapper: ['env', ...all.map(([name, value]) => `${name}=${value}`)] };
}

export async function startNode(variables: Variables): Promise<TestNode> {
  const cluster = await TestCluster.prepare(1);
  onTestFinished(async () => await cluster.close());
  onTestFailed(() => void process.stderr.write(`${cluster.logs()}\n`));
  for (const node of cluster.nodes) node.start([], withVariables(variables));
  return await cluster.waitForLeader(60_000);
}

/** Runs `kvorum console`, and signs in with the link that the command prints. */
export async function runConsole(
  { endpoint }: TestNode,
  variables: Variables,
  flags: readonly string[] = [],
): Promise<Call> {
  const args = ['console', '--listen=127.0.0.1:0', `--endpoint=${endpoint}`, '--timeout=30s'];
  const child = new TestProcess([...args, ...flags], withVariables(variables));
  onTestFinished(async () => await child.kill());
  onTestFailed(() => void process.stderr.write(`--- console\n${child.output}\n`));
  return await signIn(await waitFor('the link', () => /(http:\S+)\n/.exec(child.output)?.[1]));
}
