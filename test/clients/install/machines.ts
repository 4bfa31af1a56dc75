/**
 * Linux machines built from namespaces: an operator's machine with a bridge, and hosts attached to it. None has an
 * outside route. Each has its own /etc, /opt, /usr/local and /var/lib, so it can install packages and add users. Needs root,
 * iproute2 and util-linux.
 *
 * Three programs are stubs: `ssh` enters a host's namespaces, `scp` copies into them, and `systemctl enable --now`
 * starts a unit's ExecStart as its User, with its StateDirectory and EnvironmentFile, unless it runs already.
 */
import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

const stubs = {
  ssh: `
machine="$MACHINES/\${1#root@}"; shift
pid=$(cat "$machine/pid")
exec nsenter --net=/proc/$pid/ns/net --mount=/proc/$pid/ns/mnt --pid=/proc/$pid/ns/pid_for_children \\
  env -i $(cat "$MACHINES/environment") HOME="$machine/home" sh -c "cd && $*"`,
  scp: `
target=\${!#}; host=\${target%%:*}; path=\${target#*:}; machine="$MACHINES/\${host#root@}"
exec cp "\${@:1:$#-1}" "/proc/$(cat "$machine/pid")/root\${path:-$machine/home}"`,
  systemctl: `
[ "$1 $2" = 'enable --now' ]
field() { sed -n "s/^$1=//p" "/etc/systemd/system/$unit.service"; }
unit=$3; user=$(field User)
if [ -f "$HOME/service.pid" ]; then exit; fi
variables=$(field EnvironmentFile | cut -c 2-)
if [ -f "$variables" ]; then set -a; . "$variables"; set +a; fi
(cd /var/lib && install -d -o "$user" -g "$user" -m "$(field StateDirectoryMode)" $(field StateDirectory))
cd /
setsid setpriv --reuid "$user" --regid "$user" --init-groups --no-new-privs $(field ExecStart) \\
  < /dev/null >> "$HOME/journal" 2>&1 &
echo $! > "$HOME/service.pid"`,
};

/** The script exits when its stdin closes, so that no machine outlives the tests. */
const boot = `
set -e
mount -t tmpfs tmpfs "$0/layers"
for directory in /etc /opt /usr/local; do
  layer="$0/layers$directory"
  mkdir -p "$layer/upper" "$layer/work"
  mount -t overlay overlay -o "lowerdir=$directory,upperdir=$layer/upper,workdir=$layer/work" $directory
done
mount -t tmpfs -o mode=755 tmpfs /var/lib
mkdir -p /etc/systemd/system
printf %s "$1" > /etc/hosts
: > /etc/resolv.conf
ip link set lo up
echo booted
read -r`;

export type Outcome = { readonly code: number | null; readonly output: string };

