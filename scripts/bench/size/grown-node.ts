/** One node, and the long jobs that copy its data. Each job is killed halfway, and started again. */
import { execFile } from 'node:child_process';
import { readdir, rm, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import * as v from 'valibot';

import { invariant } from '../../../base/invariant.ts';
import { openKv, type Kv } from '../../../client/index.ts';
import { KvorumClient } from '../../../client/transport/client.ts';
import * as launcher from '../../../tools/launcher/index.ts';
import type { LocalProcess, NodePlan } from '../../../tools/launcher/index.ts';
import { sum } from '../../lib/report.ts';
import { clock } from '../load/grpc-load.ts';
import type { Processes } from '../processes.ts';

const basePort = 26_512;
const untilDone = { timeoutMs: Infinity, intervalMs: 250 };
const savedSchema = v.object({ bytes: v.number(), versionstamp: v.string() });

export type Saved = v.InferOutput<typeof savedSchema> & { readonly sentBytes: number };

/** The history for watches, and the links of transfers. A copy of the state has neither. */
const uncopiedName = /^(?:changes|backups|outgoing-.*)$/;

/** Counts a file with several links once, and skips what is deleted meanwhile. */
async function bytesIn(folder: string): Promise<number> {
  const sizes = new Map<number, number>();
  const visit = async (path: string): Promise<void> => {
    if (uncopiedName.test(basename(path))) return;
    const found = await stat(path).catch(() => undefined);
    if (found?.isFile() === true) sizes.set(found.ino, found.size);
    else for (const name of await readdir(path).catch(() => [])) await visit(join(path, name));
  };
  await visit(folder);
  return sum(sizes.values());
}

async function runCommand(args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, [launcher.kvorumProgram, ...args])).stdout;
}

/** Waits for `isReached`, and throws if `child` exits first. */
async function waitOn(
  child: LocalProcess,
  what: string,
  isReached: () => Promise<boolean> | boolean,
): Promise<void> {
  await launcher.poll(async () => {
    if (child.exit !== undefined) throw new Error(`the process exited before ${what}`);
    return (await isReached()) || undefined;
  }, untilDone);
}

export class GrownNode {
  readonly #processes: Processes;
  readonly #flags: readonly string[];
  readonly #plan: NodePlan;
  readonly #child: LocalProcess;
  #nextPosition = 0;

  constructor(processes: Processes, flags: readonly string[]) {
    this.#processes = processes;
    this.#flags = ['--log-level=warn', ...flags];
    this.#plan = this.#planAlone('grown');
    this.#child = this.#start(this.#plan.args);
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  async stateBytes(): Promise<number> {
    return await bytesIn(join(this.#plan.directory, 'state'));
  }

  async openKv(): Promise<Kv> {
    await this.#waitUntilReady(this.#child, this.#plan);
    return await openKv({ endpoints: [this.#plan.grpcAddress] });
  }

  /** Adds a learner, and waits until it has caught up. `remove` takes the learner and its files away. */
  async join(halfBytes: number): Promise<{ sentBytes: number; remove(): Promise<void> }> {
    const ports = launcher.portsOf(basePort, this.#nextPosition++);
    const link = this.#processes.own(await launcher.Link.delayed(ports[2], 0));
    const plan = launcher.planJoiningNode(
      { name: `n${this.#nextPosition}`, ports, members: [this.#plan] },
      this.#processes.folder('joined'),
      [...this.#flags, '--learner', `--advertise-peer=127.0.0.1:${link.port}`],
    );
    await this.#killHalfway(plan.args, () => link.bytes >= halfBytes);
    const child = this.#start(plan.args);
    await this.#waitUntilReady(child, plan);
    const leader = this.#plan.grpcAddress;
    const client = this.#processes.own(
      new KvorumClient({ endpoints: [leader, plan.grpcAddress], timeoutMs: 10_000 }, { clock }),
    );
    const { commitIndex } = await client.status(leader);
    const hasCaughtUp = async (): Promise<boolean> =>
      (await client.status(plan.grpcAddress)).appliedIndex >= commitIndex;
    await waitOn(child, 'it caught up', hasCaughtUp);
    const remove = async (): Promise<void> => {
      await child.stop('SIGKILL');
      await runCommand(['cluster', 'remove', plan.name, '--yes', `--endpoint=${leader}`]);
      await rm(plan.directory, { recursive: true });
    };
    return { sentBytes: link.bytes, remove };
  }

  async save(halfBytes: number): Promise<Saved> {
    const link = this.#processes.own(await launcher.Link.delayed(this.#plan.ports[1], 0));
    const endpoint = `--endpoint=127.0.0.1:${link.port}`;
    const args = ['backup', 'save', `${this.#backups}/`, endpoint, '--resume', '--output=json'];
    await this.#killHalfway(args, () => link.bytes >= halfBytes);
    return { ...v.parse(savedSchema, JSON.parse(await runCommand(args))), sentBytes: link.bytes };
  }

  /** Restores the last backup, and starts a node on it. `remove` takes that node and the backup away. */
  async restore(halfBytes: number): Promise<{ kv: Kv; remove(): Promise<void> }> {
    const plan = this.#planAlone('restored');
    const args = ['backup', 'restore', this.#backups, `--data=${plan.directory}`];
    await this.#killHalfway(args, async () => (await bytesIn(plan.directory)) >= halfBytes);
    await runCommand(args);
    const child = this.#start(plan.args.filter((arg) => !arg.startsWith('--initial-cluster')));
    await this.#waitUntilReady(child, plan);
    const kv = await openKv({ endpoints: [plan.grpcAddress] });
    const remove = async (): Promise<void> => {
      kv.close();
      await child.stop('SIGKILL');
      for (const path of [plan.directory, this.#backups]) await rm(path, { recursive: true });
    };
    return { kv, remove };
  }

  get #backups(): string {
    return this.#processes.folder('backups');
  }

  #planAlone(folder: string): NodePlan {
    const ports = launcher.portsOf(basePort, this.#nextPosition++);
    const [plan] = launcher.planCluster([{ ports }], this.#processes.folder(folder), this.#flags);
    invariant(plan !== undefined, 'each listener gets a plan');
    return plan;
  }

  #start(args: readonly string[]): LocalProcess {
    return this.#processes.start(launcher.nodeCommand(args));
  }

  async #killHalfway(
    args: readonly string[],
    isHalfway: () => Promise<boolean> | boolean,
  ): Promise<void> {
    const child = this.#start(args);
    await waitOn(child, 'it was halfway', isHalfway);
    await child.stop('SIGKILL');
  }

  async #waitUntilReady(child: LocalProcess, { httpUrl }: NodePlan): Promise<void> {
    await waitOn(child, 'it was ready', async () => {
      const response = await fetch(`${httpUrl}/readyz`).catch(() => undefined);
      await response?.body?.cancel();
      return response?.ok === true;
    });
  }
}
