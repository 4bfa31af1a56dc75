/** Turns the services of deploy/compose.yaml, as Compose itself reads them, into containers. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { isMissing, run } from '../interop/tools.ts';
import type { ContainerSpec } from './container.ts';
import type { Image } from './image.ts';

export const lacksCompose = isMissing('docker-compose', 'docker-compose', ['version']);

export type Service = {
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  readonly read_only: boolean;
  readonly tmpfs: readonly string[];
  readonly healthcheck: { readonly test?: readonly string[] };
  readonly ports?: readonly { readonly host_ip: string }[];
  readonly volumes: readonly {
    readonly type: string;
    readonly source: string;
    readonly target: string;
    readonly read_only?: boolean;
  }[];
};

/** `project` takes the place of deploy/. `config` needs no engine. */
export async function readServices(project: string): Promise<Readonly<Record<string, Service>>> {
  const file = join(import.meta.dirname, '../../../deploy/compose.yaml');
  const args = [
    '--file',
    file,
    '--project-directory',
    project,
    '--profile=cli',
    'config',
    '--format=json',
  ];
  const { stdout, stderr } = await run('docker-compose', args, { environment: { HOME: project } });
  if (stderr !== '') throw new Error(stderr);
  return (JSON.parse(String(stdout)) as { services: Record<string, Service> }).services;
}

export function containerOf(service: Service, image: Image, project: string): ContainerSpec {
  const volumes = service.volumes.map(({ type, source, target, read_only: isReadOnly = false }) => {
    if (type === 'bind') return { source, target, isReadOnly };
    // A new volume gets the owner and mode that its directory has in the image.
    const volume = join(project, `volume-${source}`);
    if (!existsSync(volume)) execFileSync('cp', ['-a', join(image.root, target), volume]);
    return { source: volume, target, isReadOnly };
  });
  const temporary = service.tmpfs.map((target) => {
    const source = mkdtempSync(join(project, 'tmpfs-'));
    execFileSync('chmod', ['1777', source]);
    return { source, target };
  });
  return {
    ...image,
    isRootReadOnly: service.read_only,
    command: [...image.entrypoint, ...service.command],
    environment: { ...image.environment, ...service.environment },
    mounts: [...volumes, ...temporary],
  };
}
