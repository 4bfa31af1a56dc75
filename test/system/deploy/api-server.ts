/** A real kube-apiserver with its etcd, on loopback. It has no kubelet, so it runs no pod. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { createCa, issueCertificate } from '../../../cmd/init/certificates.ts';
import { isMissing } from '../interop/tools.ts';
import { freePorts } from '../../support/free-ports.ts';

export const lacksApiServer =
  isMissing('kubernetes-server', 'kube-apiserver', ['--version']) ||
  isMissing('etcd', 'etcd', ['--version']);

type Response = {
  readonly status: number | undefined;
  readonly warning: string | undefined;
  readonly body: string;
};

export class ApiServer {
  readonly #directory = mkdtempSync(join(tmpdir(), 'kvorum-api-server-'));
  readonly #token = randomUUID();
  readonly #children: ChildProcess[] = [];
  readonly kubeconfig = join(this.#directory, 'kubeconfig');
  #url = '';
  #ca = '';
  #log = '';

  async start(): Promise<void> {
    const [port = 0, ...etcdPorts] = await freePorts(3);
    const [clientUrl, peerUrl] = etcdPorts.map((each) => `http://127.0.0.1:${each}`);
    const ca = await createCa(Date.now());
    const { cert, key } = await issueCertificate(ca, {
      nodeName: 'api',
      hosts: ['127.0.0.1'],
      nowMs: Date.now(),
      days: 1,
    });
    this.#url = `https://127.0.0.1:${port}`;
    this.#ca = ca.cert;
    const kubeconfig = JSON.stringify({
      clusters: [
        {
          name: 'test',
          cluster: { server: this.#url, 'certificate-authority-data': btoa(ca.cert) },
        },
      ],
      users: [{ name: 'test', user: { token: this.#token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
      'current-context': 'test',
    });
    const tokens = `${this.#token},test,test,system:masters\n`;
    for (const [name, content] of Object.entries({ cert, key, tokens, kubeconfig, ca: ca.cert })) {
      writeFileSync(join(this.#directory, name), content, { mode: 0o600 });
    }
    this.#spawn('etcd', {
      'listen-client-urls': clientUrl,
      'advertise-client-urls': clientUrl,
      'listen-peer-urls': peerUrl,
      'initial-advertise-peer-urls': peerUrl,
      'initial-cluster': `default=${peerUrl}`,
    });
    this.#spawn('kube-apiserver', {
      'etcd-servers': clientUrl,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'endpoint-reconciler-type': 'none',
      'secure-port': port,
      'tls-cert-file': 'cert',
      'tls-private-key-file': 'key',
      'token-auth-file': 'tokens',
      'authorization-mode': 'RBAC',
      'service-account-issuer': this.#url,
      'service-account-key-file': 'cert',
      'service-account-signing-key-file': 'key',
      'service-cluster-ip-range': '10.78.1.0/24',
    });
    while (!(await this.#isReady())) {
      if (this.#children.some(({ exitCode }) => exitCode !== null)) throw new Error(this.#log);
      await setTimeout(200);
    }
  }

  /** Runs these controllers of kube-controller-manager. */
  startControllers(names: readonly string[]): void {
    this.#spawn('kube-controller-manager', {
      kubeconfig: this.kubeconfig,
      controllers: names.join(','),
      'leader-elect': 'false',
      'secure-port': 0,
    });
  }

  /** For a program that calls the server with `token`. */
  accessWith(token: string): { url: string; caFile: string; tokenFile: string } {
    const [caFile, tokenFile] = [join(this.#directory, 'ca'), join(this.#directory, randomUUID())];
    writeFileSync(tokenFile, token);
    return { url: this.#url, caFile, tokenFile };
  }

  async call(method: string, path: string, body?: object): Promise<Response> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const headers = { authorization: `Bearer ${this.#token}`, 'content-type': type };
    const sent = request(`${this.#url}${path}`, { method, headers, ca: this.#ca }).end(
      JSON.stringify(body),
    );
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    return {
      status: response.statusCode,
      warning: response.headers.warning,
      body: await text(response),
    };
  }

  /** Rejects unless the server accepts the object without a warning. */
  async create(path: string, object: object): Promise<void> {
    const { status, warning, body } = await this.call('POST', path, object);
    if (status !== 201 || warning !== undefined) throw new Error(`${path}: ${warning ?? body}`);
  }

  async close(): Promise<void> {
    for (const child of this.#children) if (child.kill('SIGKILL')) await once(child, 'close');
    rmSync(this.#directory, { recursive: true });
  }

  async #isReady(): Promise<boolean> {
    return (await this.call('GET', '/readyz').catch(() => undefined))?.status === 200;
  }

  #spawn(program: string, flags: Readonly<Record<string, string | number | undefined>>): void {
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    const child = spawn(program, args, {
      cwd: this.#directory,
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    child.stderr.on('data', (chunk) => (this.#log = `${this.#log}${String(chunk)}`.slice(-2000)));
    this.#children.push(child);
  }
}
