/** Finds the database that the arguments of `Deno.openKv`, or those of `@deno/kv`, stand for. */
import { readFileSync } from 'node:fs';
import * as tls from 'node:tls';
import { toObject } from '../../base/realms.ts';
import { realDeno } from '../../base/runtime.ts';
import { findCaProblem } from '../../net/index.ts';
import type { Kv } from '../kv.ts';
import { nativeRuntime } from '../native/runtime.ts';
import { openPatiently } from '../open-kv.ts';
import { looksLikeAddress, memoryPath, resolveCluster, urlsOf } from '../target.ts';
import type { ClusterTarget, OpenPathOptions } from '../target.ts';
import { splitFragment } from '../transport/url-fragment.ts';
import { keepingBuffers } from './buffers.ts';
import { checkCodec } from './given-codec.ts';
import { locate } from './locate.ts';
import type { OpenOptions } from './types.ts';
import { processVariable, settingsOf } from './variables.ts';

const codec = keepingBuffers(nativeRuntime.codec);

/** Without these, the program would silently reach another database, or reach it in another way. */
const refusedOptions = {
  token: 'pass accessToken',
  database: "name the database in the URL's path",
  tls: 'set DENO_CERT',
  fetcher: 'the client does not use fetch',
};

/** Opens the client behind Deno's API. As in Deno, its calls have no time limit. */
export async function openClient(path?: unknown, given?: unknown): Promise<Kv> {
  const options: OpenOptions = { ...toObject(given) };
  for (const [name, advice] of Object.entries(refusedOptions)) {
    if (options[name] !== undefined) throw new TypeError(`openKv has no option ${name}: ${advice}`);
  }
  checkCodec(options, codec);
  return await openPatiently({ ...targetOf(path, options), timeoutMs: Infinity }, codec);
}

function targetOf(given: unknown, options: OpenOptions): ClusterTarget | OpenPathOptions {
  if (options.implementation === 'in-memory' || given === memoryPath) return { path: memoryPath };
  if (options.inMemory === true || (options.implementation === 'sqlite' && !given)) {
    if (urlsOf([String(given)])) throw new TypeError('openKv: pass either a URL or inMemory');
    return { path: memoryPath };
  }
  const name = given ?? processVariable('DENO_KV_DEFAULT_PATH');
  if (name === undefined) {
    if (processVariable('KVORUM_ENDPOINT') !== undefined) return clusterAt(undefined, options);
    throw new TypeError(
      `openKv needs a database: ${realDeno ? 'allow access to the environment, and ' : ''}set DENO_KV_DEFAULT_PATH to a node's URL, and DENO_KV_ACCESS_TOKEN. For tests, set the path to :memory:`,
    );
  }
  if (typeof name !== 'string' || name === '') throw new TypeError('Filename cannot be empty');
  if (name === memoryPath) return { path: name };
  const path = `${processVariable('DENO_KV_PATH_PREFIX') ?? ''}${name}`;
  if (urlsOf([path.trim()])) return clusterAt(path.trim(), options, given === name);
  if (path.startsWith(':'))
    throw new TypeError("Filename cannot start with ':' unless prefixed with './'");
  const hasToken = given !== name && processVariable('DENO_KV_ACCESS_TOKEN') !== undefined;
  const isHost = hasToken && /^[\w-]+(?:\.[\w-]+)*\.(?!db|sqlite|kv$)[a-z]+(?:$|\/)/i.test(path);
  if (options.implementation === 'remote' || looksLikeAddress(path) || isHost)
    throw new TypeError(
      `openKv: ${JSON.stringify(splitFragment(path).url)} is no URL like http://127.0.0.1:4512`,
    );
  return { path };
}

/** The other variables describe the default database, so they apply to no other URL. */
function clusterAt(url: string | undefined, options: OpenOptions, isGiven = false): ClusterTarget {
  const located = url === undefined ? undefined : locate(url, processVariable);
  const isDefault = !isGiven || located?.isDefault === true;
  const others = isDefault ? ['KVORUM_ENDPOINT', 'KVORUM_TOKEN_FILE', 'KVORUM_TLS_CA'] : [];
  const env = {
    ...Object.fromEntries(others.map((name) => [name, processVariable(name)])),
    DENO_KV_DEFAULT_PATH: located?.url,
    DENO_KV_ACCESS_TOKEN: processVariable('DENO_KV_ACCESS_TOKEN'),
  };
  const { accessToken } = options;
  const target = resolveCluster([{ env, accessToken, ...settingsOf(processVariable) }]);
  const isSecure = target.endpoints.some((endpoint) => endpoint.startsWith('https:'));
  const ca = isSecure && target.tls === undefined ? (located?.ca ?? withExtraCa()) : undefined;
  const named = target.named ?? located?.nodes;
  return { ...target, isDenoUrl: true, ...(named && { named }), ...(ca && { tls: { ca } }) };
}

/** Returns the runtime's CAs and one more, as `DENO_CERT` means in Deno, which reads that variable itself. */
function withExtraCa(): string | undefined {
  const names = realDeno ? ['KVORUM_TLS_CA'] : ['DENO_CERT', 'KVORUM_TLS_CA'];
  const [file] = names.flatMap((name) => processVariable(name) ?? []);
  if (file === undefined) return undefined;
  const extra = readFileSync(file, 'utf8');
  const problem = findCaProblem(extra);
  if (problem !== undefined) throw new TypeError(`openKv: ${file} ${problem}`);
  const { getCACertificates }: { getCACertificates?: () => readonly string[] } = toObject(tls);
  return [extra, ...(getCACertificates?.() ?? tls.rootCertificates)].join('\n');
}
