/** The clients' processes in one round, and what they have observed. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { onTestFailed } from 'vitest';
import { startClient } from '../system/clients/client-process.ts';
import { certificateFile } from '../support/cluster/kv-cluster.ts';
import { build } from './cluster.ts';
import { guaranteesOf, type Situation } from './exceptions.ts';
import { isInPage } from './matrix.ts';
import type { Network } from './network.ts';
import type { Credentials, Cue, Observation, Plan } from './program/protocol.ts';

const errorCharactersKept = 20_000;

export class Programs implements AsyncDisposable {
  readonly #children: ChildProcessWithoutNullStreams[] = [];
  readonly #exits: Promise<unknown>[] = [];
  readonly #observations = new Map<string, Observation[]>();
  #doneCount = 0;
  #crash: string | undefined;

  /** Cells with the same client, runtime and firewall share a process. */
  async start(
    situations: readonly Situation[],
    network: Network,
    credentials: Credentials,
  ): Promise<void> {
    const shared = new Map<string, Plan['cells']>();
    for (const situation of situations) {
      const { name, client, route, round } = situation;
      const isPage = client === 'web' && isInPage(route, round);
      const key = JSON.stringify({ client, isPage, firewall: network.firewallOf(situation) });
      const endpoints = await network.endpointsOf(situation);
      const cell = {
        name,
        endpoints,
        guarantees: guaranteesOf(situation),
        isSlow: route === 'slow link',
      };
      shared.set(key, [...(shared.get(key) ?? []), cell]);
      this.#observations.set(name, []);
    }
    for (const [key, cells] of shared)
      this.#spawn({ ...JSON.parse(key), ...credentials, build, cells });
  }

  get areDone(): boolean {
    return this.#doneCount === this.#children.length;
  }

  /** Throws if a program has exited. */
  observationsOf(cell: string): readonly Observation[] {
    if (this.#crash !== undefined) throw new Error(this.#crash);
    return this.#observations.get(cell) ?? [];
  }

  cue(cue: Cue): void {
    for (const { stdin } of this.#children) stdin.write(`${cue}\n`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#children) child.kill('SIGKILL');
    await Promise.all(this.#exits);
  }

  #spawn(plan: Plan & Pick<Situation, 'client'>): void {
    const target = { path: JSON.stringify(plan), token: plan.token, certificateFile };
    const runtime = plan.client === 'Deno' ? 'deno' : 'kvorum';
    const child = startClient(
      runtime,
      '../../guarantees/program',
      target,
    ) as ChildProcessWithoutNullStreams;
    let errors = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      errors = (errors + text).slice(-errorCharactersKept);
    });
    onTestFailed(() => void process.stderr.write(`=== a ${plan.client} program\n${errors}`));
    child.stdin.on('error', () => undefined);
    createInterface(child.stdout).on('line', (line) => {
      if (line === 'done') this.#doneCount += 1;
      else {
        const observation = JSON.parse(line) as Observation;
        this.#observations.get(observation.cell)?.push(observation);
      }
    });
    this.#children.push(child);
    this.#exits.push(
      once(child, 'close').then(
        () => (this.#crash ??= `the ${plan.client} program exited: ${errors}`),
      ),
    );
  }
}
