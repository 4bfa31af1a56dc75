/** Reads the variables that `kvorum up` and `kvorum init` write. A token goes only to the address that it was set with. */

export type ReadVariable = (name: string) => string | undefined;

type FromEnvironment = {
  readonly endpoints: string;
  /** gRPC addresses beside a URL. They are used only if they prove to be in the URL's cluster. */
  readonly named?: string | undefined;
  readonly token?: string | undefined;
  readonly tokenFile?: string | undefined;
  readonly caFile?: string | undefined;
};

/** Resolves the argument of `Deno.openKv` as Deno does. Returns undefined for a local database. */
export function denoUrlOf(path: unknown, env: ReadVariable): string | undefined {
  const given = path ?? env('DENO_KV_DEFAULT_PATH');
  if (typeof given !== 'string' || given === '') return undefined;
  const target = `${env('DENO_KV_PATH_PREFIX') ?? ''}${given}`;
  return /^https?:\/\//.test(target) ? target : undefined;
}

/** A blank variable counts as unset. */
export function variablesOf(env: object): ReadVariable {
  return (name) => {
    const value: unknown = Reflect.get(env, name);
    return (typeof value === 'string' && value.trim()) || undefined;
  };
}

/** Deno's URL comes first: it is meant for programs, and may name a database. Throws `TypeError` if there is no address. */
export function readEnvironment(env: ReadVariable, hasSockets: boolean): FromEnvironment {
  const url = denoUrlOf(undefined, env);
  const token = env('DENO_KV_ACCESS_TOKEN');
  const [named, tokenFile, caFile] = hasSockets
    ? ['KVORUM_ENDPOINT', 'KVORUM_TOKEN_FILE', 'KVORUM_TLS_CA'].map(env)
    : [];
  if (url !== undefined)
    return { endpoints: url, named, token, caFile: url.startsWith('https:') ? caFile : undefined };
  if (named !== undefined) return { endpoints: named, token, tokenFile, caFile };
  throw new TypeError(
    `openKv: env has no URL in DENO_KV_DEFAULT_PATH${hasSockets ? ', and no KVORUM_ENDPOINT' : ''}`,
  );
}
