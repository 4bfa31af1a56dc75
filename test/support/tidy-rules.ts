/**
 * The rules of test/tidy.test.ts, as pure functions from a tree to a list of problems. The three tables list
 * the folders, packages and built-ins that each folder may import.
 */

/** Maps a path relative to the root, with slashes, to the file's text. */
export type Tree = ReadonlyMap<string, string>;

/** Allows every import. */
const anything = '*';
type Allowed = readonly string[] | typeof anything;

/** Which folder may import which. A file belongs to the longest folder that contains it. */
const folderImports: Readonly<Record<string, Allowed>> = {
  'protos/gen': ['protos'],
  protos: ['base'],
  base: [],
  'raft/core': ['base'],
  raft: ['raft/core', 'base'],
  storage: [
    'storage/disk',
    'storage/wal',
    'storage/engine',
    'storage/kv',
    'base',
    'raft',
    'api/model',
  ],
  'storage/disk': ['storage', 'base'],
  'storage/wal': ['storage', 'storage/disk', 'raft', 'base'],
  'storage/engine': ['storage', 'storage/disk', 'base'],
  'storage/kv': [
    'storage',
    'storage/engine',
    'storage/wal',
    'raft',
    'base',
    'protos/gen',
    'api/indexed-fields',
    'api/model',
  ],
  'storage/backup': ['net', 'storage', 'raft', 'base', 'api/model'],
  'storage/backup/continuous': ['storage/backup', 'base', 'api', 'api/model', 'storage', 'raft'],
  api: ['protos', 'protos/gen', 'base', 'api/model'],
  'api/model': ['base', 'protos/gen'],
  'api/values': ['base'],
  'api/indexed-fields': ['base', 'api/model', 'api/values'],
  net: ['base'],
  service: [
    'api',
    'api/tagged-json',
    'api/values',
    'storage',
    'raft',
    'base',
    'api/model',
    'storage/backup/continuous',
  ],
  rpc: [
    'api/values',
    'api/tagged-json',
    'storage/backup',
    'service',
    'net',
    'api',
    'storage',
    'raft',
    'base',
    'protos',
    'protos/gen',
    'api/model',
  ],
  node: [
    'rpc',
    'service',
    'net',
    'api',
    'storage',
    'raft',
    'base',
    'api/model',
    'storage/backup/continuous',
  ],
  'node/metrics': ['rpc', 'api', 'api/model', 'storage', 'raft', 'base'],
  // `unportableClient` is stricter for the files that `Kv` reaches.
  'client/core': ['client/transport', 'net', 'api', 'base', 'protos', 'protos/gen', 'api/model'],
  'client/transport': ['client/core', 'net', 'api', 'base', 'protos/gen', 'api/model'],
  client: [
    'api/indexed-fields',
    'api/tagged-json',
    'client/core',
    'client/transport',
    'node',
    'net',
    'api',
    'api/values',
    'base',
    'api/model',
  ],
  'verify/sim': [
    'client',
    'client/core',
    'node',
    'rpc',
    'service',
    'api',
    'storage',
    'raft',
    'base',
    'api/model',
    'api/values',
    'storage/backup',
    'storage/backup/continuous',
  ],
  'api/tagged-json': ['api/values', 'base', 'api/model'],
  'tools/transfer': [
    'net',
    'protos',
    'protos/gen',
    'api/tagged-json',
    'client/core',
    'storage/kv',
    'api',
    'api/values',
    'base',
    'api/model',
  ],
  'tools/browse': ['tools/transfer', 'client/core', 'base', 'api/model'],
  'tools/undo': [
    'tools/transfer',
    'storage',
    'storage/backup',
    'raft',
    'client/core',
    'api',
    'api/model',
    'api/tagged-json',
    'base',
  ],
  'tools/doctor': ['net', 'api/model', 'api', 'base'],
  'tools/launcher': [],
  'tools/console': ['tools/console/server'],
  'tools/console/ui': ['tools/console/server'],
  'tools/console/server': [
    'tools/browse',
    'tools/doctor',
    'tools/launcher',
    'tools/transfer',
    'api/tagged-json',
    'client/core',
    'net',
    'api',
    'api/values',
    'base',
    'api/model',
  ],
  'verify/chaos': [
    'rpc',
    'protos/gen',
    'tools/transfer',
    'storage/backup',
    'tools/doctor',
    'node',
    'tools/launcher',
    'client',
    'client/core',
    'api',
    'verify/sim',
    'storage',
    'base',
    'api/model',
    'api/tagged-json',
  ],
  cmd: [
    'storage/backup',
    'storage/backup/continuous',
    'verify/chaos',
    'tools/browse',
    'tools/console',
    'tools/doctor',
    'tools/launcher',
    'node/metrics',
    'api/tagged-json',
    'tools/transfer',
    'tools/undo',
    'verify/sim',
    'client/core',
    'node',
    'rpc',
    'service',
    'net',
    'api',
    'api/values',
    'storage',
    'raft',
    'base',
    'protos/gen',
    'api/model',
  ],
  bin: [],
  deploy: [],
  examples: [],
  'examples/client': [],
  'examples/game': [],
  'examples/grpc': [],
  'examples/guestbook': [],
  'examples/tokens': [],
  scripts: anything,
  test: anything,
  '.': [],
};

