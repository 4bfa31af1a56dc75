/** Runs the steps of steps-main.ts in each runtime. */
import { execFile, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { freePorts } from '../../../support/free-ports.ts';
import { bunEnv, findBun, findWorkerd } from '../../../support/runtimes.ts';
import { waitFor } from '../../../support/wait-for.ts';
import { launchChromium } from '../../../tools/console/support/browser.ts';
import { denoPath, root } from '../client-process.ts';
import type { Settings, steps } from './steps-main.ts';

export const runtimeNames = ['node', 'deno', 'bun', 'workerd', 'chromium'] as const;
export type Run = (
  runtime: (typeof runtimeNames)[number],
  step: keyof typeof steps,
) => Promise<unknown>;

const main = `import { steps } from './steps.mjs';
const [runtime, step] = process.argv.slice(2);
console.log(JSON.stringify((await steps[step](runtime)) ?? null));`;
const worker = `import { steps } from './steps.mjs';
export default { fetch: async (request) => Response.json(await steps[await request.text()]?.('workerd').catch((error) => error.stack) ?? null) };`;
const workerdConfig = (address: string) => `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [
    (name = "main", worker = (compatibilityDate = "2025-01-01", modules = [
      (name = "worker.mjs", esModule = embed "worker.mjs"), (name = "steps.mjs", esModule = embed "steps.mjs")])),
    (name = "internet", network = (allow = ["127.0.0.1/32"], tlsOptions = (trustBrowserCas = true)))],
  sockets = [(name = "http", address = "${address}", http = (), service = "main")]);`;

/** `pageUrl` is a page whose origin the cluster allows. */
export async function startRuntimes(
  settings: Settings,
  pageUrl: string,
  onEnd: (close: () => unknown) => void,
): Promise<Run> {
  const cwd = mkdtempSync(join(tmpdir(), 'kvorum-web-'));
  onEnd(() => rmSync(cwd, { recursive: true }));
  const follow = readFileSync(join(root, 'examples/json/follow.mjs'), 'utf8');
  await build({
    entryPoints: [join(import.meta.dirname, 'steps-main.ts')],
    outfile: join(cwd, 'steps.mjs'),
    bundle: true,
    format: 'esm',
    define: { settings: JSON.stringify(settings) },
    banner: { js: follow.replace('export function', 'function') },
    plugins: [
      {
        name: 'shipped',
        setup: (bundler) =>
          bundler.onResolve({ filter: /client\/(web|token)\.ts$/ }, ({ path }) => ({
            path: join(root, 'dist/web', path.endsWith('web.ts') ? 'index.js' : 'token.js'),
          })),
      },
    ],
  });
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  writeFileSync(join(cwd, 'main.mjs'), main);
  writeFileSync(join(cwd, 'worker.mjs'), worker);
  writeFileSync(join(cwd, 'config.capnp'), workerdConfig(address));

  const workerd = spawn(findWorkerd(), ['serve', 'config.capnp'], {
    cwd,
    env: {},
    stdio: 'ignore',
  });
  onEnd(() => workerd.kill('SIGKILL'));
  const callWorker = async (body: string) =>
    await (await fetch(`http://${address}`, { method: 'POST', body })).json();
  await waitFor('workerd', () =>
    callWorker('').then(
      () => true,
      () => undefined,
    ),
  );

  const browser = await launchChromium();
  onEnd(() => browser.close());
  const page = await browser.newPage();
  // Intercepting requests would also bypass CORS, so it ends once the program is loaded.
  await page.route('**/steps.mjs', (route) => route.fulfill({ path: join(cwd, 'steps.mjs') }));
  await page.goto(pageUrl);
  await page.evaluate(
    "import(origin + '/steps.mjs').then(({ steps }) => { globalThis.steps = steps; })",
  );
  await page.unrouteAll();

  const commands = {
    node: [process.execPath],
    deno: [
      denoPath,
      'run',
      '--allow-net=127.0.0.1',
      '--allow-env=DENO_KV_ACCESS_TOKEN',
      '--unstable-kv',
    ],
    bun: [findBun(), '--no-install'],
  };
  const env = {
    ...bunEnv,
    DENO_DIR: cwd,
    DENO_NO_UPDATE_CHECK: '1',
    DENO_KV_ACCESS_TOKEN: settings.token,
  };
  return async (runtime, step) => {
    if (runtime === 'workerd') return await callWorker(step);
    if (runtime === 'chromium') return await page.evaluate(`steps.${step}('chromium')`);
    const [command = '', ...flags] = commands[runtime];
    const { stdout, stderr } = await promisify(execFile)(
      command,
      [...flags, 'main.mjs', runtime, step],
      { cwd, env, timeout: 120_000 },
    );
    return stderr || (JSON.parse(stdout) as unknown);
  };
}