export class Machines {
  readonly #directory = mkdtempSync(join(tmpdir(), 'kvorum-machines-'));
  readonly #running = new Map<string, ChildProcessWithoutNullStreams>();
  readonly #hosts: readonly string[];
  readonly #environment: Readonly<Record<string, string>>;
  /** The working directory on the operator's machine. */
  readonly home = this.homeOf('operator');
  /** In the PATH of every machine. */
  readonly bin = join(this.#directory, 'bin');

  constructor(hosts: readonly string[], environment: Readonly<Record<string, string>>) {
    this.#hosts = hosts;
    const path = [
      this.bin,
      '/usr/local/bin',
      dirname(process.execPath),
      '/usr/sbin:/usr/bin:/sbin:/bin',
    ];
    this.#environment = { ...environment, PATH: path.join(':'), MACHINES: this.#directory };
  }

  async start(): Promise<void> {
    if (process.getuid?.() !== 0)
      throw new Error('this test creates namespaces and users; run it as root');
    execFileSync('chmod', ['755', this.#directory]);
    mkdirSync(this.bin);
    for (const [name, script] of Object.entries(stubs)) {
      writeFileSync(join(this.bin, name), `#!/bin/bash\nset -e${script}\n`, { mode: 0o755 });
    }
    const variables = Object.entries(this.#environment).map((pair) => pair.join('='));
    writeFileSync(join(this.#directory, 'environment'), variables.join('\n'));
    const hostsFile = [
      '127.0.0.1 localhost\n',
      ...this.#hosts.map((host) => `${this.addressOf(host)} ${host}\n`),
    ].join('');
    await this.#boot('operator', [], hostsFile);
    const commands = [
      'ip link add name br0 up type bridge',
      'ip address add 10.77.0.100/24 dev br0',
    ];
    for (const [index, host] of this.#hosts.entries()) {
      const pid = await this.#boot(
        host,
        ['--pid', '--fork', '--kill-child', '--mount-proc'],
        hostsFile,
      );
      commands.push(
        `ip link add name port${index} type veth peer name eth0 netns ${pid}`,
        `ip link set port${index} master br0 up`,
        `ssh ${host} 'ip address add ${this.addressOf(host)}/24 dev eth0 && ip link set eth0 up'`,
      );
    }
    await this.must(commands.join('\n'));
  }

  addressOf(host: string): string {
    return `10.77.0.${this.#hosts.indexOf(host) + 1}`;
  }

  homeOf(machine: string): string {
    return join(this.#directory, machine, 'home');
  }

  /** Starts a script on the operator's machine. It sees the variables exported by earlier `must` scripts. */
  spawn(script: string): ChildProcessWithoutNullStreams {
    const pid = String(this.#running.get('operator')?.pid);
    const full = `cd; touch .exported; . ./.exported\n${script}`;
    const env = { ...this.#environment, HOME: this.home };
    // Detached into its own process group, which `close` kills.
    const child = spawn('nsenter', ['--target', pid, '--net', '--mount', 'sh', '-ec', full], {
      env,
      detached: true,
    });
    this.#running.set(`script ${child.pid}`, child);
    child.once('close', () => this.#running.delete(`script ${child.pid}`));
    return child;
  }

  async run(script: string): Promise<Outcome> {
    const child = this.spawn(script);
    child.stdin.end();
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => (output += String(chunk)));
    }
    const [code] = (await once(child, 'close')) as [number | null];
    return { code, output };
  }

  /** Runs a script in which every command must succeed, and returns its output. */
  async must(script: string): Promise<string> {
    const { code, output } = await this.run(
      `${script}\nexport -p > ~/.exported.new; mv ~/.exported.new ~/.exported`,
    );
    if (code !== 0) throw new Error(`exit code ${code} of:\n${script}\n${output}`);
    return output;
  }

  /** Simulates a power loss: the link goes down before the service is killed, so that no peer or client is notified. */
  async cutPower(host: string): Promise<void> {
    await this.must(
      `ip link set port${this.#hosts.indexOf(host)} down; ssh ${host} 'kill -9 $(cat service.pid) && rm service.pid'`,
    );
  }

  async plugIn(host: string): Promise<void> {
    await this.must(`ip link set port${this.#hosts.indexOf(host)} up`);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#running.keys()].map(async (name) => await this.#end(name)));
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 });
  }

  async #end(name: string): Promise<void> {
    const child = this.#running.get(name);
    this.#running.delete(name);
    if (child?.pid === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    process.kill(-child.pid, 'SIGKILL');
    await ended;
  }

  async #boot(name: string, flags: readonly string[], hostsFile: string): Promise<number> {
    const directory = join(this.#directory, name);
    for (const part of ['home', 'layers']) mkdirSync(join(directory, part), { recursive: true });
    const args = ['--net', '--mount', ...flags, 'bash', '-c', boot, directory, hostsFile];
    const child = spawn('unshare', args, { env: this.#environment, detached: true });
    this.#running.set(name, child);
    let errors = '';
    child.stderr.on('data', (chunk) => (errors += String(chunk)));
    const [first] = (await Promise.race([
      once(child.stdout, 'data'),
      once(child, 'close'),
    ])) as unknown[];
    if (String(first) !== 'booted\n') throw new Error(`${name} did not boot: ${errors}`);
    writeFileSync(join(directory, 'pid'), String(child.pid));
    return child.pid ?? 0;
  }
}
