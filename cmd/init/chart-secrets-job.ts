/**
 * The Helm chart's job that generates its Secrets inside the cluster. It never replaces a token or the CA, so it may
 * run any number of times. Arguments: the URL of the namespace's Secrets, a file with a token for it, and the `Plan`.
 */
import { createHash, randomBytes, X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { SystemClock } from '../../base/system.ts';
import { generateToken } from '../access-token.ts';
import { createCa, issueCertificate } from './certificates.ts';
import type { KeyPair } from './certificates.ts';

type Strings = Readonly<Record<string, string>>;
type Plan = {
  readonly name: string;
  readonly labels: Strings;
  readonly hasAuth: boolean;
  readonly tls?: { readonly hosts: readonly string[]; readonly days: number };
};
type Secret = { readonly metadata: { readonly annotations?: Strings }; readonly data?: Strings };

const requestMs = 30_000;
const renewAfterMs = 365 * 86_400_000;
const authKeys = ['cluster-secret', 'admin-token', 'metrics-token', 'token'];
/** A Secret that an earlier chart generated leaves the release when this job takes over, and would be deleted. */
const keep = {
  'helm.sh/resource-policy': 'keep',
  'argocd.argoproj.io/sync-options': 'Prune=false',
};

const [url = '', tokenPath = '', planText = ''] = process.argv.slice(2);
// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the chart writes it
const plan = JSON.parse(planText) as Plan;
const token = await readFile(tokenPath, 'utf8');
const nowMs = new SystemClock().wall();

if (plan.hasAuth) {
  const stored = await load('auth');
  const generated = Object.fromEntries(
    authKeys.map((key) => [key, btoa(generateToken(randomBytes))]),
  );
  await save('auth', stored, { ...generated, ...stored?.data });
}
if (plan.tls !== undefined) await ensureCertificate(await ensureCa(), plan.tls);

async function ensureCa(): Promise<KeyPair> {
  const stored = await load('ca');
  const ca = stored === undefined ? await createCa(nowMs) : pairOf(stored);
  await save('ca', stored, dataOf(ca));
  return ca;
}

/** Issues it again if its names, days or CA change, and after a year. */
async function ensureCertificate(
  ca: KeyPair,
  { hosts, days }: NonNullable<Plan['tls']>,
): Promise<void> {
  const stored = await load('tls');
  const inputs = createHash('sha256')
    .update(JSON.stringify([hosts, days, ca.cert]))
    .digest('hex');
  if (stored?.metadata.annotations?.['kvorum/inputs'] === inputs) {
    const { validFrom } = new X509Certificate(pairOf(stored).cert);
    if (nowMs < Date.parse(validFrom) + renewAfterMs) return;
  }
  const request = { nodeName: plan.name, hosts: [...hosts, '127.0.0.1'], nowMs, days };
  const data = { ...dataOf(await issueCertificate(ca, request)), 'ca.crt': btoa(ca.cert) };
  await save('tls', stored, data, { 'kvorum/inputs': inputs, 'kvorum/days': String(days) });
}

function pairOf({ data }: Secret): KeyPair {
  return { cert: atob(data?.['tls.crt'] ?? ''), key: atob(data?.['tls.key'] ?? '') };
}

function dataOf({ cert, key }: KeyPair): Strings {
  return { 'tls.crt': btoa(cert), 'tls.key': btoa(key) };
}

async function load(suffix: string): Promise<Secret | undefined> {
  const response = await call('GET', `/${plan.name}-${suffix}`);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the API server validates Secrets
  return response.ok ? ((await response.json()) as Secret) : undefined;
}

/** Fails if the Secret has changed since `stored` was read, whose metadata holds its version. */
async function save(
  suffix: string,
  stored: Secret | undefined,
  data: Strings,
  notes: Strings = {},
): Promise<void> {
  const name = `${plan.name}-${suffix}`;
  const annotations = { ...keep, ...stored?.metadata.annotations, ...notes };
  const metadata = { name, labels: plan.labels, ...stored?.metadata, annotations };
  const type = 'tls.crt' in data ? 'kubernetes.io/tls' : 'Opaque';
  const secret = { type, ...stored, metadata, data };
  await (stored === undefined ? call('POST', '', secret) : call('PUT', `/${name}`, secret));
}

async function call(method: string, path: string, body?: object): Promise<Response> {
  const response = await fetch(url + path, {
    method,
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    signal: AbortSignal.timeout(requestMs),
    ...(body && { body: JSON.stringify(body) }),
  });
  if (response.ok || (method === 'GET' && response.status === 404)) return response;
  throw new Error(
    `${method} ${url}${path} failed with ${response.status}: ${await response.text()}`,
  );
}