/** npm packages per folder. */
const packages: Readonly<Record<string, Allowed>> = {
  'storage/engine': ['classic-level'],
  'storage/kv': ['croner'],
  'storage/backup': ['@aws-sdk/client-s3', 'age-encryption'],
  rpc: ['@grpc/grpc-js'],
  'node/metrics': ['prom-client'],
  'api/tagged-json': ['jsonc-parser'],
  'tools/transfer': [
    '@exodus/bytes',
    '@streamparser/json',
    'csv-parse',
    'csv-stringify',
    'temporal-polyfill',
  ],
  'tools/console/server': ['@hono/node-server', 'hono', 'valibot'],
  'tools/console/ui': [
    '@tanstack/react-query',
    'eventsource-parser',
    'react',
    'react-dom',
    'uplot',
    'wouter',
  ],
  cmd: ['@peculiar/x509', 'commander', 'jose', 'pino', 'reflect-metadata', 'yaml'],
  client: ['express-session', 'jose', 'react', 'unstorage'],
  service: ['jose'],
  'examples/client': ['kvorum'],
  'examples/game': ['kvorum'],
  'examples/grpc': ['@grpc/grpc-js', '@grpc/proto-loader'],
  'examples/guestbook': ['@hono/node-server', 'hono'],
  'examples/tokens': ['jose', 'kvorum'],
  scripts: [
    '@grpc/proto-loader',
    'commander',
    'esbuild',
    'github-slugger',
    'pg',
    'protobufjs',
    'tar',
    'valibot',
    'vite',
  ],
  // knip checks that these are declared and used.
  test: anything,
  '.': ['vitest'],
};

/** `node:` built-ins per folder. */
const builtins: Readonly<Record<string, Allowed>> = {
  'protos/gen': [],
  protos: [],
  base: ['buffer', 'perf_hooks', 'timers', 'zlib'],
  'raft/core': [],
  raft: [],
  storage: ['zlib'],
  'storage/disk': ['fs', 'net', 'path'],
  'storage/wal': ['zlib'],
  'storage/engine': ['zlib'],
  // crypto only to hash: applying must be deterministic.
  'storage/kv': ['crypto', 'zlib'],
  'storage/backup': ['crypto', 'fs', 'path', 'stream', 'tls', 'util', 'zlib'],
  net: ['crypto', 'dns', 'events', 'http', 'https', 'net', 'tls'],
  service: ['crypto'],
  rpc: ['crypto', 'net', 'path', 'tls'],
  'verify/sim': ['crypto', 'path', 'v8', 'zlib'],
  node: ['fs', 'path'],
  'node/metrics': ['module'],
  'tools/transfer': anything,
  'tools/undo': ['crypto', 'sqlite'],
  'tools/launcher': ['child_process', 'fs', 'net', 'path', 'stream', 'timers'],
  'verify/chaos': anything,
  'tools/console/server': anything,
  cmd: anything,
  'client/transport': ['http2', 'net'],
  client: ['buffer', 'crypto', 'fs', 'tls', 'util', 'v8', 'worker_threads'],
  bin: ['fs', 'module', 'path'],
  deploy: ['fs', 'http', 'https'],
  examples: [],
  'examples/client': ['fs'],
  'examples/game': ['crypto', 'events', 'fs', 'http', 'stream', 'util'],
  'examples/grpc': ['url', 'util'],
  'examples/guestbook': [],
  'examples/tokens': [],
  scripts: anything,
  test: anything,
  '.': ['fs'],
};

