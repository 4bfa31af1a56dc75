/** nginx with the configuration in docs/operations/proxy.md. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { certificateFile, tlsFiles } from '../cluster/kv-cluster.ts';
import { freePorts } from '../free-ports.ts';
import { Nginx } from './nginx.ts';

export function readNginxExample(checkout: string): string {
  const page = readFileSync(join(checkout, 'docs/operations/proxy.md'), 'utf8');
  return /^```nginx\n([\s\S]*?)^```$/m.exec(page)?.[1] ?? '';
}

/** Replaces the address of the n-th server by the n-th of `addresses`, or removes its line. */
const servers = (addresses: readonly string[]) => (_: string, node: string, rest: string) => {
  const address = addresses[Number(node) - 1];
  return address === undefined ? '' : `server ${address}${rest}`;
};

/** Starts nginx with `config`, replacing only addresses, file paths and the certificate's host name. */
export async function startNginx(config: string, http: readonly string[], grpc: readonly string[]) {
  const [port] = await freePorts(1);
  const local = config
    .replaceAll(/server 10\.0\.0\.(\d):4512(.*?;)/g, servers(http))
    .replaceAll(/server 10\.0\.0\.(\d):4513(.*?;)/g, servers(grpc))
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replaceAll(/\/etc\/nginx\/kvorum\/(?:ca|proxy-cert)\.pem/g, certificateFile)
    .replace('/etc/nginx/kvorum/proxy-key.pem', tlsFiles.key)
    .replaceAll('kvorum.internal', 'localhost');
  if (local.includes('10.0.0.')) throw new Error('an address of the example was not replaced');
  return Object.assign(await Nginx.start(local), { url: `https://127.0.0.1:${port}` });
}
