/**
 * Runs the chart's pods as the kubelet would, as far as their commands can tell: variables, volumes with their owners
 * and modes, the user, a read-only root, and restarts. The test decides when a pod starts, and where.
 */
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { run as runTool } from '../interop/tools.ts';
import { Container, run } from './container.ts';
import type { ContainerSpec, Outcome } from './container.ts';
import type { Manifest } from './helm.ts';
import type { Image } from './image.ts';
import { addressOf } from './network.ts';
import type { Host } from './network.ts';

type ProbeName = 'startupProbe' | 'livenessProbe' | 'readinessProbe';
type Keys = { optional?: boolean; items: { key: string; path: string }[] };
type Volume = {
  name: string;
  secret?: Keys & { secretName: string; defaultMode: number };
  projected?: { defaultMode: number; sources: { secret: Keys & { name: string } }[] };
  persistentVolumeClaim?: { claimName: string };
  emptyDir?: object;
};
type PodSpec = {
  securityContext: { runAsUser: number; runAsGroup: number; fsGroup: number };
  volumes: Volume[];
  containers: [
    Record<ProbeName, { httpGet: { scheme: string; port: string; path: string } }> & {
      command: string[];
      args?: string[];
      env: { name: string; value?: string }[];
      ports: { name: string; containerPort: number }[];
      volumeMounts: { name: string; mountPath: string; readOnly?: boolean }[];
      securityContext: { readOnlyRootFilesystem: boolean };
    },
  ];
};

export class Kubelet {
  readonly #directory: string;
  readonly #image: Image;
  /** By name and key. An upgrade keeps these. */
  readonly #secrets: Record<string, Readonly<Record<string, string | undefined>>> = {};
  /** Each writes the files of one volume of Secrets. */
  readonly #updates: (() => void)[] = [];
  /** What new pods are made from. */
  manifests: readonly Manifest[];

  constructor(
    directory: string,
    image: Image,
    manifests: readonly Manifest[],
    secrets: readonly Manifest[],
  ) {
    this.#directory = directory;
    this.#image = image;
    for (const { metadata, data = {} } of secrets) {
      const decoded = Object.entries(data).map(([key, value]) => [key, atob(value)] as const);
      this.#secrets[metadata.name] = Object.fromEntries(decoded);
    }
    this.manifests = manifests;
  }

  secret(name: string, key: string): string {
    const value = this.#secrets[name]?.[key];
    if (value === undefined) throw new Error(`the Secret ${name} has no ${key}`);
    return value;
  }

