/**
 * A first program for each runtime. It does only what its token may do, and the token stays out of its source.
 * The commands use no shell variables, because shells differ in those.
 */
import type { Part } from '../../server/data/types.ts';
import { keyLiteral } from '../data/text.tsx';
import { pathOf } from '../data/view.ts';

export type Access = {
  readonly token: string;
  readonly isReadOnly: boolean;
  readonly prefix: readonly Part[];
};
type Settings = Access & {
  readonly urls: readonly string[];
  readonly caFile: string | null;
  readonly fragment: string;
  readonly isCaMissing: boolean;
  readonly version: string;
};

export type Snippet = {
  readonly runtime: string;
  /** The lines of each file or command, by its title. */
  readonly blocks: Readonly<Record<string, readonly string[]>>;
  readonly note: string;
  /** Whether the program imports kvorum.js. */
  readonly needsFile?: boolean;
};

const tokenVariable = 'DENO_KV_ACCESS_TOKEN';
/** A name that no application uses, so that the example overwrites nothing. */
const samplePart: Part = { type: 'string', text: 'kvorum-example', segment: 'kvorum-example' };
const userKey = `["users", userId, "${samplePart.text}"]`;

export function snippetsOf(settings: Settings, withPages: boolean): readonly Snippet[] {
  return [deno, node, worker, ...(withPages ? [page, react] : []), curl].map((write) =>
    write(settings),
  );
}

function deno(settings: Settings): Snippet {
  const { urls, fragment, caFile, isCaMissing } = settings;
  const cert = isCaMissing ? ` --cert ${quote(caFile ?? '')}` : '';
  return {
    runtime: 'Deno',
    blocks: {
      'main.ts': [
        'import "./kvorum.js";',
        '',
        'const kv = await Deno.openKv();',
        ...calls(settings, 'console.log'),
        'kv.close();',
      ],
      // Without the quotes, Node.js would cut the value at its `#`.
      '.env': [`DENO_KV_DEFAULT_PATH='${urls[0]}${fragment}'`, ...variables(settings)],
      Shell: [`deno run --env-file=.env${cert} --allow-net --allow-env main.ts`],
    },
    note: 'Save kvorum.js beside the program, which then also runs in Node.js and Bun. The command “kvorum connect” writes that file and .env for you.',
    needsFile: true,
  };
}

function node(settings: Settings): Snippet {
  const { caFile } = settings;
  const tls =
    caFile === null ? [] : [`  tls: { ca: readFileSync(${JSON.stringify(caFile)}, "utf8") },`];
  return {
    runtime: 'Node.js',
    blocks: {
      'main.mjs': [
        ...(caFile === null ? [] : ['import { readFileSync } from "node:fs";']),
        'import { openKv } from "kvorum";',
        '',
        ...open(settings, `process.env.${tokenVariable}`, tls),
        ...calls(settings, 'console.log'),
        'kv.close();',
      ],
      '.env': variables(settings),
      Shell: ['node --env-file=.env main.mjs'],
    },
    note: `The package is not on the npm registry. Install kvorum-${settings.version}.tgz, which “npm pack” writes in a checkout.`,
  };
}

function worker(settings: Settings): Snippet {
  const body = [
    ...open(settings, `env.${tokenVariable}`),
    ...calls(settings, 'return Response.json'),
  ];
  return {
    runtime: 'Worker',
    blocks: {
      'worker.mjs': [
        'import { openKv } from "kvorum-web";',
        '',
        'export default {',
        '  async fetch(request, env) {',
        ...body.map((line) => `    ${line}`),
        '  },',
        '};',
      ],
      '.dev.vars': variables(settings),
    },
    note: `${webPackage(settings)} A hosted worker needs the token as a secret, and a public address with a public certificate.`,
  };
}

function page(settings: Settings): Snippet {
  return {
    runtime: 'Page',
    blocks: {
      'main.js': [
        'import { openKv } from "kvorum-web";',
        'import { getToken, userId } from "./auth.js"; // your identity library',
        '',
        ...open(settings, '() => getToken()'),
        `const key = ${userKey};`,
        'try {',
        '  await kv.set(key, "hello");',
        '  document.body.textContent = (await kv.get(key)).value;',
        '} catch (error) {',
        '  document.body.textContent = error.message;',
        '}',
      ],
    },
    note: pageNote(settings),
  };
}

