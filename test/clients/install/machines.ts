/**
 * Linux machines built from namespaces: an operator's machine with a bridge, and hosts attached to it. None has an
 * outside route. Each has its own /etc, /opt, /usr, /run and /var, so it can install packages and add users. Each host
 * runs sshd for root, and for the user `ubuntu`, who has sudo. Needs root, iproute2, util-linux, OpenSSH and sudo.
 *
 * `systemctl` and `journalctl` are stubs: a unit's ExecStart runs as its User, with its StateDirectory and
 * EnvironmentFile. `enter HOST SCRIPT` reaches a host without the network.
 */
import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

const stubs = {
  enter: `
pid=$(cat "$MACHINES/$1/pid"); shift
exec nsenter --net=/proc/$pid/ns/net --mount=/proc/$pid/ns/mnt --pid=/proc/$pid/ns/pid_for_children sh -ec "$*"`,
  journalctl: `
tail -n 10 ~root/journal`,
  systemctl: `
[ "$(id -u):\${!#}" = 0:kvorum ]
field() { sed -n "s/^$1=//p" /etc/systemd/system/kvorum.service; }
pid=$(cat /run/service.pid 2> /dev/null) && [ -e "/proc/$pid/exe" ] || pid=0
case $* in
  ('show -p MainPID kvorum') echo "MainPID=$pid"; exit ;;
  ('enable --now kvorum') [ "$pid" = 0 ] || exit 0 ;;
  ('restart kvorum' | 'stop kvorum') [ "$pid" = 0 ] || kill "$pid"; while [ -e "/proc/$pid/exe" ]; do sleep 0.05; done ;;
  (*) exit 1 ;;
esac
[ "$1" != stop ] || exit 0
user=$(field User)
umask 022
(cd /var/lib && install -d -o "$user" -g "$user" -m "$(field StateDirectoryMode)" $(field StateDirectory))
cd /
setsid env -i $(cat "\${0%/bin/*}/environment" "$(field EnvironmentFile | cut -c 2-)" 2> /dev/null) \\
  setpriv --reuid "$user" --regid "$user" --init-groups --no-new-privs $(field ExecStart) < /dev/null >> ~root/journal 2>&1 &
echo $! > /run/service.pid`,
};

/** Both users have the strictest umask. As on Red Hat, sudo does not search /usr/local/bin. */
const startSshd = `
useradd --password '*' --create-home --base-dir /var/lib ubuntu
usermod --password '*' root
printf '%s\\n' "Defaults umask=0077, secure_path=$MACHINES/bin:/usr/sbin:/usr/bin" \\
  'root ALL=(ALL) ALL' 'ubuntu ALL=(ALL) NOPASSWD:ALL' > /etc/sudoers
mkdir -m 755 /run/sshd
umask 077
/usr/sbin/sshd -f /dev/null -h "$MACHINES/key" -o "AuthorizedKeysFile $MACHINES/key.pub" -o 'StrictModes no' \\
  -o 'PasswordAuthentication no' -o "SetEnv PATH=$PATH" -E ~root/sshd.log`;

const configureSsh = `
ssh-keygen -q -t ed25519 -N '' -f "$MACHINES/key"
chmod 644 "$MACHINES/key.pub"
echo "* $(cat "$MACHINES/key.pub")" > /etc/ssh/ssh_known_hosts
printf '%s\\n' "IdentityFile $MACHINES/key" 'BatchMode yes' 'KexAlgorithms curve25519-sha256' > /etc/ssh/ssh_config`;

/** The script exits when its stdin closes, so that no machine outlives the tests. */
const boot = `
set -e
mount -t tmpfs tmpfs "$0/layers"
for directory in /etc /opt /usr; do
  layer="$0/layers$directory"
  mkdir -p "$layer/upper" "$layer/work"
  mount -t overlay overlay -o "lowerdir=$directory,upperdir=$layer/upper,workdir=$layer/work" $directory
done
for directory in /run /var/lib /var/log /var/mail; do mount -t tmpfs -o mode=755 tmpfs $directory; done
sed -i "s|:/root:|:$0/home:|" /etc/passwd
mkdir -p /etc/systemd/system
printf %s "$1" > /etc/hosts
echo "127.0.1.1 $(hostname)" >> /etc/hosts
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
    writeFileSync(join(this.#directory, 'environment'), `${variables.join('\n')}\n`);
    writeFileSync(join(this.#directory, 'start-sshd'), startSshd);
    const hostsFile = [
      '127.0.0.1 localhost\n',
      ...this.#hosts.map((host) => `${this.addressOf(host)} ${host}\n`),
    ].join('');
    await this.#boot('operator', [], hostsFile);
    const commands = [
      configureSsh,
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
        `enter ${host} 'ip address add ${this.addressOf(host)}/24 dev eth0; ip link set eth0 up; . $MACHINES/start-sshd'`,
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
      `ip link set port${this.#hosts.indexOf(host)} down; enter ${host} 'kill -9 $(cat /run/service.pid); rm /run/service.pid'`,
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