function isCode(path: string): boolean {
  return /\.(?:tsx?|mjs|js)$/.test(path);
}

/** Removes comments by pattern, without parsing. */
function stripComments(text: string): string {
  return text.replaceAll(/\/\*[\s\S]*?\*\//g, '').replaceAll(/(?<![:'"`])\/\/.*$/gm, '');
}

/** Returns the specifiers that a file imports or re-exports, statically or dynamically. */
export function importsOf(text: string): readonly string[] {
  const code = stripComments(text);
  const patterns = [
    /^\s*(?:import|export)\b[^'";=]*?\bfrom\s*['"]([^'"\n]+)['"]/gm,
    /^\s*import\s*['"]([^'"\n]+)['"]/gm,
    /\bimport\(\s*['"]([^'"\n]+)['"]\s*\)/g,
    /^ *const [^=\n]+ = require\('(node:[^']+)'\);$/gm,
  ];
  return patterns.flatMap((pattern) =>
    [...code.matchAll(pattern)].flatMap(([, specifier]) => specifier ?? []),
  );
}

/** Returns the longest folder of the tables that contains `path`; `.` for files at the root. */
function folderOf(path: string): string | undefined {
  const folders = Object.keys(folderImports).filter((folder) => path.startsWith(`${folder}/`));
  const longest = folders.toSorted((a, b) => b.length - a.length)[0];
  return longest ?? (path.includes('/') ? undefined : '.');
}

/** Resolves a relative specifier against the importing file. */
function resolveImport(from: string, specifier: string): string {
  const parts = from.split('/').slice(0, -1);
  for (const part of specifier.split('/')) {
    if (part === '..') parts.pop();
    else if (part !== '.') parts.push(part);
  }
  return parts.join('/');
}

type Import = {
  readonly file: string;
  readonly folder: string;
  readonly kind: 'relative' | 'builtin' | 'package';
  /** Resolved path, name of the built-in without `node:` and sub-path, or name of the package. */
  readonly target: string;
};

function allImports(tree: Tree): readonly Import[] {
  return [...tree].flatMap(([file, text]) => {
    const folder = isCode(file) ? folderOf(file) : undefined;
    if (folder === undefined) return [];
    return importsOf(text).map((specifier): Import => {
      if (specifier.startsWith('.')) {
        return { file, folder, kind: 'relative', target: resolveImport(file, specifier) };
      }
      const [first = '', second = ''] = specifier.split('/');
      if (first.startsWith('node:')) {
        return { file, folder, kind: 'builtin', target: first.slice('node:'.length) };
      }
      const target = first.startsWith('@') ? `${first}/${second}` : first;
      return { file, folder, kind: 'package', target };
    });
  });
}

function isAllowed(
  table: Readonly<Record<string, Allowed>>,
  folder: string,
  what: string,
): boolean {
  const allowed = table[folder] ?? [];
  return allowed === anything || allowed.includes(what);
}

/** Finds code files in folders that `folderImports` does not list. */
export function unknownFolders(tree: Tree): readonly string[] {
  return [...tree.keys()]
    .filter((path) => isCode(path) && folderOf(path) === undefined)
    .map((path) => `${path} is in a folder without import rules`);
}

/** Finds imports that `folderImports` does not allow, and imports of missing files. */
export function forbiddenImports(tree: Tree): readonly string[] {
  return allImports(tree).flatMap(({ file, folder, kind, target }) => {
    if (kind !== 'relative') return [];
    if (!tree.has(target)) return [`${file} imports ${target}, which does not exist`];
    const targetFolder = folderOf(target) ?? '.';
    if (targetFolder === folder || isAllowed(folderImports, folder, targetFolder)) return [];
    return [`${file} imports ${target}: ${folder} may not import ${targetFolder}`];
  });
}