  /** Running pods see the change. A key without a value is removed. */
  editSecret(name: string, keys: Readonly<Record<string, string | undefined>>): void {
    this.#secrets[name] = { ...this.#secrets[name], ...keys };
    for (const update of this.#updates) update();
  }

  startPod(name: string, host: Host): Pod {
    const spec = this.#podSpec('StatefulSet', name.replace(/-\d+$/, ''));
    return new Pod(host, spec, this.#containerOf(name, spec, host));
  }

  async runBackupJob(host: Host): Promise<Outcome> {
    return await run(this.#containerOf('job', this.#podSpec('Job', 'kvorum-backup'), host));
  }

  deleteClaim(name: string): void {
    rmSync(join(this.#directory, name), { recursive: true });
  }

  #podSpec(wanted: string, name: string): PodSpec {
    const workload = this.manifests.find(
      ({ kind, metadata }) => kind === wanted && metadata.name === name,
    )?.spec;
    return (workload as { template: { spec: PodSpec } }).template.spec;
  }

  #containerOf(pod: string, spec: PodSpec, host: Host): ContainerSpec {
    const [{ command, args = [], env, volumeMounts, securityContext }] = spec.containers;
    const { runAsUser, runAsGroup, fsGroup } = spec.securityContext;
    // The chart switches the variables of Services off, but they would do no harm.
    const environment: Record<string, string> = {
      ...this.#image.environment,
      KVORUM_PORT: 'tcp://10.78.1.1:4512',
      KVORUM_SERVICE_HOST: '10.78.1.1',
    };
    const expand = (text: string): string =>
      text.replaceAll(/\$\$|\$\((\w+)\)/g, (all, name?: string) =>
        name === undefined ? '$' : (environment[name] ?? all),
      );
    // The only variable without a value refers to the pod's name.
    for (const { name, value = pod } of env) environment[name] = expand(value);
    const mounts = volumeMounts.map(({ name, mountPath, readOnly = false }) => {
      const fromTemplate = { name, persistentVolumeClaim: { claimName: `${name}-${pod}` } };
      const volume = spec.volumes.find((each) => each.name === name) ?? fromTemplate;
      return { source: this.#provide(volume, fsGroup), target: mountPath, isReadOnly: readOnly };
    });
    return {
      root: this.#image.root,
      isRootReadOnly: securityContext.readOnlyRootFilesystem,
      user: `${runAsUser}:${runAsGroup}`,
      command: [...command, ...args].map(expand),
      environment,
      mounts,
      host,
    };
  }

  /** Everything in a new volume belongs to root and to `fsGroup`. */
  #provide({ secret, projected, persistentVolumeClaim: claim }: Volume, fsGroup: number): string {
    const path = claim
      ? join(this.#directory, claim.claimName)
      : mkdtempSync(join(this.#directory, 'volume-'));
    if (claim && existsSync(path)) return path;
    const hand = (entry: string, mode: number): void => {
      chownSync(entry, 0, fsGroup);
      chmodSync(entry, mode);
    };
    if (claim) mkdirSync(join(path, 'lost+found'), { recursive: true, mode: 0o700 });
    hand(path, 0o2775);
    const sources = secret
      ? [{ ...secret, name: secret.secretName }]
      : (projected?.sources.map((source) => source.secret) ?? []);
    const update = (): void => {
      // The optional keys come first, because the kubelet changes all files at once.
      for (const { name, items, optional } of sources.toReversed()) {
        for (const item of items) {
          const file = join(path, item.path);
          if (optional === true && this.#secrets[name]?.[item.key] === undefined) {
            rmSync(file, { force: true });
            continue;
          }
          writeFileSync(`${file}.new`, this.secret(name, item.key));
          hand(`${file}.new`, (secret ?? projected)?.defaultMode ?? 0);
          renameSync(`${file}.new`, file);
        }
      }
    };
    update();
    this.#updates.push(update);
    return path;
  }
}

export class Pod {
  readonly host: Host;
  readonly #spec: PodSpec;
  readonly #containerSpec: ContainerSpec;
  #container: Container;
  #isDeleted = false;
  /** Of the containers that ended by themselves, and were restarted. */
  readonly exits: Outcome[] = [];

  constructor(host: Host, spec: PodSpec, containerSpec: ContainerSpec) {
    this.host = host;
    this.#spec = spec;
    this.#containerSpec = containerSpec;
    this.#container = this.#start();
  }

  get log(): string {
    return this.#container.output;
  }

  /** Like `kubectl exec`. */
  exec(...command: readonly string[]): Container {
    return new Container({ ...this.#containerSpec, command });
  }

  /** Like the kubelet, this connects to the pod's address and does not verify the certificate. */
  async passes(probe: ProbeName): Promise<boolean> {
    const [container] = this.#spec.containers;
    const { scheme, port, path } = container[probe].httpGet;
    const number = container.ports.find(({ name }) => name === port)?.containerPort;
    const url = `${scheme}://${addressOf(this.host.number)}:${number}${path}`;
    return await runTool('nsenter', [
      `--net=${this.host.namespace}`,
      'curl',
      '-fsk',
      '-m',
      '5',
      url,
    ]).then(
      () => true,
      () => false,
    );
  }

  /** Deletes the pod gracefully. */
  async delete(): Promise<Outcome> {
    this.#isDeleted = true;
    const outcome = await this.#container.stop();
    this.host.unplug();
    return outcome;
  }

  /** The pod's machine fails. Does nothing if the pod is gone. */
  async vanish(): Promise<void> {
    if (this.#isDeleted) return;
    this.#isDeleted = true;
    this.host.unplug();
    await this.#container.kill();
  }

  #start(): Container {
    const container = new Container(this.#containerSpec);
    void container.ended.then((outcome) => {
      if (this.#isDeleted) return;
      this.exits.push(outcome);
      this.#container = this.#start();
    });
    return container;
  }
}
