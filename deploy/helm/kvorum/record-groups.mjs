// Waits until each StatefulSet has a ready pod, and then forbids its pods to begin a new cluster.
import { readFileSync } from 'node:fs';

const [server, tokenFile, namespace, ...sets] = process.argv.slice(1);

async function call(method, path, body) {
  const response = await fetch(server + path, {
    method,
    body,
    // Kubernetes renews the token, and the pods may wait for their machines for days.
    headers: {
      authorization: `Bearer ${readFileSync(tokenFile, 'utf8')}`,
      'content-type': 'application/merge-patch+json',
    },
    signal: AbortSignal.timeout(10_000),
  });
  if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
  return await response.json();
}

async function record(set) {
  const { status } = await call('GET', `/apis/apps/v1/namespaces/${namespace}/statefulsets/${set}`);
  if (!status?.readyReplicas) return false;
  const change = JSON.stringify({ data: { KVORUM_BOOTSTRAP: 'false' } });
  await call('PATCH', `/api/v1/namespaces/${namespace}/configmaps/${set}-bootstrapped`, change);
  return true;
}

function report(error) {
  process.stderr.write(`${error}\n`);
  return false;
}

// Process 1 ignores a signal that has no handler.
process.on('SIGTERM', () => process.exit(1));
await Promise.all(
  sets.map(async (set) => {
    while (!(await record(set).catch(report)))
      await new Promise((resolve) => setTimeout(resolve, 1000));
  }),
);