/** Returns the top-level folder of a file, or the nested one that has its own index. */
function componentOf(path: string): string {
  const nested =
    /^(?:(?:tools|verify)\/\w+|storage\/backup|node\/metrics|api\/(?:model|tagged-json|values))(?=\/)/;
  return nested.exec(path)?.[0] ?? path.split('/')[0] ?? '';
}

/**
 * Across components, only an index.ts, base, protos, the options of files, or what a small client needs of api may be imported.
 * The build replaces client/index.js with a bundle, so the two modules behind it are public instead.
 */
export function indexBypasses(tree: Tree): readonly string[] {
  return allImports(tree).flatMap(({ file, folder, kind, target }) => {
    if (kind !== 'relative' || ['test', 'scripts', '.'].includes(folder)) return [];
    const isInside = componentOf(file) === componentOf(target);
    const isPublic =
      /^client\/(?:web|exports|open-kv)\.ts$|^tools\/transfer\/format\.ts$|^base\/|^protos\/|^api\/(?:(?:queue-)?limits|message-states|schedule-runs|(?:queue-|index-)?methods|ordering-key|wire\/status)\.|\/index\.ts$/.test(
        target,
      );
    const isOwnIndex = isInside && target === `${componentOf(target)}/index.ts`;
    if (isOwnIndex) return [`${file} imports its own folder's index`];
    return isInside || isPublic ? [] : [`${file} imports ${target}, bypassing its index.ts`];
  });
}

