/** Replays deploy/Dockerfile in an empty directory. Its RUN steps have no network: npm installs from its cache. */
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { root as checkout } from '../clients/client-process.ts';
import { lightenBuild } from '../clients/install/lighter-build.ts';
import { npm } from '../clients/install/tarball.ts';
import { createRoot, outputOf, run } from './container.ts';
import type { ContainerSpec } from './container.ts';

export type Image = {
  readonly root: string;
  directory: string;
  user: string;
  environment: Readonly<Record<string, string>>;
  entrypoint: readonly string[];
  command: readonly string[];
  healthCheck: readonly string[];
};

export async function buildImage(directory: string): Promise<Image> {
  const context = join(directory, 'context');
  cpSync(checkout, context, {
    recursive: true,
    filter: (path) => !isIgnored(relative(checkout, path)),
  });
  lightenBuild(context);
  const mounts = [{ source: await npm(checkout, 'config', 'get', 'cache'), target: '/root/.npm' }];
  const environment = {
    npm_config_registry: await npm(checkout, 'config', 'get', 'registry'),
    npm_config_offline: 'true',
  };
  const text = readFileSync(join(context, 'deploy/Dockerfile'), 'utf8');
  const [, ...stages] = text.replaceAll(/^#.*\n|\\\n/gm, '').split(/^FROM /m);
  let image: Image | undefined;
  for (const stage of stages) {
    const [from = '', ...steps] = stage.split('\n').filter((line) => line !== '');
    const root = join(directory, / AS (\w+)$/.exec(from)?.[1] ?? 'image');
    createRoot(root);
    image = {
      root,
      directory: '/',
      user: '0:0',
      environment: {},
      entrypoint: [],
      command: [],
      healthCheck: [],
    };
    for (const step of steps) {
      const [, keyword, rest = ''] = /^(\w+) (.*)$/.exec(step) ?? [];
      const list = (): string[] => JSON.parse(rest.slice(rest.indexOf('['))) as string[];
      if (keyword === 'RUN')
        await runStep({ ...image, command: ['sh', '-c', rest], environment, mounts }, context);
      else if (keyword === 'COPY') copy(rest, directory, image);
      else if (keyword === 'WORKDIR') image.directory = rest;
      else if (keyword === 'USER') image.user = rest;
      else if (keyword === 'ENTRYPOINT') image.entrypoint = list();
      else if (keyword === 'CMD') image.command = list();
      else if (keyword === 'HEALTHCHECK') image.healthCheck = list();
      else if (keyword === 'ENV')
        image.environment = { ...image.environment, ...Object.fromEntries([rest.split('=')]) };
      else if (keyword !== 'EXPOSE') throw new Error(`cannot replay: ${step}`);
    }
  }
  if (image === undefined) throw new Error('the Dockerfile has no stage');
  for (const name of ['context', 'build']) rmSync(join(directory, name), { recursive: true });
  return image;
}

/** The cache is complete after `npm ci`. Otherwise this fills it, and tries again. */
async function runStep(spec: ContainerSpec, context: string): Promise<void> {
  let outcome = await run(spec);
  if (outcome.output.includes('ENOTCACHED')) {
    await npm(context, 'ci', '--ignore-scripts');
    rmSync(join(context, 'node_modules'), { recursive: true });
    outcome = await run(spec);
  }
  outputOf(outcome);
}

const ignored = readFileSync(join(checkout, '.dockerignore'), 'utf8')
  .split('\n')
  .filter((line) => /^[^#]/.test(line))
  .map((line) => {
    const pattern = line
      .replace('**/', '')
      .replaceAll('.', String.raw`\.`)
      .replaceAll('*', '[^/]*');
    return new RegExp(`${line.startsWith('**/') ? '(^|/)' : '^'}${pattern}(/|$)`);
  });

/** Whether .dockerignore keeps `path` out of the build context. */
export function isIgnored(path: string): boolean {
  return ignored.some((pattern) => pattern.test(path));
}

/** A target that ends in a slash receives files; any other, the content of one directory. */
function copy(words: string, directory: string, image: Image): void {
  const [, stage = 'context', paths = ''] = /^(?:--from=(\w+) )?(.*)$/.exec(words) ?? [];
  const sources = paths.split(' ');
  const target = sources.pop() ?? '';
  const place = join(image.root, target.startsWith('/') ? '' : image.directory, target);
  for (const source of sources) {
    const to = target.endsWith('/') ? join(place, basename(source)) : place;
    execFileSync('mkdir', ['-p', join(to, '..')]);
    execFileSync('cp', ['-aT', '--no-preserve=ownership', join(directory, stage, source), to]);
  }
}
