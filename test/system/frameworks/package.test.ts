/** The packed packages, as a user's compiler, loader and bundler see them. */
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import { builtinModules } from 'node:module';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { denoPath, root } from '../clients/client-process.ts';
import { packBuild } from '../clients/install/tarball.ts';
import { openBrowser } from '../../support/engines.ts';
import { viteBuild } from '../../support/vite-build.ts';
import { allExamples, examplesOf } from './examples.ts';
import { Project, setUpMsMax } from './project.ts';

const project = new Project();
const modules = join(root, 'node_modules');

const entryPoints = ['.', 'dist/kvorum-client', 'dist/web'].flatMap((folder) => {
  const { name, exports } = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
  return Object.keys(exports)
    .filter((path) => exports[path].types)
    .map((path) => join(name, path));
});
const needsDeno = entryPoints.filter((name) => name.endsWith('/deno'));
const mainClients = ['kvorum', 'kvorum-client'];
const portable = JSON.stringify(entryPoints.filter((name) => !needsDeno.includes(name)));

beforeAll(async () => {
  await project.install(
    'kvorum-web',
    'kvorum-client',
    'typescript@5.9.3',
    'older-typescript@npm:typescript@5.6.3',
  );
  const installed = project.file('node_modules/kvorum');
  mkdirSync(installed);
  const archive = await packBuild(project.path);
  await project.run('tar', ['-xzf', archive, '-C', installed, '--strip-components=1']);
  // The links stand in for the dependencies and the peers.
  for (const name of readdirSync(modules)) {
    const link = project.file(`node_modules/${name}`);
    if (!existsSync(link)) symlinkSync(join(modules, name), link);
  }
}, setUpMsMax);
afterAll(() => project.remove());

const compilerOf = (name: string) => project.file(`node_modules/${name}/bin/tsc`);

/** Returns the errors. */
async function compile(
  files: Record<string, string>,
  options = {},
  tsc = join(modules, '.bin/tsc'),
): Promise<string[]> {
  const compilerOptions = {
    strict: true,
    exactOptionalPropertyTypes: true,
    noEmit: true,
    skipLibCheck: true,
    module: 'nodenext',
    moduleDetection: 'force',
    target: 'es2022',
    types: ['node'],
    ...options,
  };
  project.write({
    ...files,
    'tsconfig.json': JSON.stringify({ compilerOptions, files: Object.keys(files) }),
  });
  return await project.run(tsc).then(
    () => [],
    ({ message }: Error) => message.match(/^.*error TS.*(?:\n .*)*/gm) ?? [message],
  );
}

