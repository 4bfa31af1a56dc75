/** The nodes and the command line of the build under test. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  findUsedPorts,
  LocalProcess,
  nodeCommand,
  planNodes,
  poll,
} from '../../../tools/launcher/index.ts';
import type { ClusterShape, NodePlan } from '../../../tools/launcher/index.ts';
import { seriesOf } from '../../node/metrics/exposition.ts';
import { checkExit, checkRefusals } from './checks.ts';
import type { Series } from './checks.ts';
import type { Run } from './run.ts';

const waitMsMax = 120_000;
const scrapeMsMax = 5000;
const commandMsMax = 1_200_000;

export type StopSignal = 'SIGTERM' | 'SIGKILL';
type Options = ClusterShape & { readonly name: string; readonly program: string };

export class Cluster {
  readonly name: string;
  readonly nodes: readonly NodePlan[];
  readonly endpoints: string[];
  readonly #run: Run;
  readonly #program: string;
  readonly #token = randomUUID();
  readonly #processes = new Map<NodePlan, LocalProcess>();
  readonly #sent = new Map<NodePlan, StopSignal>();

  constructor(run: Run, options: Options) {
    this.name = options.name;
    this.#run = run;
    this.#program = options.program;
    const directory = join(run.directory, options.name);
    const tokenFile = `${directory}-metrics-token`;
    writeFileSync(tokenFile, this.#token, { mode: 0o600 });
    this.nodes = planNodes(options, directory, [`--metrics-token-file=${tokenFile}`]);
    this.endpoints = this.nodes.map(({ grpcAddress }) => grpcAddress);
    process.once('exit', () => {
      for (const each of this.#processes.values()) each.signal('SIGKILL');
    });
  }

  async startAll(): Promise<void> {
    const used = await findUsedPorts(this.nodes.flatMap(({ ports }) => ports));
    if (used.length > 0) throw new Error(`ports ${used.join(', ')} are in use; pass --base-port`);
    await Promise.all(this.nodes.map((node) => this.start(node)));
    await this.waitFor('a leader', async () => (await this.roles()).leader !== undefined);
  }

  async start(node: NodePlan): Promise<void> {
    const name = `${this.name}-${node.name}`;
    this.#sent.delete(node);
    const child = new LocalProcess(nodeCommand(node.args, { program: this.#program }), {
      kind: 'supervised',
      logPath: join(this.#run.directory, `${name}.log`),
      onExit: (exit) => this.#run.abortOn(checkExit(name, exit, this.#sent.get(node))),
    });
    this.#processes.set(node, child);
    await this.waitFor(
      `the start of ${name}`,
      async () => Object.keys(await this.scrape(node)).length > 0,
    );
  }

  async stop(node: NodePlan, signal: StopSignal): Promise<void> {
    this.#sent.set(node, signal);
    this.#processes.get(node)?.signal(signal);
    await this.waitFor(`the exit of ${node.name}`, () => this.pidOf(node) === undefined);
  }

  async stopAll(): Promise<void> {
    // A node's count of refusals ends with it.
    await Promise.all(this.nodes.map((node) => this.scrape(node)));
    await Promise.all(this.nodes.map((node) => this.stop(node, 'SIGKILL')));
  }

  pidOf(node: NodePlan): number | undefined {
    const child = this.#processes.get(node);
    return child?.exit === undefined ? child?.pid : undefined;
  }

  /** Returns no series if the node does not respond. Every scrape is checked for refusals. */
  async scrape(node: NodePlan): Promise<Series> {
    const metrics = await fetch(`${node.httpUrl}/metrics`, {
      headers: { authorization: `Bearer ${this.#token}` },
      signal: AbortSignal.timeout(scrapeMsMax),
    })
      .then(async (response) => {
        const text = await response.text();
        return response.ok ? seriesOf(text) : {};
      })
      .catch(() => ({}));
    this.#run.abortOn(checkRefusals(node.name, metrics));
    return metrics;
  }

  /** Returns which of `nodes` leads, and which serves the watcher. */
  async roles(nodes = this.nodes): Promise<Record<'leader' | 'watched', NodePlan | undefined>> {
    const metrics = await Promise.all(nodes.map((node) => this.scrape(node)));
    const having = (series: string): NodePlan | undefined =>
      nodes.find((_, at) => (metrics[at]?.[series] ?? 0) > 0);
    return {
      leader: having('kvorum_raft_role{role="leader"}'),
      watched: having('kvorum_watchers{type="keys"}'),
    };
  }

  /** Runs `kvorum` against this cluster, and returns its output. Throws unless it exits with 0. */
  async cli(...args: readonly string[]): Promise<string> {
    const all = [this.#program, ...args, `--endpoint=${this.endpoints.join(',')}`];
    const { stdout } = await promisify(execFile)(process.execPath, all, { timeout: commandMsMax });
    return stdout.trim();
  }

  async waitFor(what: string, isDone: () => Promise<boolean> | boolean): Promise<void> {
    const probe = async (): Promise<true | undefined> => {
      if (this.#run.isAborted()) throw new Error(`the run ended before ${what}`);
      return (await isDone()) || undefined;
    };
    if ((await poll(probe, { timeoutMs: waitMsMax, intervalMs: 250 })) === undefined)
      throw new Error(`waited ${waitMsMax / 1000} s in vain for ${what}`);
  }
}
