/** `backup keygen`: writes a key file in the form of `age-keygen`. */
import { writeFile } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { briefReasonOf } from '../../base/errors.ts';
import { formatTime } from '../../base/format.ts';
import { generateKey } from '../../storage/backup/index.ts';
import { exitCodes } from '../exit-codes.ts';
import { expandHome } from '../input/path.ts';
import { UsageError } from '../common/errors.ts';
import { findGitWarning, ignoreInGit } from '../common/git-ignore.ts';
import type { BackupContext } from './context.ts';

export async function makeKey({ output, clock, io }: BackupContext, file: string): Promise<number> {
  if (file === '-') throw new UsageError('name a file for the private key, such as backup.key');
  const { identity, recipient } = await generateKey();
  const text = `# created: ${formatTime(clock.wall())}\n# public key: ${recipient}\n${identity}\n`;
  const path = expandHome(file);
  try {
    await writeFile(path, text, { flag: 'wx', mode: 0o600, flush: true });
  } catch (error) {
    const reason = briefReasonOf(error);
    throw new UsageError(`cannot create ${file}: ${reason}`, { cause: error });
  }
  output.note(
    `wrote the private key to ${file}; keep a copy elsewhere, as no backup can be read without it`,
  );
  if (findGitWarning(path) !== undefined) {
    ignoreInGit(dirname(path), [basename(path)]);
    const warning = findGitWarning(path);
    if (warning === undefined) output.note('added its name to .gitignore');
    else io.writeError(warning);
  }
  await output.printResult(recipient, { recipient, file });
  return exitCodes.done;
}
