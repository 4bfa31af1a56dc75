/**
 * A network without an outside route, built from namespaces. The test decides which host has which address, and what
 * names resolve to. Packets to an address without a host are dropped silently. Needs root and iproute2.
 */
import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const addressesMax = 20;
const macOf = (number: number): string => `02:00:00:00:00:${String(number).padStart(2, '0')}`;
export const addressOf = (number: number): string => `10.78.0.${number}`;

export type Host = {
  /** The last part of its address. */
  readonly number: number;
  readonly namespace: string;
  readonly hostsFile: string;
  /** Takes the host off the network, without notice to those connected to it. */
  readonly unplug: () => void;
};

export class Network {
  readonly #directory = mkdtempSync(join(tmpdir(), 'kvorum-network-'));
  readonly #hostsFile = join(this.#directory, 'hosts');
  readonly #holders: ChildProcess[] = [];
  #bridge = '';

  static async open(): Promise<Network> {
    const network = new Network();
    network.publish({});
    network.#bridge = await network.#createNamespace();
    ip(network.#bridge, ['link add name br0 up type bridge']);
    return network;
  }

  /** Replaces all names. The file is rewritten in place, because containers have mounted it. */
  publish(names: Readonly<Record<string, number>>): void {
    const lines = Object.entries(names).map(([name, number]) => `${addressOf(number)} ${name}\n`);
    writeFileSync(this.#hostsFile, `127.0.0.1 localhost\n${lines.join('')}`, { mode: 0o644 });
  }

  async plugIn(number: number): Promise<Host> {
    const namespace = await this.#createNamespace();
    ip(this.#bridge, [
      `link add name port${number} type veth peer name eth0 address ${macOf(number)} netns ${namespace}`,
      `link set port${number} master br0 up`,
    ]);
    ip(namespace, [
      'link set lo up',
      'link set eth0 up',
      `address add ${addressOf(number)}/24 dev eth0`,
      // Otherwise a failed ARP request would tell the sender that nobody is there.
      ...Array.from(
        { length: addressesMax },
        (_, n) => `neighbor add ${addressOf(n + 1)} lladdr ${macOf(n + 1)} dev eth0`,
      ),
    ]);
    const unplug = (): void => ip(this.#bridge, [`link delete port${number}`]);
    return { number, namespace, hostsFile: this.#hostsFile, unplug };
  }

  close(): void {
    for (const holder of this.#holders) holder.kill();
    rmSync(this.#directory, { recursive: true });
  }

  /** The namespace lasts as long as a process that reads its standard input. */
  async #createNamespace(): Promise<string> {
    const holder = spawn('unshare', ['--net', 'sh', '-c', 'echo; exec cat']);
    this.#holders.push(holder);
    await once(holder.stdout, 'data');
    return `/proc/${holder.pid}/ns/net`;
  }
}

function ip(namespace: string, commands: readonly string[]): void {
  execFileSync('nsenter', [`--net=${namespace}`, 'ip', '-batch', '-'], {
    input: `${commands.join('\n')}\n`,
  });
}