function react(settings: Settings): Snippet {
  return {
    runtime: 'React',
    blocks: {
      'app.jsx': [
        'import { useState } from "react";',
        'import { openKv } from "kvorum-web";',
        'import { KvProvider, useConnection, useEntry, useKv } from "kvorum-web/react";',
        'import { useAuth } from "./auth.js"; // your identity library; these names are Clerk’s',
        '',
        `const url = "${settings.urls[0]}";`,
        '',
        'export function App() {',
        '  const { getToken, userId } = useAuth();',
        '  const token = (fresh = false) => getToken({ skipCache: fresh });',
        '  return (',
        '    <KvProvider openKv={openKv} endpoints={url} user={userId} token={token}>',
        '      {userId && <Example userId={userId} />}',
        '    </KvProvider>',
        '  );',
        '}',
        '',
        'function Example({ userId }) {',
        '  const kv = useKv();',
        `  const key = ${userKey};`,
        '  const { value, error } = useEntry(kv, key);',
        '  const isOffline = useConnection(kv) === "offline";',
        '  const [saveError, setSaveError] = useState();',
        '  const problem = (isOffline && kv.connection.error) || error || saveError;',
        '  const save = () => kv.set(key, "hello").then(() => setSaveError(undefined), setSaveError);',
        '  return (',
        '    <>',
        '      <button onClick={save}>{value ?? "Save"}</button>',
        '      {problem && <p role="alert">{problem.message}</p>}',
        '    </>',
        '  );',
        '}',
      ],
    },
    note: pageNote(settings),
  };
}

function pageNote(settings: Settings): string {
  return (
    'Never put a stored token in a page. Trust your identity provider on the Issuers page, with users/$sub/ for reading and writing, ' +
    `or let your backend sign tokens (docs/guide/users.md). The nodes need the page’s origin in --cors-origins. ${webPackage(settings)}`
  );
}

function webPackage({ version }: Settings): string {
  return `The package is not on the npm registry. Install kvorum-web-${version}.tgz, which “npm run pack:web” writes in a checkout.`;
}

function curl({ urls, caFile, token, isReadOnly, prefix }: Settings): Snippet {
  const path = pathOf([...prefix, samplePart]);
  // Other characters mean something in a URL's path, or to the shell.
  const key = /^[\w/-]+$/.test(path) ? `/${path}` : `?key=${encodeURIComponent(path)}`;
  const list = prefix.length === 0 ? '' : `prefix=${encodeURIComponent(pathOf(prefix))}&`;
  const command = `curl${caFile === null ? '' : ` --cacert ${quote(caFile)}`} -H "@headers.txt"`;
  const base = `${urls[0]}/v2/json`;
  const entry = quote(`${base}/keys${key}`);
  return {
    runtime: 'curl',
    blocks: {
      'headers.txt': [`Authorization: Bearer ${token}`],
      ...(!isReadOnly && { 'value.json': ['"hello"'] }),
      Shell: isReadOnly
        ? [`${command} ${quote(`${base}/list?${list}limit=10`)}`]
        : [`${command} -X PUT ${entry} -d "@value.json"`, `${command} ${entry}`],
    },
    note: `${base}/openapi.json describes every route. In Windows PowerShell, type curl.exe.`,
  };
}

function open({ urls }: Settings, token: string, more: readonly string[] = []): readonly string[] {
  const endpoints =
    urls.length === 1
      ? [`  endpoints: ["${urls[0]}"],`]
      : ['  endpoints: [', ...urls.map((url) => `    "${url}",`), '  ],'];
  return ['const kv = await openKv({', ...endpoints, `  token: ${token},`, ...more, '});'];
}

function calls({ isReadOnly, prefix }: Access, show: string): readonly string[] {
  return [
    `const key = ${keyLiteral([...prefix, samplePart])};`,
    ...(isReadOnly ? [] : ['await kv.set(key, "hello");']),
    `${show}((await kv.get(key)).value);`,
  ];
}

function variables({ token }: Settings): readonly string[] {
  return [`${tokenVariable}=${token}`];
}

/** Every shell has double quotes. Only a POSIX shell can hide what is special within them. */
function quote(word: string): string {
  const isWindowsPath = /^(?:[a-z]:|\\)\\/i.test(word);
  if (isWindowsPath || !/["$`!\\]/.test(word)) return `"${word}"`;
  return `'${word.replaceAll(/['\\]/g, String.raw`'\$&'`)}'`;
}