describe('types', () => {
  test('the examples of the README and the guides compile', async () => {
    const wrong = examplesOf('wrong.md', "# Wrong\n```js\n(await kv.get(['a'])).value.name;\n```");
    const files = { ...allExamples(), ...wrong };
    expect(Object.keys(files).length).toBeGreaterThan(50);
    expect(await compile(files, { module: 'preserve', checkJs: true, jsx: 'react-jsx' })).toEqual([
      expect.stringMatching(/^wrong\.md\/2\.ts\(3,.*'unknown'/),
    ]);
  });

  test('the `Kv` of each package fits the type of the others', async () => {
    const program = `import type { Kv } from 'kvorum'; import type { Kv as WebKv } from 'kvorum-web';
      import type { Kv as SmallKv } from 'kvorum-client';
      declare const main: Kv, web: WebKv, small: SmallKv;
      main satisfies WebKv & SmallKv; web satisfies Kv; small satisfies Kv;`;
    expect(await compile({ 'both.ts': program })).toEqual([]);
  });

  test('every option may be undefined, and an optional result needs no narrowing', async () => {
    const program = `import type * as k from 'kvorum';
      type Refusing<T> = T extends ArrayLike<unknown> ? never : T extends object ? { [K in keyof T]-?: {} extends Pick<T, K> ? Record<K, undefined> extends Pick<T, K> ? never : K : never }[keyof T] : never;
      type InMethods<T> = { [K in keyof T]-?: T[K] extends (...args: infer A) => unknown ? { [I in keyof A]-?: Refusing<A[I]> }[number] : never }[keyof T];
      declare const refusing: InMethods<k.Kv> | InMethods<k.KvQueue<1>> | InMethods<k.AtomicOperation> | InMethods<Omit<k.KvTransaction, 'accept'>>
        | Refusing<k.OpenKvOptions | k.OpenKvOptions['tls'] | k.OpenPathOptions | import('kvorum/web').OpenKvOptions>;
      refusing satisfies never;
      'a' satisfies InMethods<{ method(value: unknown, options?: { a?: 1 }): void }>;
      declare const kv: k.Kv;
      const options = { withExpiry: true };
      const { expireAt, primaryKey } = await kv.get(['a'], options);
      (await kv.getMany([['a']], options))[0].expireAt;
      (await kv.getBlob(['a'], options)).expireAt;
      (await kv.transaction((tx) => tx.get(['a'], options))).expireAt;
      const { counters, values, messageIds, duplicates } = await kv.atomic().commit();
      (await kv.schedules())[0].topic.length;`;
    expect(await compile({ 'options.ts': program })).toEqual([]);
  });

  // The older compiler has no generic `Uint8Array`.
  test.each([undefined, 'typescript', 'older-typescript'])(
    "a blob's bytes are a part of a Blob, for the compiler %s",
    async (name) => {
      const program = `declare const kv: import('kvorum-web').Kv;
      const { value } = await kv.getBlob(['a']);
      if (value) new Response(new Blob([value])), new Response(value), await kv.setBlob(['b'], value);
      for await (const bytes of (await kv.getBlobStream(['a'])).value ?? []) new Blob([bytes]);
      value satisfies string | null;`;
      const options = { types: [], lib: ['es2022', 'dom'], skipLibCheck: false };
      expect(await compile({ 'blob.ts': program }, options, name && compilerOf(name))).toEqual([
        expect.stringMatching(/^blob\.ts\(5,.*'string \| null'/),
      ]);
    },
  );

  const commonJs = `${entryPoints.map((name, at) => `export * as entry${at} from '${name}';`).join('\n')}
    export const opened: Promise<Kv> = openKv(':memory:'); import { openKv, Kv } from 'kvorum';
    driver({ kv: opened, prefix: ['unstorage'] }); import driver from 'kvorum-web/unstorage';
    opened.then((kv) => kv.get(1));`;
  const onlyMistake = [expect.stringMatching(/'number' is not assignable to .* 'KvKey'/)];

  test('CommonJS compiles with node16, and shares its classes with ES modules', async () => {
    const esm = `import { opened } from './required.cjs'; import type { Kv } from 'kvorum'; opened satisfies Promise<Kv>;`;
    const files = { 'required.cts': commonJs, 'imported.mts': esm };
    const errors = await compile(files, { module: 'node16', skipLibCheck: false });
    // The declarations of unstorage import the packages of all its drivers.
    expect(errors.filter((error) => !error.includes('/unstorage/drivers/'))).toEqual(onlyMistake);
  });
});

const esbuild = async (input: string, options = {}) => {
  const { outputFiles } = await build({
    entryPoints: [input],
    bundle: true,
    format: 'esm',
    write: false,
    logLevel: 'silent',
    ...options,
  });
  return { 'main.js': outputFiles[0].text };
};

describe("a browser's build", () => {
  const serverOnly = /\/(?:deno|deno-kv|preload|express-session)$/;
  const refusal = expect.stringContaining("from 'kvorum-web'");
  const bundlers = { Vite: (input: string) => viteBuild(project.path, input), esbuild };

  test.each(Object.keys(bundlers))(
    'by %s loads each entry point with all its exports, or names kvorum-web',
    async (bundler) => {
      project.write({
        'names.mjs': `const names = {};
        for (const name of ${portable}) names[name] = Object.keys(await import(name));
        console.log(JSON.stringify(names));`,
      });
      const names = JSON.parse(await project.run('node', ['names.mjs']));
      let files;
      await using site = createServer(({ url = '' }, response) => {
        const code = files[url.slice(1)];
        const type = code ? 'text/javascript' : 'text/html';
        response.writeHead(200, { 'content-type': type, 'cache-control': 'no-store' });
        response.end(code ?? '<!doctype html><title>A</title>');
      });
      await once(site.listen(0, '127.0.0.1'), 'listening');
      const page = await openBrowser('Chromium');
      for (const name of entryPoints) {
        const list = (names[name] ?? []).map((each, at) => `${each} as a${at}`);
        project.write({
          'page.js': `import { ${list} } from ${JSON.stringify(name)};
          window.found = [${list.map((_, at) => `a${at}`)}].filter(Boolean).length;`,
        });
        files = await bundlers[bundler](project.file('page.js'));
        await page.go(`http://127.0.0.1:${site.address().port}`);
        expect([
          name,
          await page.evaluate(`import(origin + '/main.js').then(() => found, String)`),
        ]).toEqual([name, serverOnly.test(name) ? refusal : list.length]);
      }
      site.closeAllConnections();
    },
    300_000,
  );

  test.each(mainClients)('of %s is not what Node.js or workerd get', async (name) => {
    project.write({
      'memory.mjs': `import { openKv } from ${JSON.stringify(name)}; console.log((await (await openKv(':memory:')).set(['a'], 1)).ok);`,
    });
    const conditions = ['--conditions=browser', '--conditions=module'];
    expect(await project.run('node', [...conditions, 'memory.mjs'])).toBe('true\n');
    // Wrangler's conditions, and those of Jest with jsdom.
    for (const each of [['workerd', 'worker', 'browser', 'module'], ['browser']]) {
      const options = {
        platform: 'neutral',
        conditions: each,
        external: ['node:*', ...builtinModules],
      };
      const built = await esbuild(project.file('memory.mjs'), {
        ...options,
        mainFields: ['module', 'main'],
      });
      expect(built['main.js'].includes('"node:net"')).toBe(true);
    }
  });
});

test.each(mainClients)('the entry points of %s share their classes', async (name) => {
  project.write({
    'shared.mjs': `import * as main from '${name}';
    import * as strict from '${name}/deno-kv';
    import { asDenoKv } from '${name}/preload';
    const kv = asDenoKv(await main.openKv(':memory:'));
    console.log(main.KvU64 === strict.KvU64, kv instanceof strict.Kv, Deno.openKv === strict.openKv);`,
  });
  expect(await project.run('node', ['shared.mjs'])).toBe('true true true\n');
});

describe('require', () => {
  test.each([
    ['Node.js', 'node', []],
    ['Deno', denoPath, ['run', '-A', '--unstable-kv']],
    ['Bun', join(modules, '.bin/bun'), ['--no-install']],
  ])('gives the same classes as import in %s', async (_, command, flags) => {
    project.write({
      'same.cjs': `(async () => {
        for (const name of ${portable}) {
          const required = require(name);
          for (const [key, value] of Object.entries(await import(name)))
            if (required[key] !== value) console.log(name, key);
        }
        console.log(require('kvorum/package.json').name, require('kvorum-web/package.json').name);
      })();`,
    });
    expect(await project.run(command, [...flags, 'same.cjs'], { DENO_NO_UPDATE_CHECK: '1' })).toBe(
      'kvorum kvorum-web\n',
    );
  });

  test('works in a loader that cannot require ES modules', async () => {
    project.write({
      'old.cjs': `const assert = require('node:assert');
      const namesIn = (exports) => Object.entries(exports).map(([key, { name }]) => [key, name]).sort();
      // Each later preload replaces the members of the global.
      require('kvorum-client/preload');
      assert.equal(Deno.openKv, require('kvorum-client/deno-kv').openKv);
      (async () => {
        for (const name of ${portable}) assert.deepEqual(namesIn(require(name)), namesIn(await import(name)));
        for (const name of ${JSON.stringify(needsDeno)}) assert.throws(() => require(name), /needs Deno/);
        for (const name of ${JSON.stringify(mainClients)}) for (const path of [':memory:', './data']) {
          const kv = await require(name).openKv(path);
          console.log((await kv.increment(['a'])).value);
          kv.close();
        }
      })();`,
    });
    expect(await project.run('node', ['--no-experimental-require-module', 'old.cjs'])).toBe(
      '1\n1\n1\n2\n',
    );
  });
});

test.each([
  ['esm', 'app.mjs'],
  ['cjs', 'app.cjs'],
] as const)(
  'a bundle as %s opens :memory:, and says what a directory needs',
  async (format, name) => {
    const host = new Project();
    onTestFinished(() => host.remove());
    const contents = `import { openKv, Kv } from 'kvorum';
    openKv(':memory:').then(async (kv) => {
      await kv.schedule('daily', '0 0 * * *', 1);
      console.log((await kv.increment(['a'])).value, Kv === require('kvorum').Kv);
      for (const path of ['./a', './b']) await openKv(path).catch(({ message }) => console.log(message));
    });`;
    const outfile = host.file(name);
    await build({
      stdin: { contents, resolveDir: project.path },
      bundle: true,
      minify: true,
      platform: 'node',
      format,
      outfile,
    });
    const output = await host.run('node', [name]);
    expect(output).toMatch(/^1 true\n/);
    expect(output.match(/mark the package kvorum as external/g)).toHaveLength(2);
    // The guide says 2.6 MB, to one decimal place.
    expect(statSync(outfile).size).toBeLessThan(2.65e6);
  },
);
