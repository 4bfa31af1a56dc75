// npm runs this after `npm ci`, before `npm pack`, in its own clone when it installs a git URL, and for `npx kvorum` in a checkout.
// A tarball always gets a clean build; otherwise an existing build is left alone.
import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';

// oxlint-disable-next-line node/no-process-env -- npm passes its command and options this way
const env = process.env;
const root = join(import.meta.dirname, '..');
const isPacking = env.npm_command === 'pack' || env.npm_command === 'publish';
const isGlobal = env.npm_config_global === 'true';
const isBuilt =
  existsSync(join(root, 'dist', 'bundle', 'kvorum.js')) && existsSync(join(root, 'protos', 'gen'));
// Older versions of npm run this for `npm pack --ignore-scripts` too.
const isWanted = env.npm_config_ignore_scripts !== 'true';

if (isWanted && (isPacking || !isBuilt)) process.exitCode = build();

function build() {
  if (existsSync(join(root, 'node_modules', 'typescript'))) {
    rmSync(join(root, 'dist'), { recursive: true, force: true });
    const options = { cwd: root, shell: true, stdio: 'inherit' };
    return spawnSync('npm run --silent build', options).status ?? 1;
  }
  // `npm ci --omit=dev`: the build comes from elsewhere.
  if (env.NODE_ENV === 'production' && !isPacking && !isGlobal) return 0;
  console.error(
    isGlobal
      ? 'error: npm does not install the compiler for a global install from source. Run `npm pack <git URL>`, then `npm install -g` the tarball'
      : 'error: Kvorum cannot be built without its development dependencies: run `npm ci` first',
  );
  return 1;
}
