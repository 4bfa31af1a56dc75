import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

// oxlint-disable-next-line node/no-process-env -- npm tells its scripts where npm is
const { npm_execpath: program = '' } = process.env;

/** Runs npm in the checkout, and returns its output. On Windows, `npm` is a batch file, which only a shell could start. */
export function npm(args, stdio = 'pipe') {
  const [command, ...first] = program.endsWith('npm-cli.js')
    ? [process.execPath, program]
    : ['npm'];
  const options = { cwd: join(import.meta.dirname, '../..'), encoding: 'utf8', stdio };
  return execFileSync(command, [...first, ...args], options);
}

/** Packs a built folder into `folder`. Returns the tarball's path. */
export function pack(source, folder) {
  const flags = ['--loglevel=error', '--ignore-scripts'];
  return join(folder, npm(['pack', source, ...flags, '--pack-destination', folder]).trim());
}
