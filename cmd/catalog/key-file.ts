/** Loaded on demand, because other commands start faster without the server's code. */
import { InvalidRequestError } from '../../api/index.ts';
import { readSigningKey } from '../../rpc/index.ts';
import { UsageError } from '../common/errors.ts';
import { readTextFile, type FileInput } from '../input/text.ts';

export async function readKeyFile(
  path: string,
  input: FileInput,
  id: string | undefined,
): Promise<ReturnType<typeof readSigningKey>> {
  const text = await readTextFile(path, input);
  try {
    return readSigningKey(text, id);
  } catch (error) {
    throw error instanceof InvalidRequestError
      ? new UsageError(`${path}: ${error.message}`)
      : error;
  }
}
