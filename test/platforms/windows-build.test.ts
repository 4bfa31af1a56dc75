import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../clients/client-process.ts';
import { WindowsFolder, windowsModules, windowsPath } from './wine.ts';

// oxlint-disable-next-line node/no-process-env -- set by .ci/run
const { ARM64_NODE = '' } = process.env;

/** Copies the sources, and the packages that `npm ci` would install on Windows. The runtimes of the tests are large, and not needed. */
const copy = `git ls-files -z --cached --others --exclude-standard | tar --null -T - --ignore-failed-read -c | tar -x -C "$0"
  tar -c --exclude=node_modules/{.bin,deno,@deno,bun,@oven,workerd,@cloudflare} node_modules | tar -x -C "$0"
  cp -r "$1" "$0"`;

test('the build and the archive work on Windows, in a folder with a space and an accent', () => {
  const folder = new WindowsFolder();
  execFileSync('bash', ['-ec', copy, folder.path, windowsModules], { cwd: root });
  // npm is JavaScript, so this machine's serves. On Windows, each command is a batch file.
  const npm = realpathSync(
    execFileSync('sh', ['-c', 'command -v npm'], { encoding: 'utf8' }).trim(),
  );
  const commands = { npm: windowsPath(npm), tsc: String.raw`%~dp0..\typescript\bin\tsc` };
  const bin = join(folder.path, 'node_modules/.bin');
  mkdirSync(bin);
  for (const [name, path] of Object.entries(commands))
    writeFileSync(join(bin, `${name}.cmd`), `@node "${path}" %*\r\n`);
  // Node.js under Wine reaches no registry, so the package for the other CPU comes from a cache.
  const cache = join(folder.path, 'node_modules/.cache');
  const { dependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const forArm = `@libsql/linux-arm64-gnu@${dependencies.libsql}`;
  execFileSync('npm', ['cache', 'add', forArm, '--silent', '--cache', cache]);
  Object.assign(folder.environment, {
    npm_config_update_notifier: 'false',
    npm_config_registry: String(
      execFileSync('npm', ['config', 'get', 'registry', '--silent']),
    ).trim(),
    npm_config_cache: windowsPath(cache),
    npm_config_offline: 'true',
  });

  expect(folder.run(`node "${commands.npm}" run --silent build`)).toEqual({
    status: 0,
    output: 'Building Kvorum...\n',
  });
  expect(folder.run(String.raw`node bin\kvorum.js --version`).output).toMatch(/\d+\.\d+\.\d+/);
  const program = `import('kvorum').then(async ({ openKv }) => (await openKv('./data')).set(['a'], 1)).then(({ ok }) => console.log(ok))`;
  expect(folder.run(`node -e "${program}"`)).toEqual({ status: 0, output: 'true\n' });

  const runtime = windowsPath(ARM64_NODE);
  const archive = folder.run(`node "${commands.npm}" run --silent archive -- --node "${runtime}"`);
  expect(archive).toEqual({ status: 0, output: expect.stringContaining('-linux-arm64.tar.gz') });
  const listing = execFileSync('sh', ['-c', 'tar -tvzf kvorum-*-linux-arm64.tar.gz'], {
    cwd: folder.path,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
  // Windows has no executable bit, and another separator.
  expect(listing.match(/^-rwxr-xr-x .*arm64\/(?:bin\/kvorum|runtime\/bin\/node)$/gm)).toHaveLength(
    2,
  );
  expect(listing).toContain('/node_modules/@libsql/linux-arm64-gnu/index.node');
  expect(listing).not.toMatch(/\\|win32-x64-msvc/);
});
