/** Runs what a dialog shows, as a user does who copies its blocks into a project that has the packages. */
import { execFile, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { Page } from 'playwright-core';
import { onTestFinished } from 'vitest';
import { denoPath, root } from '../../../system/clients/client-process.ts';
import { freePorts } from '../../../support/free-ports.ts';
import { findWorkerd } from '../../../support/runtimes.ts';
import { waitFor } from '../../../support/wait-for.ts';

/** Returns the output. `token` replaces the placeholder. Only workerd gets `ca`: the others must find it by their snippets. */
export async function runSnippet(
  page: Page,
  runtime: string,
  { ca, token = '' }: { readonly ca: string; readonly token?: string },
): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'kvorum-snippet-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  await page.getByRole('button', { name: runtime, exact: true }).click();
  let variable = '';
  for (const block of await page.locator('dialog figure').all()) {
    const name = (await block.getAttribute('aria-label')) ?? '';
    const text = (await block.locator('pre').innerText()).replace('YOUR_TOKEN', token);
    if (name === '.dev.vars') variable = text;
    writeFileSync(join(cwd, name), text);
  }
  if (runtime === 'Deno') {
    const link = page.getByRole('link', { name: 'Download kvorum.js' });
    const [download] = await Promise.all([page.waitForEvent('download'), link.click()]);
    await download.saveAs(join(cwd, download.suggestedFilename()));
  }
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(root, join(cwd, 'node_modules/kvorum'));
  if (runtime === 'Worker') return await callWorker(cwd, variable, ca);
  const env = {
    PATH: [dirname(denoPath), dirname(process.execPath), process.env['PATH']].join(delimiter),
    DENO_DIR: cwd,
    DENO_NO_UPDATE_CHECK: '1',
    NO_COLOR: '1',
  };
  return (
    await promisify(execFile)('sh', ['-e', 'Shell'], { cwd, env, timeout: 60_000 })
  ).stdout.trim();
}

async function callWorker(cwd: string, variable: string, ca: string): Promise<string> {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const [name, value] = variable.split('=');
  const config = `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [
    (name = "main", worker = (compatibilityDate = "2025-01-01", bindings = [(name = "${name}", text = "${value}")], modules = [
      (name = "worker.mjs", esModule = embed "worker.mjs"),
      (name = "kvorum-web", esModule = embed "node_modules/kvorum/dist/web/index.js")])),
    (name = "internet", network = (allow = ["127.0.0.1/32"], tlsOptions = (trustedCertificates = [${JSON.stringify(ca)}])))],
  sockets = [(name = "http", address = "${address}", http = (), service = "main")]);`;
  writeFileSync(join(cwd, 'config.capnp'), config);
  const workerd = spawn(findWorkerd(), ['serve', 'config.capnp'], {
    cwd,
    env: {},
    stdio: 'ignore',
  });
  try {
    const response = await waitFor('workerd', () =>
      fetch(`http://${address}`).catch(() => undefined),
    );
    return await response.text();
  } finally {
    workerd.kill('SIGKILL');
  }
}
