/** Runs the chart's jobs that call Kubernetes, as processes of this machine. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { LocalProcess } from '../../../tools/launcher/index.ts';
import type { ApiServer } from './api-server.ts';
import { chart } from './helm.ts';
import type { Manifest } from './helm.ts';

type JobSpec = {
  template: {
    spec: { serviceAccountName: string; containers: [{ command: string[]; args: string[] }] };
  };
};
type Job = { metadata: { name: string; uid: string }; spec: JobSpec };
type Access = { readonly url: string; readonly tokenFile: string; readonly caFile?: string };

const jobsPath = '/apis/batch/v1/namespaces/shop/jobs';

function start({ template }: JobSpec, access: Access, onOutput: (text: string) => void) {
  const [{ command, args }] = template.spec.containers;
  const words = [...command.slice(1), ...args].map((word) =>
    word
      .replace(/^\/opt\/kvorum/, join(chart, '../../..'))
      .replace(/^https:\/\/kubernetes\.default\.svc/, access.url)
      .replace(/^\/etc\/account\/token$/, access.tokenFile),
  );
  const environment = { NODE_EXTRA_CA_CERTS: access.caFile };
  return new LocalProcess([process.execPath, ...words], {
    kind: 'captured',
    cwd: chart,
    environment,
    onOutput,
  });
}

/** Returns the Secrets that the job among `manifests` creates in an empty namespace. */
export async function generateSecrets(
  manifests: readonly Manifest[],
): Promise<readonly Manifest[]> {
  const secrets: Manifest[] = [];
  const server = createServer((request, response) => {
    if (request.method === 'GET') response.writeHead(404).end();
    else void json(request).then((body) => response.end(String(secrets.push(body as Manifest))));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const job = manifests.find(
    ({ kind, metadata }) => kind === 'Job' && metadata.name === 'kvorum-secrets',
  );
  let output = '';
  const access = { url, tokenFile: '/dev/null' };
  const { code } = await start(job?.spec as JobSpec, access, (text) => (output += text)).exited;
  server.close();
  if (code !== 0) throw new Error(output);
  return secrets;
}

/** Takes the place of the Job controller and the kubelets: runs each Job once, with the rights of its account. */
export class JobRunner {
  readonly #server: ApiServer;
  readonly #started = new Map<string, LocalProcess>();
  readonly #loop: Promise<void>;
  #isClosed = false;
  /** Of all jobs. */
  output = '';

  constructor(server: ApiServer) {
    this.#server = server;
    this.#loop = this.#poll();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#loop;
  }

  async #poll(): Promise<void> {
    const reports: Promise<void>[] = [];
    for (; !this.#isClosed; await setTimeout(100)) {
      const { body } = await this.#server.call('GET', jobsPath);
      const { items } = JSON.parse(body) as { items: Job[] };
      for (const [uid, child] of this.#started)
        if (!items.some(({ metadata }) => metadata.uid === uid)) child.signal('SIGKILL');
      for (const job of items.filter(({ metadata }) => !this.#started.has(metadata.uid))) {
        const child = await this.#start(job);
        if (child !== undefined) reports.push(this.#report(job, child));
      }
    }
    for (const child of this.#started.values()) child.signal('SIGKILL');
    await Promise.all(reports);
  }

  /** Returns undefined while the job's account does not exist. */
  async #start({ metadata, spec }: Job): Promise<LocalProcess | undefined> {
    const account = `/api/v1/namespaces/shop/serviceaccounts/${spec.template.spec.serviceAccountName}`;
    const { status, body } = await this.#server.call('POST', `${account}/token`, {});
    if (status !== 201) return undefined;
    const { token } = (JSON.parse(body) as { status: { token: string } }).status;
    const child = start(spec, this.#server.accessWith(token), (text) => (this.output += text));
    this.#started.set(metadata.uid, child);
    return child;
  }

  async #report({ metadata: { name, uid } }: Job, child: LocalProcess): Promise<void> {
    const isDone = (await child.exited).code === 0;
    const now = new Date().toISOString();
    const types = isDone ? ['SuccessCriteriaMet', 'Complete'] : ['FailureTarget', 'Failed'];
    const status = {
      startTime: now,
      ...(isDone ? { completionTime: now, succeeded: 1 } : { failed: 1 }),
      conditions: types.map((type) => ({ type, status: 'True' })),
    };
    await this.#server.call('PATCH', `${jobsPath}/${name}/status`, { metadata: { uid }, status });
  }
}