/** The entry points that must load quickly, and the packages that only a server needs. */
const lightEntries = ['cmd/main.ts', 'client/index.ts'];
const serverPackage = /^(?:@grpc|classic-level|pino)\b/;
const valueImport = /^(?:import|export)\s(?!type\b)[^'";=]*?\bfrom\s*['"]([^'"\n]+)['"]/gm;

/** The subfolders of storage/kv, lowest first. */
const kvOrder =
  `records model scan memtable backup queue schedule ranges expiry indexes blobs counts usage mutations directory
  catalog results migrations read changes snapshot groups touches validation session load commands prefetch range-checks`.split(
    /\s+/,
  );

/** A subfolder of storage/kv imports values only from lower subfolders. Types, and the files at the top, have no order. */
export function upwardKvImports(tree: Tree): readonly string[] {
  const subfolder = /^storage\/kv\/([^/]+)\//;
  return [...tree].flatMap(([file, text]) => {
    const from = subfolder.exec(file)?.[1];
    if (from === undefined) return [];
    if (!kvOrder.includes(from)) return [`${file}: ${from} has no place in kvOrder`];
    return [...text.matchAll(valueImport)].flatMap(([, specifier = '']) => {
      const to = subfolder.exec(resolveImport(file, specifier))?.[1] ?? from;
      return kvOrder.indexOf(to) > kvOrder.indexOf(from) ? [`${file}: ${from} is below ${to}`] : [];
    });
  });
}

/** CLI commands and the client must not load server packages, which take longer to load than most requests. */
export function eagerServerImports(tree: Tree): readonly string[] {
  return lightEntries.flatMap((entry) => {
    const reached = new Set([entry]);
    const problems: string[] = [];
    // The iteration includes files that are added during it.
    for (const file of reached) {
      for (const [, specifier = ''] of (tree.get(file) ?? '').matchAll(valueImport)) {
        if (specifier.startsWith('.')) reached.add(resolveImport(file, specifier));
        else if (serverPackage.test(specifier)) {
          problems.push(`${entry} loads ${specifier} at startup, through ${file}`);
        }
      }
    }
    return problems;
  });
}

const portableEntries = ['client/kv.ts', 'client/web.ts', 'client/core/queue/queue-calls.ts'];
const portableFile = /^(?:base|protos|api|client(?!\/(?:transport|native|core\/admin)\/))\//;
const nodeGlobal = /\b(?:Buffer|process|NodeJS)\.\w|: Buffer\b|\bsetImmediate\(/;

/** `Kv` and the core run in any runtime: they reach only the contract, also through types. */
export function unportableClient(tree: Tree): readonly string[] {
  const reached = new Set(portableEntries);
  const problems: string[] = [];
  for (const file of reached) {
    const text = tree.get(file) ?? '';
    if (nodeGlobal.test(stripComments(text))) problems.push(`${file} uses a global of Node.js`);
    for (const specifier of importsOf(text)) {
      const target = resolveImport(file, specifier);
      if (specifier.startsWith('.') && portableFile.test(target)) reached.add(target);
      else problems.push(`${file} must be portable, but imports ${specifier}`);
    }
  }
  return problems;
}

export function forbiddenPackages(tree: Tree): readonly string[] {
  return allImports(tree)
    .filter(
      ({ folder, kind, target }) => kind === 'package' && !isAllowed(packages, folder, target),
    )
    .map(({ file, folder, target }) => `${file}: ${folder} may not use the package ${target}`);
}

export function forbiddenBuiltins(tree: Tree): readonly string[] {
  return allImports(tree)
    .filter(
      ({ folder, kind, target }) => kind === 'builtin' && !isAllowed(builtins, folder, target),
    )
    .map(({ file, folder, target }) => `${file}: ${folder} may not use node:${target}`);
}

/** Finds entries in the three tables that no file uses. */
export function unusedAllowances(tree: Tree): readonly string[] {
  const used = new Set(
    allImports(tree).map(({ folder, kind, target }) =>
      kind === 'relative'
        ? `${folder} -> ${folderOf(target) ?? '.'}`
        : `${folder} -> ${kind} ${target}`,
    ),
  );
  const unused = (table: Readonly<Record<string, Allowed>>, kind: string): readonly string[] =>
    Object.entries(table).flatMap(([folder, allowed]) =>
      allowed === anything
        ? []
        : allowed
            .map((name) => `${folder} -> ${kind}${name}`)
            .filter((edge) => !used.has(edge))
            .map((edge) => `${edge} is allowed but never used`),
    );
  return [
    ...unused(folderImports, ''),
    ...unused(packages, 'package '),
    ...unused(builtins, 'builtin '),
  ];
}

const bannedEverywhere: readonly (readonly [RegExp, string])[] = [
  [new RegExp(String.raw`\bFIX\x4dE`), 'unfinished work'],
  [new RegExp(String.raw`\bTOD\x4f\b(?!\(#\d+\))`), 'a task without an issue number'],
  [new RegExp(String.raw`@ts\x2d(?:ignore|nocheck|expect-error)`), 'a suppressed type error'],
];
/** The linter bans the core's other sources of time, randomness and waiting. */
const bannedInCore = /\basync\b|\bawait\b|\bPromise\b/;

export function bannedText(tree: Tree): readonly string[] {
  return [...tree].flatMap(([path, text]) => {
    // The scripts write a suppression into the declarations for CommonJS, and into kvorum.js.
    if (path === 'package-lock.json' || /^scripts\/build-(?:commonjs|client)\.mjs$/.test(path))
      return [];
    const core = path.startsWith('raft/core/') && path.endsWith('.ts');
    const found = bannedEverywhere.filter(([pattern]) => pattern.test(text));
    if (core && bannedInCore.test(stripComments(text)))
      found.push([bannedInCore, 'asynchronous code in the pure core']);
    return found.map(([pattern, why]) => `${path}: ${why} (${pattern.source})`);
  });
}

const oldVersion = /\boldVersions\b|[cC]lusterVersion\s*(?:[<>]=?|[!=]==)\s*[1-5]\b/;

/** Only storage/ replays old logs. All other code runs at the oldest supported cluster version or above. */
export function oldVersionsOutsideStorage(tree: Tree): readonly string[] {
  return [...tree].flatMap(([path, text]) =>
    /^(?!storage\/|test\/).*\.tsx?$/.test(path) && oldVersion.test(text)
      ? [`${path} depends on a cluster version below 6, which only storage/ may know`]
      : [],
  );
}

/** The code that a client or an embedded database runs inside a user's program. */
const guestFile = /^(?:base|client|net|node|raft|rpc|service|storage)\//;
const realmBound: readonly (readonly [files: RegExp, code: RegExp])[] = [
  [/^(?!test\/)/, /\bnew Object\(/],
  [guestFile, /\binstanceof (?:Array|Error|Object|Promise|Uint8Array)\b/],
  [/^client\//, /\binstanceof (?:ArrayBuffer|Blob|Date|Map|RegExp|Set|SharedArrayBuffer)\b/],
];

/** Finds code that fails where a global is replaced, or on an object of another realm. */
export function realmBoundCode(tree: Tree): readonly string[] {
  return [...tree].flatMap(([path, text]) => {
    if (!path.endsWith('.ts') || path.includes('/gen/') || path === 'base/realms.ts') return [];
    return realmBound
      .filter(([files]) => files.test(path))
      .flatMap(([, code]) => code.exec(text) ?? [])
      .map((found) => `${path} has "${found}"; use base/realms.ts`);
  });
}

const messageName = String.raw`(?:\b(?:message|reason|rejection|refusal|problem|warning)|\berrorMessage|(?:[rR]easonOf|\bString)\((?:error|cause)\))`;
/** Trimming at punctuation is allowed, so `replace` and `split` count only with a word in their pattern. */
const messageMatch = new RegExp(
  [
    String.raw`${messageName}\s*\??\.(?:toLowerCase\(\)\.)?(?:includes|startsWith|endsWith|indexOf|search|match|matchAll)\(`,
    String.raw`${messageName}\s*\??\.(?:replace|replaceAll|split)\(\s*(['/\x60])(?:(?!\1).)*[a-z]{3}`,
    String.raw`\.(?:test|exec)\(\s*[\w.?]*${messageName}(?![\w.])`,
    String.raw`${messageName} [!=]== ['\x60][^'\x60]* `,
  ].join('|'),
  'g',
);

/** By file: how many matches are not on Kvorum's sentences, and what they read instead. */
const foreignMatches: Readonly<Record<string, readonly [count: number, source: string]>> = {
  'api/tagged-json/json-node.ts': [1, 'V8'],
  'client/lazy/stand-ins.ts': [1, 'Firefox and Chromium'],
  'client/native/v8-writer.ts': [1, 'V8'],
  'client/preload/install.ts': [1, 'Deno'],
  'client/web/fetch-failure.ts': [6, 'fetch'],
  'cmd/bench/workload.ts': [1, 'the bytes of a request'],
  'cmd/common/usage-errors.ts': [2, 'commander'],
  'storage/backup/format/encryption.ts': [1, 'age'],
  'storage/backup/stores/s3-store.ts': [1, 'Backblaze'],
  'storage/disk/no-space.ts': [1, 'Node.js and LevelDB'],
  'storage/engine/level-errors.ts': [2, 'LevelDB'],
  'storage/kv/validation/record-checks.ts': [1, 'the character set of a stored text'],
  'storage/kv/schedule/cron.ts': [1, 'croner'],
  'tools/transfer/json/record.ts': [1, 'V8'],
};

/** Finds code that depends on the words of a message. It recognizes a message by the name of its variable. */
export function parsedMessages(tree: Tree): readonly string[] {
  return [...tree].flatMap(([path, text]) => {
    if (!isCode(path) || /^test\/|\/gen\/|^base\/pinned-messages\.ts$/.test(path)) return [];
    const found = stripComments(text).match(messageMatch) ?? [];
    const [allowed = 0] = foreignMatches[path] ?? [];
    if (found.length === allowed) return [];
    return `${path} parses ${found.length} messages, not ${allowed} (${found.join(' ')}); decide by a code or reason`;
  });
}

/** Requires exactly one first-level heading per document, on its first line. */
export function wrongHeadings(tree: Tree): readonly string[] {
  return [...tree].flatMap(([path, text]) => {
    if (!path.endsWith('.md')) return [];
    const prose = text.replaceAll(/^```[\s\S]*?^```/gm, '');
    const count = [...prose.matchAll(/^# \S/gm)].length;
    if (count !== 1) return [`${path} has ${count} first-level headings`];
    return text.startsWith('# ') ? [] : [`${path} does not begin with its heading`];
  });
}

/** Finds relative links to missing files or folders. */
export function brokenLinks(tree: Tree): readonly string[] {
  const folders = new Set(
    [...tree.keys()].flatMap((path) => {
      const parts = path.split('/').slice(0, -1);
      return parts.map((_, depth) => parts.slice(0, depth + 1).join('/'));
    }),
  );
  return [...tree].flatMap(([path, text]) => {
    if (!path.endsWith('.md')) return [];
    return [...text.matchAll(/\]\((?!https?:|#)([^)#\s]+)(?:#[^)]*)?\)/g)].flatMap(
      ([, link = '']) => {
        const target = resolveImport(path, link).replace(/\/$/, '');
        return tree.has(target) || folders.has(target)
          ? []
          : [`${path} links to ${link}, which does not exist`];
      },
    );
  });
}

/**
 * Finds TypeScript files outside `include` of tsconfig.json, which would be linted with weaker types. The console's UI
 * has its own.
 */
export function outsideTsconfig(tree: Tree): readonly string[] {
  const text = tree.get('tsconfig.json') ?? '{}';
  const list = /"include":\s*\[([^\]]*)\]/.exec(text)?.[1] ?? '';
  const include = [...list.matchAll(/"([^"]+)"/g)].flatMap(([, entry]) => entry ?? []);
  return [...tree.keys()]
    .filter((path) => /\.tsx?$/.test(path))
    .filter((path) => !path.startsWith('tools/console/ui/'))
    .filter((path) => !include.some((entry) => path === entry || path.startsWith(`${entry}/`)))
    .map((path) => `${path} is not covered by include in tsconfig.json`);
}

const mutationKind = `'(?:set|setBlob|setExpiry|setVersionstampedKey|delete|deleteRange|sum|min|max|increment|boundedIncrement)'`;
const listOfKinds = new RegExp(
  String.raw`kind [!=]== ${mutationKind}\s+(?:\|\||&&)\s+[\w.?]*kind [!=]== ${mutationKind}|${mutationKind}\]\.includes\([\w.]*kind\)`,
);

/** Finds conditions that list kinds of mutations. The compiler would not ask such a list about a new kind. */
export function listedMutationKinds(tree: Tree): readonly string[] {
  return [...tree]
    .filter(([path]) => isCode(path) && !/^(?:test|verify|scripts)\//.test(path))
    .filter(([, text]) => listOfKinds.test(text))
    .map(
      ([path]) => `${path} lists kinds of mutations; use mutationTraits or an exhaustive switch`,
    );
}

const rulesPage = 'docs/internals/rules.md';
const ruleId = /(?<![\w-])[A-Z]-\d{1,2}(?![\w-])/g;

/** Finds cited rule ids that rules.md does not define. */
export function undefinedRules(tree: Tree): readonly string[] {
  const definitions = (tree.get(rulesPage) ?? '').matchAll(/^- \*\*([A-Z]-\d+)\*\* \S/gm);
  const defined = new Set([...definitions].map(([, id]) => id));
  return [...tree]
    .filter(([path]) => /\.(?:ts|mjs|proto|txt|md)$/.test(path))
    .flatMap(([path, text]) =>
      [...new Set(text.match(ruleId))]
        .filter((id) => !defined.has(id))
        .map((id) => `${path} cites ${id}, which ${rulesPage} does not define`),
    );
}

/** Finds import cycles. Unlike the linter's rule, this one counts type imports. */
export function importCycles(tree: Tree): readonly string[] {
  const imports = new Map<string, string[]>();
  for (const { file, kind, target } of allImports(tree)) {
    if (kind === 'relative') imports.set(file, [...(imports.get(file) ?? []), target]);
  }
  const cycles: string[] = [];
  const done = new Set<string>();
  const visit = (file: string, path: readonly string[]): void => {
    if (path.includes(file)) {
      cycles.push(`import cycle: ${[...path.slice(path.indexOf(file)), file].join(' -> ')}`);
    } else if (!done.has(file)) {
      for (const target of imports.get(file) ?? []) visit(target, [...path, file]);
      done.add(file);
    }
  };
  for (const file of imports.keys()) visit(file, []);
  return cycles;
}
